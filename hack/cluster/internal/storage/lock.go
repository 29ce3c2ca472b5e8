package storage

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// withLock calls fn while it holds an flock on the volume's file, because the provisioner and a command may mount,
// unmount or delete the volume concurrently. If the file does not exist, or is deleted during the wait, it returns nil
// without calling fn.
func (v Volume) withLock(ctx context.Context, fn func() error) error {
	f, err := os.Open(v.File())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("open volume file: %w", err)
	}
	defer func() { _ = f.Close() }()
	for {
		if err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err == nil {
			break
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the lock of volume %s: %w", v.Name, ctx.Err())
		case <-time.After(10 * time.Millisecond):
		}
	}
	if _, err := os.Stat(v.File()); errors.Is(err, fs.ErrNotExist) {
		return nil // deleted while we waited
	}
	return fn()
}
