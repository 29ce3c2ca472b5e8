package volume

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// LockTimeout limits the wait for the database's file lock. No other process should hold the lock, but a restarted pod
// must not hang if one does.
const LockTimeout = 5 * time.Second

// Bucket and key names of etcd's database. They are the same in every release line.
var (
	MetaBucket        = []byte("meta")
	AppliedKey        = []byte("consistent_index")
	AppliedTermKey    = []byte("term")
	storageVersionKey = []byte("storageVersion") // not in 3.5
	ClusterBucket     = []byte("cluster")
	KeyBucket         = []byte("key")
	MembersBucket     = []byte("members")
	clusterVersionKey = []byte("clusterVersion")
)

// ReadDatabase checks the meta pages, the file size, and the pages that ReadMeta needs. This is cheap at any size and
// detects a truncated or overwritten file. Other damage crashes etcd, and Inspect then checks all pages.
func ReadDatabase(l Layout) Database {
	stat, err := os.Stat(l.Database())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return Database{Condition: Absent}
	case err != nil:
		return Database{Condition: ReadFailed, Problem: err.Error()}
	case stat.Size() == 0:
		return Database{Condition: Corrupt, Problem: "the file is empty"}
	}
	db := Database{Condition: Readable}
	if db.Received, err = receivedDatabases(l); err != nil {
		return Database{Condition: ReadFailed, Problem: err.Error()}
	}
	db.setProblem(l, ViewChecked(l.Database(), stat.Size(), db.ReadMeta))
	return db
}

// setProblem classifies the error of a check, which may be nil.
func (db *Database) setProblem(l Layout, err error) {
	switch {
	case err == nil:
	case isIOError(err):
		db.Condition, db.Problem = ReadFailed, err.Error()
	default:
		db.Condition, db.Problem = Corrupt, err.Error()
		if err := checkReadable(l.Database()); err != nil {
			db.Condition, db.Problem = ReadFailed, err.Error()
		}
	}
}

// CheckAllPages checks every page in use of a database that ReadDatabase has found readable.
func CheckAllPages(l Layout) error {
	_ = checkReadable(l.Database()) // fills the page cache much faster than reads in the order of the tree
	return WithoutPanic(func() error {
		return ViewFile(l.Database(), func(tx *bbolt.Tx) error { return checkFile(tx, allPages) })
	})
}

// checkReadable returns an error if the file is locked or cannot be read completely. bbolt maps its file into memory,
// and a memory fault does not distinguish an I/O error from corrupt content.
func checkReadable(path string) error {
	f, err := TryLock(path, 0)
	if err == nil {
		_, err = io.Copy(io.Discard, f)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", filepath.Base(path), err)
	}
	return nil
}

// ViewChecked is like ViewFile, but first checks the file size and the pages at both ends of every bucket. It returns
// panics as errors.
func ViewChecked(path string, size int64, read func(*bbolt.Tx) error) error {
	return WithoutPanic(func() error {
		return ViewFile(path, func(tx *bbolt.Tx) error {
			if tx.Size() > size {
				return fmt.Errorf("the file has %d bytes of %d", size, tx.Size())
			}
			if err := checkFile(tx, edgePages); err != nil {
				return err
			}
			return read(tx)
		})
	})
}

// ViewFile calls read in a read-only transaction. No process may have the database open for writing.
func ViewFile(path string, read func(*bbolt.Tx) error) (err error) {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, Timeout: LockTimeout})
	if err != nil {
		return fmt.Errorf("open %s: %w", filepath.Base(path), err)
	}
	defer func() { err = errors.Join(err, db.Close()) }() // also after a panic, or the file would stay locked
	return db.View(read)
}

// WithoutPanic turns the panics of bbolt and etcd's storage code, and the fault of
// reading beyond a truncated file, into errors. The error names the function that panicked, so that a bug does not pass for damage unseen.
func WithoutPanic(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("read pages: %v (in %s)", r, findPanickedFunction())
		}
	}()
	return f()
}

// findPanickedFunction must be called by the deferred function that has recovered.
func findPanickedFunction() string {
	callers := make([]uintptr, 16)
	frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers)])
	for {
		if frame, more := frames.Next(); !more || !strings.HasPrefix(frame.Function, "runtime.") {
			return path.Base(frame.Function)
		}
	}
}

func checkFile(tx *bbolt.Tx, scope checkScope) error {
	f, err := os.Open(tx.DB().Path())
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read from
	return checkPages(tx, f, scope)
}

// ReadMeta sets the applied index and term, the revision, the members and the versions from the database.
func (db *Database) ReadMeta(tx *bbolt.Tx) error {
	if meta := tx.Bucket(MetaBucket); meta != nil {
		if raw := meta.Get(AppliedKey); len(raw) == 8 {
			db.Applied = binary.BigEndian.Uint64(raw)
		}
		if raw := meta.Get(AppliedTermKey); len(raw) == 8 {
			db.AppliedTerm = binary.BigEndian.Uint64(raw)
		}
		db.Storage = recordedVersion(meta.Get(storageVersionKey))
	}
	if keys := tx.Bucket(KeyBucket); keys != nil { // each key in this bucket starts with its revision
		if last, _ := keys.Cursor().Last(); len(last) >= 8 {
			db.Revision = int64(binary.BigEndian.Uint64(last)) //nolint:gosec // as etcd wrote it
		}
	}
	db.Members = readMembers(tx)
	if cluster := tx.Bucket(ClusterBucket); cluster != nil {
		db.Cluster = recordedVersion(cluster.Get(clusterVersionKey))
	}
	return nil
}

func recordedVersion(raw []byte) *etcd.Version {
	v, err := etcd.ParseVersion(string(raw))
	if err != nil {
		return nil
	}
	return &v
}

// receivedDatabases lists the raft indexes of the database snapshots that a leader has sent.
func receivedDatabases(l Layout) ([]uint64, error) {
	entries, err := os.ReadDir(l.SnapDir())
	if err != nil {
		return nil, fmt.Errorf("list databases: %w", err)
	}
	var indexes []uint64
	for _, e := range entries {
		var index uint64
		if !strings.HasSuffix(e.Name(), ".snap.db") {
			continue
		}
		if _, err := fmt.Sscanf(e.Name(), "%016x.snap.db", &index); err == nil {
			indexes = append(indexes, index)
		}
	}
	return indexes, nil
}
