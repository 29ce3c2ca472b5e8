package daemon

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// KillIfOrphaned watches the set until ctx is done. If the record of a running daemon disappears, as when the state
// directory is deleted, no command can stop that daemon any more. KillIfOrphaned then kills all daemons except the
// calling process, and returns an error.
func (s Set) KillIfOrphaned(ctx context.Context) error {
	records := map[string]record{}
	for !s.hasOrphan(records) {
		for _, name := range s.Names() {
			if r, err := s.loadRecord(name); err == nil {
				records[name] = r
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(500 * time.Millisecond):
		}
	}
	for _, r := range records {
		if r.PID != os.Getpid() {
			r.signal(syscall.SIGKILL)
		}
	}
	return errors.New("the records in " + s.Dir + " were deleted")
}

func (s Set) hasOrphan(records map[string]record) bool {
	for name, r := range records {
		if _, err := os.Stat(s.recordPath(name)); errors.Is(err, fs.ErrNotExist) && r.isRunning() {
			return true
		}
	}
	return false
}
