package job

import (
	"context"
	"errors"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// ReasonOf returns the reason of an error from this package, or Failed if the error has none.
func ReasonOf(err error) backupformat.Reason {
	if backupErr, ok := errors.AsType[*backupformat.Error](err); ok {
		return backupErr.Reason
	}
	if storeErr, ok := errors.AsType[*store.Error](err); ok {
		return storeErr.Reason
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return backupformat.TimedOut
	}
	return backupformat.Failed
}

// isTransient reports whether a retry may succeed after err.
func isTransient(err error) bool {
	if etcdclient.IsUnauthorized(err) {
		return false
	}
	switch ReasonOf(err) {
	case backupformat.NoQuorum, backupformat.NoMember, backupformat.SnapshotFailed, backupformat.Damaged, backupformat.ObjectExists:
		return true
	}
	return store.IsTransient(err)
}

// isStoreError reports whether the store has failed or refused a request, as opposed to having returned unusable data.
func isStoreError(err error) bool {
	_, ok := errors.AsType[*store.Error](err)
	return ok
}
