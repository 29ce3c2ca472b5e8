package drill

import (
	"math"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
)

func TestDrillHashTimeout(t *testing.T) {
	// A member may read its database twice, and pauses for half of the time.
	const onCloudDisk = 4 * (8 << 30) / 125_000_000 * time.Second
	if got := drillHashTimeout(5, 8<<30); got < 5*onCloudDisk {
		t.Errorf("five members get %s for 8 GiB, and each needs %s", got, onCloudDisk)
	}
	for size, want := range map[int64]time.Duration{math.MinInt64: bounds.HashKeysTimeout, 1 << 20: bounds.HashKeysTimeout, math.MaxInt64: time.Hour} {
		if got := drillHashTimeout(5, size); got != want {
			t.Errorf("%d bytes: got %s, want %s", size, got, want)
		}
	}
}
