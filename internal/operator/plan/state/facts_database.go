package state

import (
	"fmt"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// IntactDatabase is how far the database goes of a member whose log is lost; false where there is none
// that could be restored.
func (m Member) IntactDatabase() (memberapi.DatabasePosition, bool) {
	if !m.IsDataLossConfirmed() || m.Claim == nil || m.Agent.Database == nil || m.Agent.Database.Index == 0 {
		return memberapi.DatabasePosition{}, false
	}
	return *m.Agent.Database, true
}

// HasEntriesThrough reports whether a member whose etcd is stopped has all that a database has applied. A log that
// ends in a later term proves nothing: that entry may come from a leader that knew less.
func (m Member) HasEntriesThrough(d memberapi.DatabasePosition) bool {
	own, log := m.Agent.Database, m.Agent.Log
	return own != nil && own.Index >= d.Index || log != nil && log.Term == d.Term && log.Index >= d.Index
}

// HasUniqueWrites reports whether a member's database was seen to hold writes with which nobody could survive.
func (m Member) HasUniqueWrites() bool { return m.Claim != nil && m.Claim.UniqueWrites }

// RestorableMessage says how the cluster comes back with what a member's database holds.
func (m Member) RestorableMessage() string {
	return m.NotReadyMessage() + ". " + m.DatabaseRestoreAdvice()
}

func (m Member) DatabaseRestoreAdvice() string {
	return fmt.Sprintf("Its database can be read, up to revision %d. To bring the cluster back with that data, apply an EtcdRestore with source: backup and backup: {store: {url: \"volume://%s\"}, file: data/member/snap/db}.",
		m.Agent.Database.Revision, m.Claim.Name)
}
