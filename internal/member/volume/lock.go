package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// A force-deleted pod is replaced while its process may still be writing. The new pod could then see a WAL that ends
// before the database, and report corruption. Therefore an agent holds its own lock on the volume for its entire
// lifetime, and does not read etcd's data before it has the lock. It cannot use the database's lock, because etcd
// needs that lock in the same process.

// ErrInUse means that another process holds a lock.
var ErrInUse = errors.New("is locked")

// Lock acquires the agent's lock. It also checks that etcd's locks are free, because an etcd that runs without the
// agent holds only those. The error wraps ErrInUse if any lock is held.
// It wraps ErrUnknownFormat for a volume in another format, on which Lock does not even create the lock file.
func (l Layout) Lock() (*os.File, error) {
	// volume.json is replaced atomically, so it can be read without the lock. Inspect reports the other errors.
	if _, err := ReadRecord(l); errors.Is(err, ErrUnknownFormat) {
		return nil, err
	}
	lock, err := TryLock(l.LockFile(), os.O_CREATE)
	if err != nil {
		return nil, err
	}
	if err := l.checkEtcdLocks(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

// checkEtcdLocks returns an error if a process has etcd's database or WAL open for writing.
func (l Layout) checkEtcdLocks() error {
	db, err := TryLock(l.Database(), 0)
	if err == nil {
		err = db.Close()
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	segments, err := filepath.Glob(filepath.Join(l.WALDir(), "*.wal"))
	if err != nil {
		return fmt.Errorf("list log: %w", err)
	}
	for _, path := range segments {
		if err := checkWALLock(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// fcntlOFDGetLock is the kernel's F_OFD_GETLK, which package syscall does not define.
const fcntlOFDGetLock = 36

// checkWALLock returns an error if another process holds etcd's lock on a WAL segment, which is an OFD lock and not a
// flock as on the database. It queries the lock without acquiring it: etcd does not wait for this lock, and a forked
// child that has not called exec yet could keep holding it after the release.
func checkWALLock(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("open %s: %w", filepath.Base(path), err)
	}
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	if queryErr := syscall.FcntlFlock(f.Fd(), fcntlOFDGetLock, &lock); queryErr == nil && lock.Type != syscall.F_UNLCK {
		err = fmt.Errorf("%s %w", filepath.Base(path), ErrInUse)
	} // a kernel without this query has no OFD locks
	return errors.Join(err, f.Close())
}

// TryLock opens a file with the additional open flag and locks it. The error wraps ErrInUse if the file is already locked.
func TryLock(path string, flag int) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|flag, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", filepath.Base(path), err)
	}
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	switch {
	case err == nil:
		return f, nil
	case errors.Is(err, syscall.EWOULDBLOCK):
		err = fmt.Errorf("%s %w", filepath.Base(path), ErrInUse)
	default:
		err = fmt.Errorf("its file system gives no lock on %s, which etcd needs too: %w", filepath.Base(path), err)
	}
	return nil, errors.Join(err, f.Close())
}
