package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
)

// measureApplications reports the longest time for which a real application could not write, or saw no change, during a rollout.
func (b *bench) measureApplications(context.Context) error {
	text, err := os.ReadFile(b.options.applicationsFile)
	if err != nil {
		return fmt.Errorf("TestApplications measured no rollout: %w\nRun: make test-applications", err)
	}
	var slowest struct {
		Probe   string
		Seconds float64
	}
	if err := json.Unmarshal(text, &slowest); err != nil {
		return fmt.Errorf("read %s: %w", b.options.applicationsFile, err)
	}
	printNote("the longest gap of an application in a rollout: %s", slowest.Probe)
	printResult("apps.rollout.gap.seconds", slowest.Seconds, "s", atMost(2))
	return nil
}
