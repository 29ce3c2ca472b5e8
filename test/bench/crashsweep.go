package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"
)

// sweepResult is the content of the file that TestCrashSweep writes.
type sweepResult struct {
	Writes   int    `json:"crashsweep.writes"`
	Runs     int    `json:"crashsweep.runs"`
	Missed   int    `json:"crashsweep.missed"`
	Failures int    `json:"crashsweep.failures"`
	Seed     uint64 `json:"crashsweep.seed"`
}

// faultModeCount is the number of faults that can be injected into each write: fail, lose and die.
const faultModeCount = 3

// measureSweep reports the results of the last crash sweep. The make target ensures that they are for the latest build
// of the operator.
func (b *bench) measureSweep(context.Context) error {
	text, err := os.ReadFile(b.options.crashSweepFile)
	if err != nil {
		return fmt.Errorf("no crash sweep came to its end: %w\nType: make e2e RUN=TestCrashSweep", err)
	}
	info, err := os.Stat(b.options.crashSweepFile)
	if err != nil {
		return err
	}
	s := sweepResult{Runs: -1}
	if err := json.Unmarshal(text, &s); err != nil {
		return fmt.Errorf("read %s: %w", b.options.crashSweepFile, err)
	}
	if s.Writes < 1 || s.Runs < 1 {
		return fmt.Errorf("%s tells of no sweep: %s", b.options.crashSweepFile, text)
	}
	printNote("crash sweep of %s: %d of %d disturbances were run (each write failed, its reply lost, the operator's last), "+
		"drawn by seed %d; in %d the write did not come",
		info.ModTime().UTC().Format(time.RFC3339), s.Runs, faultModeCount*s.Writes, s.Seed, s.Missed)
	printResult("crashsweep.writes", float64(s.Writes), "writes", goal{})
	printResult("crashsweep.runs", float64(s.Runs), "runs", goal{})
	printResult("crashsweep.failures", float64(s.Failures), "runs", atMost(0))
	return nil
}
