package main

import (
	"slices"
	"testing"
	"time"
)

// TestHasStalls verifies the detection of an unusable baseline. The first two cases come from a real run. With the
// second as its baseline, a backup would appear to make writes faster.
func TestHasStalls(t *testing.T) {
	for _, c := range []struct {
		name                        string
		typicalLatency, slowLatency time.Duration
		slowWrites                  int // out of 2000 writes
		want                        bool
	}{
		{"a quiet machine", 3300 * time.Microsecond, 8200 * time.Microsecond, 40, false},
		{"a stall of the disk", 3800 * time.Microsecond, 290 * time.Millisecond, 40, true},
		{"a slow disk without a stall", 30 * time.Millisecond, 80 * time.Millisecond, 40, false},
		{"a stall too short to change the percentile", 3300 * time.Microsecond, 290 * time.Millisecond, 5, false},
	} {
		writes := append(slices.Repeat([]time.Duration{c.typicalLatency}, 2000-c.slowWrites), slices.Repeat([]time.Duration{c.slowLatency}, c.slowWrites)...)
		if got := hasStalls(writes); got != c.want {
			t.Errorf("%s: hasStalls is %v, want %v", c.name, got, c.want)
		}
	}
}
