package main

import (
	"slices"
	"testing"
	"time"
)

// TestDisturbed: the first two rows are turns of one real run. The second made its backup
// seem to speed writes up, and the run printed "pass".
func TestDisturbed(t *testing.T) {
	for _, c := range []struct {
		name         string
		usual, worst time.Duration
		slow         int // of 2000 writes
		want         bool
	}{
		{"a quiet machine", 3300 * time.Microsecond, 8200 * time.Microsecond, 40, false},
		{"a stall of the disk", 3800 * time.Microsecond, 290 * time.Millisecond, 40, true},
		{"a slow disk without a stall", 30 * time.Millisecond, 80 * time.Millisecond, 40, false},
		{"a stall too short to change the percentile", 3300 * time.Microsecond, 290 * time.Millisecond, 5, false},
	} {
		writes := append(slices.Repeat([]time.Duration{c.usual}, 2000-c.slow), slices.Repeat([]time.Duration{c.worst}, c.slow)...)
		if got := disturbed(writes); got != c.want {
			t.Errorf("%s: disturbed is %v, want %v", c.name, got, c.want)
		}
	}
}
