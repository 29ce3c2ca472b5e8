package storecheck

import "time"

// sighting compares what the Job of a restore has found with the recorded state of its EtcdBackup.
type sighting struct {
	backup string
	// inStore is the finding of the Job, which was created at startedAt.
	inStore   bool
	startedAt time.Time
	// countsAsInStore is the state that the EtcdBackup has had since recordedAt.
	countsAsInStore bool
	recordedAt      time.Time
}

// next decides to mark the backup if the finding contradicts its state. A Job that is older than that state does not count:
// the data may have been copied back since, or the name reused.
func (s sighting) next() Decision {
	switch {
	case s.startedAt.Before(s.recordedAt), s.inStore == s.countsAsInStore:
		return Decision{}
	case s.inStore:
		return markInStore(s.backup)
	default:
		return markMissing(s.backup)
	}
}
