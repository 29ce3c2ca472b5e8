package sim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Transition is a labeled step from one state to a successor.
type Transition struct {
	label     label
	arg       int8 // the ordinal, number or bit mask in the label
	target    State
	operation operation // the operation that the operator applies or fails to apply
}

// String returns the transition's label with its arguments, as it appears in a trace.
func (tr Transition) String() string {
	if slices.Contains(labelsWithMembers, tr.label) {
		return fmt.Sprintf(string(tr.label), joinNames(uint8(tr.arg), " and "))
	}
	line := strings.Replace(string(tr.label), "%d", strconv.Itoa(int(tr.arg)), 1)
	return strings.Replace(line, "%s", tr.operation.String(), 1)
}

// transitions collects the enabled transitions of a state.
type transitions []Transition

func (ts *transitions) add(event label, arg int, target State) {
	*ts = append(*ts, Transition{label: event, arg: int8(arg), target: target})
	(*ts)[len(*ts)-1].target.normalize()
}

// addWithOperation adds a transition whose label refers to an operation.
func (ts *transitions) addWithOperation(event label, arg int, target State, o operation) {
	ts.add(event, arg, target)
	(*ts)[len(*ts)-1].operation = o
}

// addTransition adds a transition whose target is a copy of the state with change applied.
func (s *State) addTransition(out *transitions, event label, arg int, change func(*State)) {
	s.addIfEnabled(out, event, arg, func(s *State) bool { change(s); return true })
}

// addNodeTransition adds a transition that changes only ordinal i.
func (s *State) addNodeTransition(out *transitions, event label, i int, change func(*node)) {
	s.addIfEnabled(out, event, i, func(s *State) bool { change(&s.nodes[i]); return true })
}

// addIfEnabled is like addTransition, but adds the transition only if change returns true.
func (s *State) addIfEnabled(out *transitions, event label, arg int, change func(*State) bool) {
	extended := append(*out, Transition{label: event, arg: int8(arg), target: *s})
	if next := &extended[len(extended)-1].target; change(next) {
		next.normalize()
		*out = extended
	}
}

// Transitions returns all transitions that are enabled in the state, in a deterministic order.
func (s *State) Transitions() []Transition { return s.collectTransitions(&transitions{}) }

// collectTransitions is like Transitions, but reuses the memory of out.
func (s *State) collectTransitions(out *transitions) transitions {
	*out = (*out)[:0]
	s.addOperatorStep(out)
	s.addProgress(out)
	s.addOptionalEvents(out)
	s.addRestoreEvents(out)
	s.addFaults(out)
	s.addSpecChanges(out)
	s.addColdStartChanges(out)
	return *out
}
