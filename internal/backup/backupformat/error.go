package backupformat

import "fmt"

// Error is a failure with its reason. It never holds a key. Stores have errors of their own.
type Error struct {
	Reason Reason
	err    error
}

// Errorf is fmt.Errorf for a failure that has this reason.
func (r Reason) Errorf(format string, args ...any) error {
	return &Error{r, fmt.Errorf(format, args...)}
}

// Error implements error.
func (e *Error) Error() string { return e.err.Error() }

// Unwrap leads to the cause.
func (e *Error) Unwrap() error { return e.err }
