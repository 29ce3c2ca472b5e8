package main

import (
	"testing"
	"time"
)

// TestLatencies verifies that latency runs from the first attempt of a write to its first success, and that the first
// attempt determines the window. An abandoned write gets the maximum latency, and reads are ignored.
func TestLatencies(t *testing.T) {
	h := history{Operations: []attempt{
		newPut(1, 90, 99, ""),
		newPut(3, 110, 117, ""),
		newPut(2, 150, 152, ""), newPut(2, 100, 140, "timeout"),
		{Kind: "get", Write: 9, Call: millisToNanos(120), Return: millisToNanos(180)},
		newPut(4, 120, 130, "timeout"), newPut(4, 140, 150, "no leader"),
		newPut(5, 199, 300, ""),
		newPut(6, 200, 201, ""),
	}}
	got := h.latencies(newWindow(100, 200))
	want := []time.Duration{7 * time.Millisecond, 52 * time.Millisecond, 101 * time.Millisecond, writerRetryTimeout}
	if len(got) != len(want) {
		t.Fatalf("%v, want %v", got, want)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("%v, want %v", got, want)
		}
	}
}

func TestQuantile(t *testing.T) {
	var oneToHundred []time.Duration
	for n := range 100 {
		oneToHundred = append(oneToHundred, time.Duration(n+1))
	}
	for _, c := range []struct {
		values   []time.Duration
		fraction float64
		want     time.Duration
	}{
		{oneToHundred, 0.99, 99}, {oneToHundred, 1, 100}, {oneToHundred, 0.5, 50}, {oneToHundred, 0, 1},
		{oneToHundred[:10], 0.99, 10}, {oneToHundred[:1], 0.99, 1}, {nil, 0.99, 0},
	} {
		if got := quantile(c.values, c.fraction); got != c.want {
			t.Errorf("%v of %d values: %d, want %d", c.fraction, len(c.values), got, c.want)
		}
	}
}
