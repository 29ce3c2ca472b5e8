package sim

import (
	"math/rand/v2"
	"slices"
)

// Walk follows traceCount random traces of at most maxDepth transitions from the initial state. It stops at the first
// violation and minimizes its counterexample. The same seed gives the same traces.
func Walk(o Options, seed uint64, traceCount, maxDepth int) Result {
	random := rand.New(rand.NewPCG(seed, 0))
	visited, converging := newStateSet(), newStateSet()
	r := Result{Actions: map[string]int{}}
	for range traceCount {
		if o.Stop != nil && o.Stop() {
			r.Interrupted = true
			break
		}
		if len(converging.hashes) > maxConvergingStates {
			converging = newStateSet()
		}
		s := o.initialState()
		var trace []string
		for depth := range maxDepth {
			tr, ok := s.randomTransition(random)
			if !ok {
				break
			}
			trace = append(trace, tr.String())
			r.countAction(&tr)
			s = tr.target
			visited.add(&s)
			r.Depth = max(r.Depth, depth+1)
			if s.findViolation(converging) == "" {
				continue
			}
			r.States = len(visited.hashes)
			r.Trace = o.minimizeTrace(trace)
			r.Counterexample = o.Replay(r.Trace)
			return r
		}
	}
	r.States = len(visited.hashes)
	return r
}

// maxConvergingStates limits the memory that a long walk uses to cache liveness results.
const maxConvergingStates = 20_000_000

// randomTransition picks an enabled transition, with a bias towards fault-free progress. It returns false if none is
// enabled.
func (s *State) randomTransition(random *rand.Rand) (Transition, bool) {
	var progress, optional, faults, changes transitions
	s.addOperatorStep(&progress)
	s.addProgress(&progress)
	s.addOptionalEvents(&optional)
	s.addRestoreEvents(&faults)
	s.addColdStartChanges(&faults) // Writes must also come between the faults.
	s.addFaults(&faults)
	s.addSpecChanges(&changes)
	candidates := progress
	switch percentile := random.IntN(100); {
	case percentile < 7 && len(faults) > 0:
		candidates = faults
	case percentile < 10 && len(changes) > 0:
		candidates = changes
	case percentile < 20 && len(optional) > 0 || len(candidates) == 0:
		candidates = optional
	}
	for _, fallback := range []transitions{changes, faults} {
		if len(candidates) == 0 {
			candidates = fallback
		}
	}
	if len(candidates) == 0 {
		return Transition{}, false
	}
	return candidates[random.IntN(len(candidates))], true
}

// minimizeTrace removes transitions from a counterexample as long as it still leads to a violation.
func (o Options) minimizeTrace(trace []string) []string {
	converging := newStateSet()
	for size := len(trace) / 2; size > 0; size /= 2 {
		for start := 0; start+size <= len(trace); {
			candidate := slices.Concat(trace[:start], trace[start+size:])
			if shorter, ok := o.runUntilViolation(candidate, converging); ok {
				trace = shorter
			} else {
				start += size
			}
		}
	}
	return trace
}

// runUntilViolation runs a trace, skipping transitions that are not enabled. If it reaches a violation, it returns the
// transitions that it took.
func (o Options) runUntilViolation(trace []string, converging stateSet) (executed []string, violated bool) {
	s := o.initialState()
	for _, line := range trace {
		tr, ok := s.findTransition(line)
		if !ok {
			continue
		}
		executed = append(executed, line)
		s = tr.target
		if s.findViolation(converging) != "" {
			return executed, true
		}
	}
	return nil, false
}
