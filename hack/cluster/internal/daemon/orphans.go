package daemon

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// KillIfOrphaned watches the set until ctx ends. If the record of a running daemon disappears, as when the state folder is deleted,
// no command could stop that daemon any more. Then it kills all daemons except the calling process, and returns an error.
func (s Set) KillIfOrphaned(ctx context.Context) error {
	known := map[string]record{}
	for !s.hasOrphan(known) {
		for _, name := range s.Names() {
			if r, err := s.load(name); err == nil {
				known[name] = r
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(500 * time.Millisecond):
		}
	}
	for _, r := range known {
		if r.PID != os.Getpid() {
			r.signal(syscall.SIGKILL)
		}
	}
	return errors.New("the records in " + s.Dir + " were deleted")
}

func (s Set) hasOrphan(known map[string]record) bool {
	for name, r := range known {
		if _, err := os.Stat(s.file(name)); errors.Is(err, fs.ErrNotExist) && r.alive() {
			return true
		}
	}
	return false
}
