package volume

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// Inspect reads the volume. It leaves everything as it is and cannot fail:
// what goes wrong is a fact like any other.
func Inspect(dir string) Disk {
	l := Layout(dir)
	d := Disk{Binary: etcdline.BinaryVersion()}
	record, err := ReadRecord(l)
	switch {
	case errors.Is(err, errRecord):
		d.Damaged = err.Error()
		return d
	case err != nil:
		d.Unusable = err.Error()
		return d
	case record != nil:
		d.Record = *record
	}
	if err := probeWritable(l); err != nil {
		d.Unusable = err.Error()
		return d
	}
	if d.Authorized == nil {
		d.Others = l.unknownFolder()
	}
	d.WAL = ScanWAL(l.WALDir())
	d.Database = ReadDatabase(l)
	if d.WAL.Condition == Unread || d.Database.Condition == Unread {
		d.Unusable = cmp.Or(d.Database.Problem, d.WAL.Problem)
	}
	d.Crashes, d.LastError = readCrashes(l)
	return d
}

// probeWritable finds a read-only or full volume before etcd does: etcd's
// answer to both is to die.
func probeWritable(l Layout) error {
	probe := filepath.Join(l.Root(), ".writable")
	if err := writeSynced(probe, []byte("ok\n")); err != nil {
		return err
	}
	if err := os.Remove(probe); err != nil {
		return fmt.Errorf("remove probe: %w", err)
	}
	return nil
}

// isFailure reports whether the system failed to read, which says nothing of what is there.
func isFailure(err error) bool {
	return errors.As(err, new(syscall.Errno))
}
