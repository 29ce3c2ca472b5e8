package volume

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/writeback"
)

// A survivor builds a new data directory, and swaps it with the old one. The fork is committed when volume.json names
// the new cluster. Before that, the new data has served no client, and the next start rolls the swap back.

// OldDataDir returns the path at which the data of a cluster is kept until its fork serves.
func (l Layout) OldDataDir(cluster etcd.ClusterID) string {
	return l.EtcdDir() + "." + cluster.String()
}

// SwapData sets the data of the old cluster aside, and installs the data from temp.
func (l Layout) SwapData(old etcd.ClusterID, temp Layout) error {
	if err := RenameDurable(l.EtcdDir(), l.OldDataDir(old)); err != nil {
		return err
	}
	return l.InstallData(temp)
}

// RollBackFork deletes the files of a fork that was not committed, and puts the old data back. It is idempotent.
func (l Layout) RollBackFork() error {
	record, _ := ReadRecord(l) // Inspect reports an unreadable record
	if record == nil || record.Survivor == nil || record.Authorization == nil {
		return nil
	}
	if err := os.RemoveAll(l.TempDir()); err != nil {
		return fmt.Errorf("remove an incomplete copy of the data: %w", err)
	}
	old := l.OldDataDir(record.Authorization.ClusterID)
	if _, err := os.Stat(old); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return fmt.Errorf("find the old data: %w", err)
	}
	if err := l.Wipe(); err != nil {
		return err
	}
	return RenameDurable(old, l.EtcdDir())
}

// ForkShortfall returns how many free bytes the volume lacks for the new WAL of a fork. Unknown space counts as enough.
func (l Layout) ForkShortfall() int64 {
	if space, _ := ReadSpace(l.Root()); space.IsNearlyFull() {
		return nearlyFullBytes - space.Available
	}
	return 0
}

// HasRoomForCopy reports whether CopyData and a new WAL fit. Unknown sizes count as room, because a copy that fails
// does not change the data.
func (l Layout) HasRoomForCopy() bool {
	space, spaceErr := ReadSpace(l.Root())
	mutable, _, err := l.listData()
	if spaceErr != nil || err != nil || space.Size == 0 {
		return true
	}
	needed := int64(nearlyFullBytes)
	for _, path := range mutable {
		if stat, err := os.Stat(path); err == nil {
			needed += stat.Size()
		}
	}
	return needed <= space.Available
}

// listData returns the files that etcd needs to start. immutable lists the WAL segments before the last one.
func (l Layout) listData() (mutable, immutable []string, err error) {
	segments, err := ListSegments(l.WALDir())
	if err != nil {
		return nil, nil, err
	}
	snapshots, err := filepath.Glob(filepath.Join(l.SnapDir(), "*.snap*")) // includes a database that a leader has sent
	if err != nil {
		return nil, nil, fmt.Errorf("list raft snapshots: %w", err)
	}
	mutable = append([]string{l.Database()}, snapshots...)
	for i, segment := range segments {
		if i < len(segments)-1 {
			immutable = append(immutable, segment.Path)
		} else {
			mutable = append(mutable, segment.Path)
		}
	}
	return mutable, immutable, nil
}

// CopyData copies the data of a stopped member, so that etcd can run on the copy without changing the original.
func (l Layout) CopyData(to Layout) error {
	mutable, immutable, err := l.listData()
	if err := errors.Join(err, os.MkdirAll(to.SnapDir(), 0o700), os.MkdirAll(to.WALDir(), 0o700)); err != nil {
		return fmt.Errorf("prepare a copy of the data: %w", err)
	}
	target := func(path string) string { return to.EtcdDir() + path[len(l.EtcdDir()):] }
	for _, path := range immutable {
		if os.Link(path, target(path)) != nil { // the file system may have no hard links
			mutable = append(mutable, path)
		}
	}
	for _, path := range mutable {
		if err := CopyFile(path, target(path)); err != nil {
			return err
		}
	}
	return nil
}

// LinkDatabase gives the database a second path, or copies it if the file system has no hard links.
func (l Layout) LinkDatabase(to Layout) error {
	if err := os.MkdirAll(to.SnapDir(), 0o700); err != nil {
		return fmt.Errorf("prepare a link to the database: %w", err)
	}
	if os.Link(l.Database(), to.Database()) == nil {
		return nil
	}
	return CopyFile(l.Database(), to.Database())
}

// CopyFile copies a file to a new path, and syncs the copy.
func CopyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return fmt.Errorf("open %s: %w", filepath.Base(from), err)
	}
	defer func() { _ = in.Close() }() // only read from
	f, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("create a copy of %s: %w", filepath.Base(from), err)
	}
	out := writeback.New(f)
	_, err = io.CopyBuffer(out, struct{ io.Reader }{in}, make([]byte, 4<<20)) // File.WriteTo would ignore the buffer
	if err := errors.Join(err, out.Finish(), f.Close()); err != nil {
		return fmt.Errorf("copy %s: %w", filepath.Base(from), err)
	}
	return nil
}
