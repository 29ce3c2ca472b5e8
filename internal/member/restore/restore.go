package restore

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// restoreStaged builds a member's data from the staged snapshot in a temporary directory and installs it atomically.
// It can be repeated after an interruption at any point.
func restoreStaged(l volume.Layout, name etcd.MemberName, authorization memberapi.Authorization, log *zap.Logger) error {
	file, err := l.MarkRestoring(authorization.Restored.SHA256)
	if err != nil {
		return err
	}
	temp, err := l.NewTempLayout()
	if err != nil {
		return err
	}
	if err := FromSnapshot(temp, file, name, authorization, log); err != nil {
		return err
	}
	return l.InstallData(temp)
}

// FromSnapshot builds a member's data from a snapshot and syncs it. The snapshot file is modified and becomes the
// database. It also keeps its original path if the file system supports hard links. The data begins at the first
// revision of the authorization's timeline.
func FromSnapshot(l volume.Layout, file string, name etcd.MemberName, authorization memberapi.Authorization, log *zap.Logger) error {
	urls, err := volume.PeerURLs(authorization.Members)
	if err != nil {
		return err
	}
	config := snapshot.RestoreConfig{
		Name: string(name), OutputDataDir: l.EtcdDir(),
		PeerURLs: urls[string(name)].StringSlice(), InitialCluster: urls.String(), InitialClusterToken: authorization.Token,
	}
	if err := stripChecksum(file); err != nil {
		return err
	}
	if err := volume.WithoutPanic(func() error { return rewriteFile(l, file, config, authorization, log) }); err != nil {
		return fmt.Errorf("restore the snapshot: %w", err)
	}
	if err := replaceWithHardLink(file, l.Database()); err != nil {
		return err
	}
	return syncFiles(l.EtcdDir())
}

func rewriteFile(l volume.Layout, file string, config snapshot.RestoreConfig, authorization memberapi.Authorization, log *zap.Logger) (err error) {
	db, err := openForWriting(file)
	if err != nil {
		return fmt.Errorf("open database: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }() // also after a panic, or the file would stay locked
	return rewriteMembership(l, db, config, authorization, log)
}

// openForWriting reads the file sequentially first, as etcd does. etcd stores no list of free pages, so bbolt visits every
// page to build one, with a separate disk request for each that is not cached.
func openForWriting(file string) (*bbolt.DB, error) {
	return bbolt.Open(file, 0o600, &bbolt.Options{Timeout: volume.LockTimeout, MmapFlags: syscall.MAP_POPULATE})
}

// stripChecksum removes the checksum that etcd appends to a snapshot.
func stripChecksum(file string) error {
	stat, err := os.Stat(file)
	if err == nil && IsSnapshotSize(stat.Size()) {
		err = os.Truncate(file, stat.Size()-sha256.Size)
	}
	if err != nil {
		return fmt.Errorf("take the sum off the snapshot: %w", err)
	}
	return nil
}

// replaceWithHardLink replaces name with a hard link to file. Without support for hard links it renames the file; if the restore
// is interrupted after that, the snapshot must be uploaded again.
func replaceWithHardLink(file, name string) error {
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

// syncFiles syncs every file under root. Layout.InstallData syncs the directories.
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
