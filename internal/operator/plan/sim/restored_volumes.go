package sim

import (
	"math/bits"
	"slices"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// storedVolume is a volume that no pod uses: a snapshot, or an original whose copy has taken its place.
type storedVolume struct {
	exists bool
	data   volumeData
	// pv, token and authorizedID are as in node.
	pv, token, authorizedID uint8
}

func (n *node) storeVolume() storedVolume {
	return storedVolume{exists: n.hasData(), data: n.data, pv: n.pv, token: n.token, authorizedID: n.authorizedID}
}

// initColdStartScope starts from volumes that have recorded their identity, and of which there is a snapshot.
func (s *State) initColdStartScope() {
	s.scope, s.cold.isModeled = scopeColdStart, true
	for i := range s.options.Members {
		s.nodes[i].data.provenance = provenance{version: 1, identity: 1, hasStore: s.options.Store}
	}
	s.takeSnapshot(allVolumes)
	s.restartOperator()
}

// allVolumes is the bit mask of the ordinals whose volumes can be restored.
const allVolumes = 1<<len(coldStart{}.snapshot) - 1

// takeSnapshot copies the volumes in a bit mask at one moment, and reports whether that differs from the last snapshot.
func (s *State) takeSnapshot(mask uint8) bool {
	before := s.cold.snapshot
	for i := range s.cold.snapshot {
		if mask&(1<<i) != 0 {
			s.cold.snapshot[i] = s.nodes[i].storeVolume()
		}
	}
	return s.cold.snapshot != before
}

// restoreVolume gives ordinal i its snapshot as another PersistentVolume.
func (s *State) restoreVolume(i int) bool { return s.mountCopy(i, s.cold.snapshot[i]) }

// mountCopy gives ordinal i a volume's data on another PersistentVolume, and keeps the first original.
func (s *State) mountCopy(i int, copied storedVolume) bool {
	n, original := &s.nodes[i], &s.cold.originals[i]
	if !original.exists {
		*original = n.storeVolume()
	}

	copied.pv = max(n.pv, copied.pv, s.cold.lastPV[i]) + 1
	if s.options.Migration || s.scope == scopeStory {
		s.cold.lastPV[i] = copied.pv
	}
	return s.mountVolume(i, copied)
}

// revertVolume gives ordinal i its snapshot in place, and reports whether that changes its data.
func (s *State) revertVolume(i int) bool {
	n, reverted := &s.nodes[i], s.cold.snapshot[i]
	hasChanged := reverted.data != n.data
	reverted.pv, s.cold.wasReverted = n.pv, true
	return s.mountVolume(i, reverted) && hasChanged
}

// returnOriginal gives ordinal i the volume that it had before restoreVolume.
func (s *State) returnOriginal(i int) bool {
	original := s.cold.originals[i]
	s.cold.originals[i] = storedVolume{}

	// Nothing on an original shows that it has missed writes. Only the status of a migration does.
	n := &s.nodes[i]
	s.cold.wasReverted = s.cold.wasReverted || n.data.writes > original.data.writes && n.migratedPV() == 0
	return s.mountVolume(i, original)
}

// mountVolume stops the agent of ordinal i and changes its volume. It reports whether that volume exists.
func (s *State) mountVolume(i int, v storedVolume) bool {
	if !v.exists {
		return false
	}
	n := &s.nodes[i]
	n.data, n.pv, n.token, n.authorizedID = v.data, v.pv, v.token, v.authorizedID
	n.halted, n.isSurvivor, n.crashed = false, false, true
	s.cold.wasRestored, s.cold.migration.isIntact = true, false

	originals := s.countVoters(func(_ int, n *node) bool { return !n.isCopy() })
	s.cold.mayCopiesVote = s.cold.mayCopiesVote || !etcd.HasQuorum(originals, s.clusterSize())
	return true
}

// forEachVolume applies a change to the ordinals in a bit mask, and reports whether it had an effect on any.
func (s *State) forEachVolume(mask uint8, change func(*State, int) bool) (hasChanged bool) {
	for ; mask != 0; mask &= mask - 1 {
		hasChanged = change(s, bits.TrailingZeros8(mask)) || hasChanged
	}
	return hasChanged
}

// dropUnusableVolumes merges states that differ only in volumes which no fault can bring back. Faults end when a member is
// removed or a survivor is chosen, because other scopes explore those after that.
func (s *State) dropUnusableVolumes() {
	if s.scope != scopeColdStart {
		return
	}
	if s.pending.kind == opRemoveMember || s.pending.kind == opForceNewCluster {
		s.faultsLeft, s.changesLeft = 0, 0
	}
	if s.faultsLeft == 0 {
		s.cold.snapshot, s.cold.originals = [3]storedVolume{}, [3]storedVolume{}
	}
}

// addColdStartChanges adds writes and snapshots. Each uses one change of the budget.
func (s *State) addColdStartChanges(out *transitions) {
	if s.scope != scopeColdStart {
		return
	}
	s.addIfEnabled(out, writesArchived, 0, (*State).archiveWrites)
	if s.changesLeft == 0 {
		return
	}

	next := *s
	next.changesLeft--
	for holders := 1; holders < 1<<s.options.Members; holders++ {
		next.addIfEnabled(out, writeAcknowledged, holders, func(s *State) bool { return s.writeRevision(uint8(holders)) })
	}
	if s.faultsLeft > 0 && !s.cold.wasRestored {
		next.addIfEnabled(out, snapshotTaken, 0, func(s *State) bool { return s.takeSnapshot(allVolumes) })
	}
}

// addColdStartFaults adds the faults of scopeColdStart. One fault can stop or restore any number of members at once.
func (s *State) addColdStartFaults(out *transitions) {
	crash := func(s *State, i int) bool {
		wasUp := s.nodes[i].isAgentUp()
		s.nodes[i].crashed = true
		return wasUp
	}
	all := 1<<s.options.Members - 1
	for mask := 1; mask <= all; mask++ {
		add := func(event label, change func(*State, int) bool) {
			s.addIfEnabled(out, event, mask, func(s *State) bool { return s.forEachVolume(uint8(mask), change) })
		}
		add(membersStopped, crash)
		add(volumesCopied, (*State).restoreVolume)
		add(volumesReverted, (*State).revertVolume)
		add(originalsReturned, (*State).returnOriginal)
		s.addMigrations(out, mask)
	}

	for i := range s.options.Members {
		s.addIfEnabled(out, startTimedOut, i, func(s *State) bool { return s.timeOutStart(i) })
		s.addIfEnabled(out, gateTimedOut, i, func(s *State) bool { return s.timeOutGate(i) })
		if s.nodes[i].isAgentReachable() {
			s.addNodeTransition(out, connectionLost, i, func(n *node) { n.unreachable = true })
		}
	}
	s.addTransition(out, operatorRestarted, 0, (*State).restartOperator)
}

// addAdvisedRecovery models a user who keeps the volumes, if the condition offers that.
func (s *State) addAdvisedRecovery(out *transitions) {
	s.addAdvisedDeclaration(out)

	hasFinding := s.anyNode(func(n *node) bool { return n.data.provenance.concernsCluster })
	if s.scope != scopeColdStart || !hasFinding || s.recovery.requested || s.pending.kind != opNone || len(*out) > 0 {
		return
	}

	keepsVolumes := func(a advice.Advice) bool {
		return a.Name == advice.AcceptVolumes.Name || a.Name == advice.KeepMostCompleteLog.Name
	}
	if d := s.Decide(false); d.Action == nil && slices.ContainsFunc(d.Message.Advice, keepsVolumes) {
		s.addTransition(out, recoveryRequested, 0, func(s *State) { s.recovery.requested = true })
	}
}

// isAfterColdStart reports whether an action rebuilds the cluster after a removal or a fork, which scopeFull explores.
func isAfterColdStart(a action.Action) bool {
	switch a.(type) {
	case action.DeleteStaleClaim, action.ScaleStatefulSet, action.AddLearner, action.CompleteRestore:
		return true
	default:
		return false
	}
}
