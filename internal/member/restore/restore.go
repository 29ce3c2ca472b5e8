package restore

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// restore makes a member's data of the staged snapshot aside, and puts it in place in
// one step. Cut short anywhere, the same restore goes on.
func restore(l volume.Layout, name etcd.MemberName, authorized memberapi.Authorization, log *zap.Logger) error {
	taken, err := l.TakeSnapshot(authorized.Restored.SHA256)
	if err != nil {
		return err
	}
	aside, err := l.NewDataAside()
	if err != nil {
		return err
	}
	if err := FromSnapshot(aside, taken, name, authorized, log); err != nil {
		return err
	}
	return l.PutDataInPlace(aside)
}

// FromSnapshot makes a member's data of a snapshot, which becomes its database, and
// syncs the files. The snapshot goes on having its own name too, if it can.
func FromSnapshot(l volume.Layout, file string, name etcd.MemberName, authorized memberapi.Authorization, log *zap.Logger) error {
	urls, err := volume.PeerURLs(authorized.Members)
	if err != nil {
		return err
	}
	config := snapshot.RestoreConfig{
		Name: string(name), OutputDataDir: l.EtcdDir(),
		PeerURLs: urls[string(name)].StringSlice(), InitialCluster: urls.String(), InitialClusterToken: authorized.Token,
	}
	if r := authorized.Restored; r != nil {
		config.RevisionBump, config.MarkCompacted = uint64(r.BumpRevisions), r.MarkCompacted
	}
	if err := cutSum(file); err != nil {
		return err
	}
	if err := volume.WithoutPanic(func() error { return rewriteFile(l, file, config, authorized, log) }); err != nil {
		return fmt.Errorf("restore the snapshot: %w", err)
	}
	if err := linkOver(file, l.Database()); err != nil {
		return err
	}
	return syncFiles(l.EtcdDir())
}

func rewriteFile(l volume.Layout, file string, config snapshot.RestoreConfig, authorized memberapi.Authorization, log *zap.Logger) (err error) {
	db, err := bbolt.Open(file, 0o600, &bbolt.Options{Timeout: volume.LockPatience})
	if err != nil {
		return fmt.Errorf("open database: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }() // after a panic too, or nobody could open it again
	return rewriteMembership(l, db, config, authorized, log)
}

// cutSum takes the sum off the end that etcd has put there.
func cutSum(file string) error {
	stat, err := os.Stat(file)
	if err == nil && IsSnapshotSize(stat.Size()) {
		err = os.Truncate(file, stat.Size()-sha256.Size)
	}
	if err != nil {
		return fmt.Errorf("take the sum off the snapshot: %w", err)
	}
	return nil
}

// linkOver gives a file another name, which something else may have. Where there are
// no links the file loses its first name, and if the restore is cut short then, the
// snapshot has to arrive once more.
func linkOver(file, name string) error {
	if err := os.Remove(name); err != nil {
		return fmt.Errorf("remove the stub: %w", err)
	}
	if os.Link(file, name) == nil {
		return nil
	}
	if err := os.Rename(file, name); err != nil {
		return fmt.Errorf("make the snapshot the database: %w", err)
	}
	return nil
}

// syncFiles syncs every file of a tree; the directories are synced as it is put in
// place.
func syncFiles(root string) error {
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return fmt.Errorf("open %s: %w", entry.Name(), err)
		}
		defer func() { _ = f.Close() }() // only read from
		if err := f.Sync(); err != nil {
			return fmt.Errorf("sync %s: %w", entry.Name(), err)
		}
		return nil
	})
}
