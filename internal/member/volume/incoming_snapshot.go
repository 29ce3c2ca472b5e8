package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// SyncIncomingSnapshots flushes what etcd has received of the leader's database so far. etcd itself syncs only at the end, and
// flushing gigabytes at once stalls all members that share the disk or its backend.
//
// It does not hide a failed write from etcd, because Linux reports that to every open file description.
func (l Layout) SyncIncomingSnapshots() error {
	paths, err := filepath.Glob(filepath.Join(l.SnapDir(), "tmp*"))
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
