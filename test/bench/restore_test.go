package main

import (
	"os"
	"strconv"
	"strings"
	"testing"
	"time"
)

// TestParseSnapshotArrival verifies that the timestamp comes from the matching log line, and that other lines are ignored.
func TestParseSnapshotArrival(t *testing.T) {
	log := strings.Join([]string{
		"not JSON at all",
		`{"level":"info","ts":"2026-11-28T12:00:01.5Z","msg":"a snapshot did not arrive"}`,
		`{"level":"info","ts":"2026-11-28T12:00:02.25Z","msg":"a snapshot has arrived","sha256":"ab"}`,
		`{"level":"info","ts":1,"msg":"another form"}`,
		`{"level":"info","ts":"2026-11-28T12:00:09Z","msg":"serving"}`,
	}, "\n")
	got, err := parseSnapshotArrival(log)
	if want := time.Date(2026, 11, 28, 12, 0, 2, 250_000_000, time.UTC); err != nil || !got.Equal(want) {
		t.Errorf("%v, %v; want %v", got, err, want)
	}
	if got, err := parseSnapshotArrival(strings.ReplaceAll(log, "has arrived", "has not")); err == nil {
		t.Errorf("a log without it gives %v", got)
	}
}

// TestMemberLogsArrival verifies that the agent's source still contains snapshotArrivedMessage. Without that message,
// `make bench` would fail only after an hour.
func TestMemberLogsArrival(t *testing.T) {
	source, err := os.ReadFile("../../internal/member/control/snapshot.go")
	if err != nil || !strings.Contains(string(source), strconv.Quote(snapshotArrivedMessage)) {
		t.Errorf("members no longer log %q (%v)", snapshotArrivedMessage, err)
	}
}

// TestParseToolTiming verifies that output without a valid measurement is an error.
func TestParseToolTiming(t *testing.T) {
	got, err := parseToolTiming(`{"from":1000000000,"to":3000000000,"bytes":4194304}` + "\n")
	if err != nil || got.duration() != 2*time.Second || got.rate() != 2 || got.window() != newWindow(1000, 3000) {
		t.Errorf("%+v, %v", got, err)
	}
	for _, text := range []string{"", "peer: no", `{"from":5,"to":5,"bytes":1}`, `{"from":1,"to":2}`} {
		if got, err := parseToolTiming(text); err == nil {
			t.Errorf("%q gives %+v", text, got)
		}
	}
}
