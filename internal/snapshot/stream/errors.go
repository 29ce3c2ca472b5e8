package stream

import (
	"fmt"

	"github.com/quorate/quorate/internal/snapshot"
)

// Error is a fault of the snapshot itself, or of its keys. Errors of what is
// read from and written to are passed on as they are. It never holds a key.
type Error struct {
	Fault   snapshot.Reason
	Message string
}

// Error implements error.
func (e *Error) Error() string { return e.Message }

func damaged(format string, args ...any) error {
	return &Error{snapshot.Damaged, "snapshot is damaged: " + fmt.Sprintf(format, args...)}
}
