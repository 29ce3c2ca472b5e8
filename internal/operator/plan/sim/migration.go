package sim

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// migration is the state of an exploration after a hibernation in which volumes were replaced by copies. A Story has the status of
// its own hibernations.
type migration struct {
	hasWoken, hasServed, isDeclared bool
	// isIntact is true if the copies were made after the hibernation, and no volume has changed since.
	isIntact bool
	// faultsLeft is the budget after the migration.
	faultsLeft int8
	// writes is the number of writes at the hibernation.
	writes uint8
	// unchecked has the node.pv plus one of each entry of status.hibernation.uncheckedVolumes, and otherwise zero.
	unchecked [3]uint8
}

// migratedVolume is an entry of status.record.migratedVolumes. pv is a node.pv plus one, or zero if there is none.
type migratedVolume struct{ pv, authorizedID uint8 }

const hibernationID = "h1"

// migratedPV returns the node.pv plus one that the status has accepted for the member on the volume, or zero.
func (n *node) migratedPV() uint8 {
	if n.migrated.authorizedID != n.authorizedID {
		return 0
	}
	return n.migrated.pv
}

// recordLastStop models memberapi.LastStop. Only a migration reads it, so other explorations do without these states.
func (s *State) recordLastStop(n *node) {
	if s.cold.migration.hasWoken || s.scope == scopeStory {
		n.writesAtStop = n.data.writes + 1
	}
}

// copyVolume gives ordinal i its present data on another PersistentVolume.
func (s *State) copyVolume(i int) bool { return s.mountCopy(i, s.nodes[i].storeVolume()) }

// addMigrations adds the faults that hibernate a healthy cluster, replace volumes, and wake it.
func (s *State) addMigrations(out *transitions, mask int) {
	isHealthy := s.hasLeader() && s.countVoters(func(i int, n *node) bool {
		return s.isReady(i) && !n.unreachable && s.hasLeadersLog(n)
	}) == s.options.Members
	if !s.options.Migration || s.cold.wasRestored || s.pending.kind != opNone || !isHealthy {
		return
	}

	add := func(event label, isDeclared, isIntact bool, replace func(*State, int) bool) {
		s.addIfEnabled(out, event, mask, func(s *State) bool {
			hasChanged := s.forEachVolume(uint8(mask), replace)
			s.cold.migration = migration{hasWoken: true, isDeclared: isDeclared, isIntact: isIntact, faultsLeft: s.faultsLeft, writes: s.cold.served}
			for i := range s.options.Members {
				s.nodes[i].crashed, s.cold.migration.unchecked[i] = true, s.nodes[i].pv+1
			}
			return hasChanged
		})
	}
	add(volumesMigrated, true, true, (*State).copyVolume)
	add(migratedUndeclared, false, true, (*State).copyVolume)
	add(snapshotDeclared, true, false, (*State).restoreVolume)
}

// addAdvisedDeclaration models a user who declares a migration, if the condition offers that.
func (s *State) addAdvisedDeclaration(out *transitions) {
	if m := s.cold.migration; !m.hasWoken || m.isDeclared || s.pending.kind != opNone || len(*out) > 0 {
		return
	}

	isDeclaration := func(a advice.Advice) bool { return a.Name == advice.DeclareMigration.Name }
	if d := s.Decide(false); d.Action == nil && slices.ContainsFunc(d.Message.Advice, isDeclaration) {
		s.addTransition(out, migrationDeclared, 0, func(s *State) { s.cold.migration.isDeclared = true })
	}
}

// declaredHibernation returns the value of the user's annotation.
func (s *State) declaredHibernation() string {
	if s.cold.migration.isDeclared {
		return hibernationID
	}
	return ""
}

// observeHibernation returns status.hibernation. The timeline has not changed before it.
func (s *State) observeHibernation() state.Hibernation {
	m := s.cold.migration
	if !m.hasWoken {
		return state.Hibernation{}
	}

	h := state.Hibernation{ID: hibernationID, HasEnded: true, HasServed: m.hasServed, ClusterID: clusterID(1), Revision: revisionAfter(m.writes)}
	for i, pv := range m.unchecked {
		if pv != 0 {
			h.UncheckedVolumes = append(h.UncheckedVolumes, state.MemberVolume{Member: memberNames[i], Volume: pvNames[i][pv]})
		}
	}
	return h
}

// updateHibernation writes status.hibernation, as each reconcile does.
func (s *State) updateHibernation(o *state.Observation) {
	m := &s.cold.migration
	if !m.hasWoken {
		return
	}

	next := state.NewCluster(s.desired(), *o).Hibernation()
	m.hasServed = next.HasServed
	for i := range m.unchecked {
		if !slices.ContainsFunc(next.UncheckedVolumes, func(v state.MemberVolume) bool { return v.Member == memberNames[i] }) {
			m.unchecked[i] = 0
		}
	}
}

// withMigratedVolumes returns o with the arguments of its action.
func withMigratedVolumes(o operation, a action.RecordMigration) operation {
	for _, v := range a.Volumes {
		i := ordinalOf(v.Member)
		o.members, o.migratedPVs[i] = o.members|1<<i, uint8(slices.Index(pvNames[i][:], v.Identity.Name))
	}
	return o
}

// recordMigration is one write of the status.
func (s *State) recordMigration(o operation) {
	s.forEachVolume(o.members, func(s *State, i int) bool {
		s.nodes[i].migrated = migratedVolume{o.migratedPVs[i], s.nodes[i].authorizedID}
		return true
	})
}

// checkMigrationAction verifies that the operator never gives up the timeline of a correct migration. Without a further fault, it keeps
// all volumes too.
func (s *State) checkMigrationAction(a action.Action) Violation {
	m := s.cold.migration
	_, isFork := a.(action.CreateRestore)
	_, isRemoval := a.(action.RemoveMember)
	isLoss := isFork || isRemoval && s.faultsLeft == m.faultsLeft
	return violationIf(m.isIntact && isLoss && !s.recovery.requested, "a migration loses its timeline or a volume")
}
