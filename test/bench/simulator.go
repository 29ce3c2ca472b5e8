package main

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/operator/plan/sim"
)

// measureSimulator explores the planner's state space for the standard scenarios of the simulator's tests.
func (b *bench) measureSimulator(ctx context.Context) error {
	states, start := 0, time.Now()
	for _, scenario := range sim.StandardScenarios() {
		scenarioStart := time.Now()
		scenario.Options.Stop = func() bool { return ctx.Err() != nil }
		r := sim.Explore(scenario.Options)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if r.Counterexample != "" {
			return fmt.Errorf("%s: a promise is broken:\n%s", scenario.Name, r.Counterexample)
		}
		printNote("simulator, %s: %d states up to %d steps deep in %.1f s", scenario.Name, r.States, r.Depth, time.Since(scenarioStart).Seconds())
		states += r.States
	}
	printResult("simulator.states", float64(states), "states", goal{})
	printResult("simulator.seconds", time.Since(start).Seconds(), "seconds", goal{})
	return nil
}
