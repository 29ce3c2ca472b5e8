package main

import (
	"testing"
	"time"
)

// millisToNanos converts a test time in milliseconds to a history timestamp.
func millisToNanos(n int64) int64 { return n * int64(time.Millisecond) }

func newWindow(from, to int64) window {
	return window{time.Unix(0, millisToNanos(from)), time.Unix(0, millisToNanos(to))}
}

func newPut(write int, callMillis, returnMillis int64, err string) attempt {
	return attempt{Kind: "put", Write: write, Call: millisToNanos(callMillis), Return: millisToNanos(returnMillis), Error: err}
}

// TestLongestGap verifies that gaps are measured between the return times of successful writes, regardless of the
// recorded order, and that a gap that partly overlaps the window counts in full.
func TestLongestGap(t *testing.T) {
	h := history{Operations: []attempt{
		newPut(3, 120, 190, ""), newPut(1, 100, 101, ""), newPut(2, 110, 140, ""),
		{Kind: "get", Call: millisToNanos(150), Return: millisToNanos(151)}, newPut(4, 130, 160, "cancelled"),
		newPut(5, 200, 201, ""), newPut(6, 400, 401, ""), newPut(7, 410, 411, ""),
	}}
	for _, c := range []struct {
		name   string
		window window
		gap    int64
	}{
		{"between successes only", newWindow(102, 195), 50},
		{"reaching out of the window", newWindow(300, 301), 200},
		{"reaching in at the beginning", newWindow(150, 160), 50},
		{"after the last", newWindow(405, 500), 89},
		{"before the first", newWindow(0, 100), 101},
		{"nothing ever", newWindow(600, 700), 289},
	} {
		gap, _ := h.longestGap(c.window)
		if gap.Milliseconds() != c.gap {
			t.Errorf("%s: %v, want %d ms", c.name, gap, c.gap)
		}
	}
	if gap, _ := (history{}).longestGap(newWindow(10, 60)); gap.Milliseconds() != 50 {
		t.Errorf("without any success: %v, want the whole window", gap)
	}
}

// TestSummarize verifies that a write counts as failed if it was never sent or none of its attempts succeeded, and
// that a failed attempt is counted even if a retry succeeded.
func TestSummarize(t *testing.T) {
	h := history{Operations: []attempt{
		newPut(1, 90, 91, ""),
		newPut(2, 100, 140, "timeout"), newPut(2, 150, 152, ""),
		newPut(3, 110, 115, "timeout"), newPut(3, 140, 145, "no leader"),
		newPut(5, 130, 131, ""), // Write 4 was never sent.
		newPut(6, 300, 310, "timeout"),
	}}
	got := h.summarize(newWindow(100, 200))
	if got.writes != 3 || got.failedWrites != 2 || got.failedAttempts() != 3 || got.attemptsByError["timeout"] != 2 {
		t.Errorf("%+v: want 3 writes, 2 lost, 3 failed attempts of which 2 timeouts", got)
	}
	if got := h.summarize(newWindow(200, 400)); got.writes != 1 || got.failedWrites != 1 || got.failedAttempts() != 1 {
		t.Errorf("%+v: want 1 write, lost in 1 attempt", got)
	}
}
