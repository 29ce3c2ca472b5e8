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

// Inspect reads the volume without changing its contents. It returns errors as fields of the Disk.
func Inspect(dir string) Disk {
	l := Layout(dir)
	d := Disk{Binary: etcdline.BinaryVersion()}
	record, err := ReadRecord(l)
	switch {
	case errors.Is(err, ErrUnknownFormat):
		d.FormatError = err.Error()
		return d
	case errors.Is(err, errDamagedRecord):
		d.RecordError = err.Error()
		return d
	case err != nil:
		d.AccessError = err.Error()
		return d
	case record != nil:
		d.Record = *record
	}
	if d.Provenance, err = l.ReadProvenance(d.Authorization); err != nil {
		d.RecordError = err.Error()
		return d
	}
	if err := probeWritable(l); err != nil {
		d.AccessError = err.Error()
		return d
	}
	if d.Authorization == nil {
		d.ForeignDir = l.findForeignDir()
	}
	d.WAL = ScanWAL(l.WALDir())
	d.Database = ReadDatabase(l)
	d.Space, _ = ReadSpace(dir) // unknown space prevents no start
	d.ForkShortfall = l.ForkShortfall()
	d.Crashes, d.LastError = readCrashes(l)
	d.ApplyCrashes, d.ApplyPanic = readApplyCrashes(l)
	if d.Database.Condition == Readable && d.needsFullCheck() {
		d.Database.setProblem(l, CheckAllPages(l))
	}
	if d.WAL.Condition == ReadFailed || d.Database.Condition == ReadFailed {
		d.AccessError = cmp.Or(d.Database.Problem, d.WAL.Problem)
	}
	return d
}

// needsFullCheck reports whether there is a reason to read the whole database. One panic is enough, because the kubelet
// delays each further restart. A kill leaves no error, and counts if it repeats: damage can exhaust the memory. A full
// volume explains the crashes by itself, and is inspected often.
func (d Disk) needsFullCheck() bool {
	return d.SuspectedLoss != nil || (d.LastError != "" || d.Crashes > 1) && !d.Space.IsFull()
}

// probeWritable detects a read-only or full volume before etcd starts, because etcd would crash on either.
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

// isIOError reports whether a system call failed. Such an error is no evidence that the content is corrupt.
func isIOError(err error) bool {
	return errors.As(err, new(syscall.Errno))
}
