package state

import (
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// IntactDatabase returns the position of the database of a member whose log is lost. It returns false if there is no
// such database that could be restored.
func (m Member) IntactDatabase() (memberapi.DatabasePosition, bool) {
	if !m.IsDataLossConfirmed() || m.PVC == nil || m.Agent.Database == nil || m.Agent.Database.Index == 0 {
		return memberapi.DatabasePosition{}, false
	}
	return *m.Agent.Database, true
}

// HasEntriesThrough reports whether a member whose etcd is stopped has all entries that another database has applied.
// A log that ends in a later term proves nothing, because its last entry may come from a leader that lacked those
// entries. Agent must not be nil.
func (m Member) HasEntriesThrough(position memberapi.DatabasePosition) bool {
	database, log := m.Agent.Database, m.Agent.Log
	return database != nil && database.Index >= position.Index || log != nil && log.Term == position.Term && log.Index >= position.Index
}

// HasUniqueWrites reports whether the member's database was found to have writes that every possible survivor lacks.
func (m Member) HasUniqueWrites() bool { return m.PVC != nil && m.PVC.UniqueWrites }

// DatabaseRestoreAdvice advises restoring the cluster from the member's database, if that can be read.
func (o *Observation) DatabaseRestoreAdvice(m Member) advice.Advice {
	if m.PVC == nil || m.Agent == nil || m.Agent.Database == nil {
		return advice.Advice{}
	}
	return advice.RestoreFromDatabase.With("pod", m.Name, "revision", m.Agent.Database.Revision, "pvc", m.PVC.Name, "id", o.TimelineToReplace())
}
