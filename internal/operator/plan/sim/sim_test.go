package sim

import (
	"slices"
	"testing"
)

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
