package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

func (l Layout) incomingSnapshots() ([]string, error) {
	return filepath.Glob(filepath.Join(l.SnapDir(), "tmp*"))
}

// IncomingSnapshot returns the newest of the files into which etcd receives the leader's database, or nil. A killed process may have left it.
func (l Layout) IncomingSnapshot() (newest os.FileInfo) {
	paths, _ := l.incomingSnapshots()
	for _, path := range paths {
		if file, err := os.Stat(path); err == nil && (newest == nil || file.ModTime().After(newest.ModTime())) {
			newest = file
		}
	}
	return newest
}

// SyncIncomingSnapshots flushes what etcd has received of the leader's database so far. etcd itself syncs only at the end, and
// flushing gigabytes at once stalls all members that share the disk or its backend.
//
// It does not hide a failed write from etcd, because Linux reports that to every open file description.
func (l Layout) SyncIncomingSnapshots() error {
	paths, err := l.incomingSnapshots()
	for _, path := range paths {
		f, err := os.Open(path)
		if err != nil {
			continue // etcd has renamed or deleted it.
		}
		if err := errors.Join(f.Sync(), f.Close()); err != nil {
			return fmt.Errorf("sync %s: %w", filepath.Base(path), err)
		}
	}
	return err
}
