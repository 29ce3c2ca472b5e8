package job

import (
	"context"
	"errors"

	"github.com/quorate/quorate/internal/snapshot"
	"github.com/quorate/quorate/internal/snapshot/store"
)

// ReasonOf gives the reason of any error of this package.
func ReasonOf(err error) snapshot.Reason {
	if own, ok := errors.AsType[*snapshot.Error](err); ok {
		return own.Reason
	}
	if of, ok := errors.AsType[*store.Error](err); ok {
		return of.Reason
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return snapshot.TimedOut
	}
	return snapshot.Failed
}

// passing is true for what another attempt may not meet.
func passing(err error) bool {
	switch ReasonOf(err) {
	case snapshot.NoQuorum, snapshot.NoMember, snapshot.SnapshotFailed, snapshot.Damaged, snapshot.Exists:
		return true
	}
	return store.Passing(err)
}
