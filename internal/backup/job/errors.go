package job

import (
	"context"
	"errors"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// ReasonOf gives the reason of any error of this package.
func ReasonOf(err error) backupformat.Reason {
	if own, ok := errors.AsType[*backupformat.Error](err); ok {
		return own.Reason
	}
	if of, ok := errors.AsType[*store.Error](err); ok {
		return of.Reason
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return backupformat.TimedOut
	}
	return backupformat.Failed
}

// passing is true for what another attempt may not meet.
func passing(err error) bool {
	switch ReasonOf(err) {
	case backupformat.NoQuorum, backupformat.NoMember, backupformat.SnapshotFailed, backupformat.Damaged, backupformat.Exists:
		return true
	}
	return store.Passing(err)
}
