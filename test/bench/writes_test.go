package main

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func secondsWindow(from, to int64) window { return window{time.Unix(from, 0), time.Unix(to, 0)} }

func TestHistogramOfAWindow(t *testing.T) {
	const metrics = "m_bucket{le=\"0.001\"} %d\nm_bucket{le=\"0.002\"} %d\nm_bucket{le=\"0.128\"} %d\nm_bucket{le=\"+Inf\"} %d\nother_bucket{le=\"1\"} 9\n"
	before, after := parseHistogram(fmt.Sprintf(metrics, 5, 7, 7, 7), "m"), parseHistogram(fmt.Sprintf(metrics, 15, 17, 19, 20), "m")
	if got, want := after.formatSince(before), " <=1:10 <=128:2 <=+Inf:1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMachineUsage(t *testing.T) {
	var r machineRecorder
	for i, idle := range []float64{0, 10, 12, 30} {
		r.samples = append(r.samples, machineSample{time.Unix(10*int64(i), 0), machineCounters{idle: idle}})
	}
	for w, want := range map[window]float64{secondsWindow(10, 20): 0.2, secondsWindow(12, 13): 0.2, secondsWindow(10, 10): 0.2, secondsWindow(5, 25): 1} {
		if got := r.usage(w).idle; got != want {
			t.Errorf("%v: %v cores are idle, want %v", w, got, want)
		}
	}
}

func TestSplitIntoSteps(t *testing.T) {
	var entries []logEntry
	for second, line := range [][2]string{
		{"old", "promote member"}, {"old", "other"}, {"old", "added member"}, {"new", "added member"}, {"new", "applied snapshot"},
	} {
		entries = append(entries, parseLog(line[0], fmt.Sprintf(`{"ts":"1970-01-01T00:00:0%dZ","msg":%q,"took":"1s"}`, second, line[1]))...)
	}
	var got []string
	for _, step := range splitIntoSteps(entries, "old", secondsWindow(1, 9)) {
		got = append(got, fmt.Sprint(step.description, " ", step.duration()))
	}
	if want := []string{"spec.replicas changed 1s", "old: added member 2s", "new: applied snapshot 5s"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func Example_stalledBaselineDoesNotCount() {
	const ms = time.Millisecond
	quiet := disturbance{[]time.Duration{2 * ms, 4 * ms}, []time.Duration{8 * ms}, []time.Duration{6 * ms}, 0.5, 0.4}
	stalled := quiet
	stalled.baseline = []time.Duration{2 * ms, 400 * ms}
	printDisturbances([]disturbance{stalled, quiet})
	// Output:
	// # in 1 of 2 rounds, writes did not stall before the backup
	// writes.p99.ms 4 ms
	// writes.backup.p99.ms 8 ms
	// writes.p99.ratio 1.333 ratio  goal <=1.1 miss by 0.233
	// writes.backup.p99.ratio 2 ratio
	// writes.control.p99.ratio 1.5 ratio
	// writes.backup.cores 0.5 cores
	// writes.control.cores 0.4 cores
}
