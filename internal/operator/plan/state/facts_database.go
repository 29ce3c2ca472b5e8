package state

import (
	"fmt"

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

// RestorableMessage explains why the member is not ready, and how to restore the cluster from its database.
func (m Member) RestorableMessage() string {
	return m.NotReadyMessage() + ". " + m.DatabaseRestoreAdvice()
}

// DatabaseRestoreAdvice explains how to restore the cluster from the member's database. Agent.Database and PVC must
// not be nil.
func (m Member) DatabaseRestoreAdvice() string {
	return fmt.Sprintf(
		"Its database can be read, up to revision %d. To bring the cluster back with that data, apply an EtcdRestore with source: "+
			"Backup and backup: {claimName: %s, file: data/member/snap/db}.",
		m.Agent.Database.Revision, m.PVC.Name)
}
