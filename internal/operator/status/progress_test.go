package status

import (
	"math"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestProgressLimitsWrites polls copies every 50 ms, and counts the changes of the status.
func TestProgressLimitsWrites(t *testing.T) {
	const rate = 20 << 20
	for _, c := range []struct{ seconds, reportedRate, minWrites, maxWrites int64 }{{20, rate, 10, 12}, {3600, rate, 100, 101}, {20, 0, 10, 12}} {
		var shown *v1alpha1.Progress
		var writes int64
		for poll := range 20*c.seconds + 1 {
			next := ProgressOf(memberapi.Transfer{Bytes: poll * rate / 20, TotalBytes: c.seconds * rate, BytesPerSecond: c.reportedRate}, shown)
			if shown == nil || *next != *shown {
				writes++
			}
			shown = next
		}
		if writes < c.minWrites || writes > c.maxWrites || *shown != (v1alpha1.Progress{Percent: 100, CopiedBytes: c.seconds * rate, TotalBytes: c.seconds * rate}) {
			t.Errorf("%+v: %d writes, and at last %+v", c, writes, shown)
		}
	}
}

func TestProgressOf(t *testing.T) {
	previous := &v1alpha1.Progress{Percent: 50, CopiedBytes: 500, TotalBytes: 1000}
	if p := ProgressOf(memberapi.Transfer{}, previous); p != nil {
		t.Errorf("without a copy: %+v", p)
	}
	for transfer, want := range map[memberapi.Transfer]v1alpha1.Progress{
		{Bytes: 755, TotalBytes: 1000, BytesPerSecond: 10}:        {Percent: 75, CopiedBytes: 755, TotalBytes: 1000, RemainingSeconds: 25},
		{Bytes: 499, TotalBytes: 1000}:                            {Percent: 49, CopiedBytes: 499, TotalBytes: 1000}, // another attempt
		{Bytes: 1200, TotalBytes: 1000, BytesPerSecond: 10}:       {Percent: 100, CopiedBytes: 1000, TotalBytes: 1000},
		{Bytes: -1, TotalBytes: math.MaxInt64, BytesPerSecond: 1}: {TotalBytes: math.MaxInt64, RemainingSeconds: maxRemainingSeconds + 1},
	} {
		if got := ProgressOf(transfer, previous); *got != want {
			t.Errorf("%+v: got %+v, want %+v", transfer, got, want)
		}
	}
}
