package sim

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Options configure the model and bound its exploration.
type Options struct {
	// Members is the initial number of members. MaxReplicas is the largest spec.replicas that a user can set; values
	// below Members count as Members.
	Members, MaxReplicas int
	// Faults and Changes are the maximum numbers of faults and of spec changes in one trace.
	Faults, Changes int
	// Depth is the maximum length of a trace in Explore. Zero means no limit.
	Depth int
	// Configs is the number of member configurations that a user can choose from. etcd does not start with the third.
	// With zero or one, the configuration never changes.
	Configs int
	// Idle models a cluster without client writes: a snapshot from the leader is reported as applied only after the
	// next entry.
	Idle bool
	// Fragmentation lets half of a database become free space, so that it needs defragmentation.
	Fragmentation bool
	// CARotation lets a user request a CA rotation.
	CARotation bool
	// APIRejections makes the API server permanently reject volume expansions and template updates.
	APIRejections bool
	// IneffectiveApply makes admission override the PodDisruptionBudget, so that applying it succeeds and changes nothing.
	IneffectiveApply bool
	// ForeignVolumes lets a PVC get the volume of another pod, or lose its annotations.
	ForeignVolumes bool
	// FalseReports lets a member report a healthy peer as corrupt.
	FalseReports bool
	// LogCorruption lets a log become corrupt while its database stays readable. It requires SurvivorOnly.
	LogCorruption bool
	// PVCDeletions lets a user delete the PVCs of any number of members while their pods run.
	PVCDeletions bool
	// ByteFlips lets a byte flip in a stored value. Only a comparison of key hashes detects that.
	ByteFlips bool
	// Drains lets the Node of a local volume be drained. A replacement needs the hashes of ByteFlips.
	Drains bool
	// JoinOnly starts just after the last member and its PVC were removed. The only faults are Drains and those of the operator.
	JoinOnly bool
	// APIServerRestore lets the API server be restored from a backup of the initial state.
	APIServerRestore bool
	// QuorumLoss lets faults destroy more data than the cluster tolerates.
	QuorumLoss bool
	// Unformed starts from a newly created cluster. BootstrapOnly does the same, and explores only the bootstrap.
	Unformed, BootstrapOnly bool
	// SurvivorOnly explores only a restore from a survivor.
	SurvivorOnly bool
	// RestoreOnly explores only in-place restores from a backup.
	RestoreOnly bool
	// RestoredVolumes explores only cold starts of up to three members, whose volumes may go back to a snapshot. Changes counts
	// the writes and the snapshots. Store gives that cluster an archive. Migration lets it hibernate once, and wake on copies.
	RestoredVolumes, Store, Migration bool
	// FromBackup makes BootstrapOnly restore a backup of a cluster that only the store remembers.
	FromBackup bool
	// Move makes BootstrapOnly take over the data of a running etcd.
	Move bool
	// StatusLoss lets SurvivorOnly and RestoreOnly lose the status or the whole EtcdCluster at any step, as BootstrapOnly
	// always does. A survivor can be lost too.
	StatusLoss bool
	// SkipLiveCheck and AddAsVoter each disable a safeguard outside the planner, so that a test can show that it is
	// needed. With SkipLiveCheck, the operator changes the membership based on its cache. With AddAsVoter, AddLearner
	// adds a voter.
	SkipLiveCheck, AddAsVoter bool
	// SkipStatus omits the check of the status, so that the counterexample of a mutant shows the harm that it does.
	SkipStatus bool
	// checkedStatuses holds the states whose status is known to be consistent.
	checkedStatuses stateSet
	// findings, questions and histories hold the values to which states refer by number.
	findings  table[uint8, memberapi.Finding]
	questions table[uint8, state.StoreQuestion]
	histories table[uint16, state.History]
	// Stop is polled during the exploration and ends it by returning true. It may be nil.
	Stop func() bool
}

// Result is the outcome of Explore or Walk.
type Result struct {
	// States is the number of distinct states visited. Depth is the length of the longest trace followed.
	States, Depth int
	// Interrupted is true if Options.Stop ended the exploration early.
	Interrupted bool
	// Counterexample describes a violation and the transitions that lead to it. It is empty if no violation was found.
	Counterexample string
	// Trace lists the transition labels of the counterexample, for Options.Replay.
	Trace []string
	// Actions counts how often each action was decided.
	Actions map[string]int
}

// stateSet stores states by their 64-bit hash. Among ten million states, the probability of a collision is about 1 in
// 400,000.
type stateSet struct {
	seed   maphash.Seed
	hashes map[uint64]struct{}
	// scratch is a reusable buffer for the transitions of one state.
	scratch *transitions
}

func newStateSet() stateSet {
	return stateSet{maphash.MakeSeed(), map[uint64]struct{}{}, &transitions{}}
}

