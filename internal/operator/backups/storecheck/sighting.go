package storecheck

import (
	"time"

	"github.com/quorate/quorate/api/reason"
)

// sighting compares what the Job of a restore has found with the recorded state of its EtcdBackup. Each is InStore, MissingInStore
// or DamagedInStore.
type sighting struct {
	backup string
	// found is the finding of the Job, which was created at startedAt.
	found     reason.Reason
	startedAt time.Time
	// recorded is the state that the EtcdBackup has had since recordedAt.
	recorded   reason.Reason
	recordedAt time.Time
}

// next decides to mark the backup if the finding contradicts its state. A Job that is older than that state does not count:
// the data may have been copied back since, or the name reused.
func (s sighting) next() Decision {
	// A check would take the backup for intact as soon as its damaged objects are back.
	wouldForgetDamage := s.recorded == reason.DamagedInStore && s.found == reason.MissingInStore
	if s.startedAt.Before(s.recordedAt) || s.found == s.recorded || wouldForgetDamage {
		return Decision{}
	}
	return mark(s.backup, s.found)
}
