package daemon

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func newSleepSpec(t *testing.T, s Set) Spec {
	t.Helper()
	return Spec{Name: "sleeper", Argv: []string{"sleep", "60"}, Log: filepath.Join(s.Dir, "sleeper.log")}
}

func TestStartIsIdempotentAndStopEnds(t *testing.T) {
	s := Set{Dir: t.TempDir()}
	if err := s.Start(newSleepSpec(t, s)); err != nil {
		t.Fatal(err)
	}
	pid := s.PID("sleeper")
	if err := s.Start(newSleepSpec(t, s)); err != nil || s.PID("sleeper") != pid || pid == 0 {
		t.Fatalf("started again: %d, then %d, %v", pid, s.PID("sleeper"), err)
	}
	if err := s.Stop(context.Background(), "sleeper", time.Second); err != nil {
		t.Fatal(err)
	}
	if s.IsRunning("sleeper") || len(s.Names()) != 0 {
		t.Fatal("it still runs or is still recorded")
	}
}

// TestStopIgnoresReusedPID verifies that Stop does not signal a process that has reused the PID of a stale record.
func TestStopIgnoresReusedPID(t *testing.T) {
	s := Set{Dir: t.TempDir()}
	if err := s.Start(newSleepSpec(t, s)); err != nil {
		t.Fatal(err)
	}
	unrelatedProcess, err := s.loadRecord("sleeper")
	if err != nil {
		t.Fatal(err)
	}
	defer unrelatedProcess.waitForExit(context.Background(), time.Second)
	defer func() { _ = s.Stop(context.Background(), "sleeper", 0) }()
	stale := unrelatedProcess
	stale.StartTicks--
	text, _ := json.Marshal(stale)
	if err := os.WriteFile(s.recordPath("stale"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := s.Stop(context.Background(), "stale", 0); err != nil {
		t.Fatal(err)
	}
	if !unrelatedProcess.isRunning() {
		t.Fatal("Stop killed an unrelated process with the same PID")
	}
}

func TestParseStat(t *testing.T) {
	line := "42 (a (b) c) S 1 42 42 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 123456 1 1"
	if startTicks, zombie, err := parseStat([]byte(line)); startTicks != 123456 || zombie || err != nil {
		t.Errorf("%d, %t, %v", startTicks, zombie, err)
	}
	if _, zombie, _ := parseStat([]byte("42 (a) Z 1 42 42 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 7 1 1")); !zombie {
		t.Error("a zombie was reported as running")
	}
	if _, _, err := parseStat([]byte("42 (a) S 1")); err == nil {
		t.Error("a short line was accepted")
	}
}
