package backupformat

import "fmt"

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
