//go:build explore

package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/promise"
)

// These tests have a build tag, because on two cores they take longer than the default timeout of go test.

// TestEveryHistory verifies that no trace of the standard scenarios violates an invariant, that the cluster converges
// to the spec once faults stop, and that every modeled action is decided at least once.
func TestEveryHistory(t *testing.T) {
	t.Parallel()
	start := time.Now()
	actions := map[string]int{}
	states := 0
	for _, s := range StandardScenarios() {
		r := Explore(s.Options)
		if r.Counterexample != "" {
			promise.Broken(t, "%s:\n%s", s.Name, r.Counterexample)
			t.FailNow()
		}
		t.Logf("%8d states, at most %3d steps away: %s", r.States, r.Depth, s.Name)
		states += r.States
		for action, count := range r.Actions {
			actions[action] += count
		}
	}
	t.Logf("%8d states in %v", states, time.Since(start).Round(time.Millisecond))
	for k, name := range kindNames {
		if opKind(k) != opNone && actions[name] == 0 {
			t.Errorf("%s was never decided: the exploration does not see that rule", name)
		}
	}
}

// TestRandomHistories verifies that random walks through larger models find no violation. The seed is fixed.
func TestRandomHistories(t *testing.T) {
	t.Parallel()
	for _, s := range WalkScenarios() {
		r := Walk(s.Options, 1, 60, 250)
		if r.Counterexample != "" {
			promise.Broken(t, "%s:\n%s", s.Name, r.Counterexample)
			t.FailNow()
		}
		t.Logf("%8d states: %s", r.States, s.Name)
	}
}

// TestMutantsAreCaught verifies that the model checker detects each mutant, in a scenario in which the unchanged
// planner has no violation.
func TestMutantsAreCaught(t *testing.T) {
	t.Parallel()
	binary := plant(t, "build", "./explore")
	baselineChecked := map[string]bool{}
	for _, m := range append(mutants, modelMutants...) {
		if m.scenario == "" {
			continue
		}
		t.Run(m.name, func(t *testing.T) {
			if m.file != "" && !baselineChecked[m.scenario] {
				baselineChecked[m.scenario] = true
				if out, violated := runExplore(t, binary, "", m.scenario); violated {
					promise.Broken(t, "without a mutant, %s:\n%s", m.scenario, out)
				}
			}
			out, violated := runExplore(t, binary, m.name, m.scenario)
			counterexample, _, _ := strings.Cut(out, "\n\nTo keep it")
			switch {
			case !violated:
				t.Errorf("the mutant was not detected: explore %s\n%s", m.scenario, out)
			case !strings.Contains(counterexample, m.wantOutput):
				t.Errorf("the counterexample does not contain %q:\n%s", m.wantOutput, counterexample)
			default:
				t.Log(m.wantOutput)
			}
		})
	}
}

// TestStoriesCatchMutants verifies that each story mutant fails a story that passes with the unchanged planner.
func TestStoriesCatchMutants(t *testing.T) {
	t.Parallel()
	binary := plant(t, "test", "-c", plannerDir)
	for _, m := range storyMutants {
		if out, failed := runStories(binary, "", m.scenario); failed {
			t.Fatalf("without a mutant:\n%s", out)
		}
		switch out, failed := runStories(binary, m.name, m.scenario); {
		case !failed:
			t.Errorf("%s was not detected by the story file %s", m.name, m.scenario)
		case !strings.Contains(out, m.wantOutput):
			t.Errorf("%s: the failure does not contain %q:\n%s", m.name, m.wantOutput, out)
		}
	}
}
