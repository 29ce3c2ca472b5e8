package job

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/internal/snapshot"
	"github.com/quorate/quorate/internal/snapshot/store"
	"github.com/quorate/quorate/internal/snapshot/stream"
)

// Error is a failure with its reason.
type Error struct {
	Reason  snapshot.Reason
	Message string
	cause   error
}

// Error implements error.
func (e *Error) Error() string {
	if e.cause != nil {
		return e.Message + ": " + e.cause.Error()
	}
	return e.Message
}

// Unwrap gives the cause.
func (e *Error) Unwrap() error { return e.cause }

func fail(reason snapshot.Reason, cause error, format string, args ...any) error {
	return &Error{reason, fmt.Sprintf(format, args...), cause}
}

// ReasonOf gives the reason of any error of this package.
func ReasonOf(err error) snapshot.Reason {
	if own, ok := errors.AsType[*Error](err); ok {
		return own.Reason
	}
	if fault, ok := errors.AsType[*stream.Error](err); ok {
		return fault.Fault
	}
	if _, ok := errors.AsType[*stream.SourceError](err); ok {
		return snapshot.SnapshotFailed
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