// lookup returns the hash of a state and reports whether the set contains it.
func (set stateSet) lookup(s *State) (h uint64, known bool) {
	h = maphash.Comparable(set.seed, s.coreState)
	if r, ok := s.restore.(inPlaceRestore); ok {
		h = h*31 + maphash.Comparable(set.seed, r)
	}
	_, known = set.hashes[h]
	return h, known
}

// add inserts a state and reports whether it is new.
func (set stateSet) add(s *State) bool {
	h, known := set.lookup(s)
	set.hashes[h] = struct{}{}
	return !known
}

// initialState returns the state in which an exploration starts.
func (o Options) initialState() State {
	if !o.SkipStatus {
		o.checkedStatuses = newStateSet()
	}
	s := New(o.Members)
	s.options, s.faultsLeft, s.changesLeft = &o, int8(o.Faults), int8(o.Changes)
	if o.JoinOnly {
		s.nodes[o.Members-1] = node{}
	}
	if o.ByteFlips {
		s.initKeyHashes()
	}
	if o.Unformed || o.BootstrapOnly {
		s.resetToUnformed()
	}
	if o.BootstrapOnly {
		s.scope = scopeBootstrap
	}
	if o.SurvivorOnly {
		s.initSurvivorScope()
	}
	if o.RestoreOnly {
		s.initRestoreScope()
	}
	if o.RestoredVolumes {
		s.initColdStartScope()
	}
	if o.APIServerRestore {
		s.backUpAPIServer()
	}
	return s.normalized()
}

// edge records how a state was first reached: the index of its parent, and the index of the parent's transition.
type edge struct {
	parent     int32
	transition int16
	depth      int16
}

// Explore searches the state space breadth-first until it finds a violation or has visited all states. A
// counterexample is therefore a shortest one.
func Explore(o Options) Result {
	start := o.initialState()
	visited, converging := newStateSet(), newStateSet()
	visited.add(&start)
	edges := []edge{{parent: -1}}
	queue := []State{start}
	r := Result{Actions: map[string]int{}}
	for index := 0; len(queue) > 0; index++ {
		s := queue[0]
		queue = queue[1:]
		depth := edges[index].depth
		r.Depth = int(depth)
		if s.findViolation(converging) != "" {
			r.States = len(edges)
			r.Trace = traceTo(start, edges, index)
			r.Counterexample = o.Replay(r.Trace)
			return r
		}
		if o.Stop != nil && index%256 == 0 && o.Stop() {
			r.Interrupted = true
			break
		}
		if o.Depth > 0 && int(depth) >= o.Depth {
			continue
		}
		enabled := s.collectTransitions(visited.scratch)
		for k := range enabled {
			if tr := &enabled[k]; visited.add(&tr.target) {
				r.countAction(tr)
				edges = append(edges, edge{int32(index), int16(k), depth + 1})
				queue = append(queue, tr.target)
			}
		}
	}
	r.States = len(edges)
	return r
}

// countAction counts the action that the operator decides on in a transition, if any.
func (r *Result) countAction(tr *Transition) {
	if tr.label == operatorDecided && tr.target.pending.kind != opNone {
		r.Actions[kindNames[tr.target.pending.kind]]++
	}
}

// traceTo returns the labels of the transitions from start to the state with the given index.
func traceTo(start State, edges []edge, index int) []string {
	var choices []int
	for ; edges[index].parent >= 0; index = int(edges[index].parent) {
		choices = append(choices, int(edges[index].transition))
	}
	var trace []string
	s := start
	for _, choice := range slices.Backward(choices) {
		tr := s.Transitions()[choice]
		trace = append(trace, tr.String())
		s = tr.target
	}
	return trace
}

// Replay runs a trace from the initial state. It returns a description of the transitions, the operator's decisions
// and the resulting violation. It stops at the first transition that is not enabled.
func (o Options) Replay(trace []string) string {
	var out strings.Builder
	s := o.initialState()
	for _, line := range trace {
		tr, ok := s.findTransition(line)
		if !ok {
			fmt.Fprintf(&out, "%s: this cannot happen here\n", line)
			return out.String()
		}
		out.WriteString(tr.describe(&s))
		s = tr.target
	}
	return out.String() + s.findViolation(newStateSet()) + "\n"
}

// findTransition returns the enabled transition whose label is line.
func (s *State) findTransition(line string) (Transition, bool) {
	for _, tr := range s.Transitions() {
		if tr.String() == line {
			return tr, true
		}
	}
	return Transition{}, false
}

// describe formats a transition from the given state, with the operator's decision or effect.
func (tr Transition) describe(from *State) string {
	switch tr.label {
	case operatorDecided:
		d := from.Decide(false)
		return fmt.Sprintf("%s\n    %s\n", tr, formatDecision(d))
	case operatorActed:
		return fmt.Sprintf("%s\n    done: %s\n", tr, tr.operation)
	default:
		return tr.String() + "\n"
	}
}
