package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/test/promise"
)

// TestEveryHistory verifies that no trace of the standard scenarios violates an invariant, that the cluster converges
// to the spec once faults stop, and that every modeled action is decided at least once.
func TestEveryHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-simulator runs the explorations")
	}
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
	if testing.Short() {
		t.Skip("make test-simulator runs the explorations")
	}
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

// TestWalksRepeat verifies that the seed determines a walk, so that a printed seed reproduces a counterexample.
func TestWalksRepeat(t *testing.T) {
	t.Parallel()
	o := Options{Members: 3, MaxReplicas: 5, Faults: 8, Changes: 4}
	first, sameSeed, otherSeed := Walk(o, 7, 5, 100), Walk(o, 7, 5, 100), Walk(o, 8, 5, 100)
	if first.States != sameSeed.States {
		t.Errorf("the same seed led to %d and to %d states", first.States, sameSeed.States)
	}
	if first.States == otherSeed.States {
		t.Errorf("two seeds led to the same %d states", otherSeed.States)
	}
}

// TestStatesAreNormalized verifies that transitions lead to normalized states, that listing them does not modify the
// state, and that their labels are unique.
func TestStatesAreNormalized(t *testing.T) {
	t.Parallel()
	o := Options{Members: 3, Faults: 3, Changes: 2}
	s := o.initialState()
	for k := range 400 {
		if s.normalized() != s {
			t.Fatalf("step %d leads to a state that is not normalized: %+v", k, s)
		}
		before := s
		enabled := s.Transitions()
		if s != before {
			t.Fatalf("step %d: listing the transitions changed the state", k)
		}
		labels := map[string]bool{}
		for _, tr := range enabled {
			if labels[tr.String()] {
				t.Fatalf("step %d: two transitions have the label %q", k, tr)
			}
			labels[tr.String()] = true
		}
		if len(enabled) == 0 {
			break
		}
		s = enabled[k*7%len(enabled)].target
	}
}

// TestQuorums verifies that the sets that can acknowledge a write are the minimal majorities of running voters that
// include the leader.
func TestQuorums(t *testing.T) {
	t.Parallel()
	s := New(3)
	s.leader = 1
	if got := s.writeQuorums(); !slices.Equal(got, []uint8{0b011, 0b110}) {
		t.Errorf("quorums with three running voters: %b", got)
	}
	s.nodes[0].crashed = true
	if got := s.writeQuorums(); !slices.Equal(got, []uint8{0b110}) {
		t.Errorf("quorums with two running voters: %b", got)
	}
	s.nodes[2].crashed = true
	if s = s.normalized(); s.writeQuorums() != nil {
		t.Errorf("want no quorum with one running voter, got: %b", s.writeQuorums())
	}
}
