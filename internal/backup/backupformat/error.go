package backupformat

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/advice"
)

// Error is an error with a Reason. Its text never contains key material. Package store has its own error type.
type Error struct {
	Reason Reason
	err    error
}

// Errorf formats like fmt.Errorf and returns an *Error with reason r.
func (r Reason) Errorf(format string, args ...any) error {
	return &Error{r, fmt.Errorf(format, args...)}
}

// Error implements error.
func (e *Error) Error() string { return e.err.Error() }

// Unwrap returns the underlying error.
func (e *Error) Unwrap() error { return e.err }

// advisedError is an error with the names of its advice.
type advisedError struct {
	error
	names []string
}

// Unwrap returns the underlying error.
func (e *advisedError) Unwrap() error { return e.error }

// Advise adds advice to an error whose reason does not determine it. Only the names leave the Job, and backuppod.Advisor must accept them.
func Advise(err error, entries ...advice.Advice) error {
	names := AdviceOf(err)
	for _, a := range entries {
		if a.Name != "" {
			names = append(slices.Clip(names), a.Name)
		}
	}
	return &advisedError{err, names}
}

// AdviceOf returns the names that Advise has added to err, in that order.
func AdviceOf(err error) []string {
	if e, ok := errors.AsType[*advisedError](err); ok {
		return e.names
	}
	return nil
}
