package volume

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/encoding/protowire"
)

// testPageBytes is small, so that few keys make a deep tree.
const testPageBytes = 1024

// writeRandomDatabase commits random puts and deletions, and checks all pages after each commit.
func writeRandomDatabase(t *testing.T, commits int) (l Layout, content []byte, keysRoot uint64) {
	t.Helper()
	l, random := Layout(t.TempDir()), rand.New(rand.NewPCG(1, 2))
	must(t, os.MkdirAll(l.SnapDir(), 0o700))
	db, err := bbolt.Open(l.Database(), 0o600, &bbolt.Options{PageSize: testPageBytes, NoSync: true, NoFreelistSync: true})
	must(t, err)
	for commit := range commits {
		must(t, db.Update(func(tx *bbolt.Tx) error {
			for name, span := range map[string]uint64{"key": 400, "lease": 40, "alarm": 1} {
				bucket, err := tx.CreateBucketIfNotExists([]byte(name))
				must(t, err)
				for i := range span {
					key, value := binary.BigEndian.AppendUint64(nil, i), make([]byte, 1<<random.IntN(12))
					if commit%7 == 5 || random.IntN(3) == 0 {
						must(t, bucket.Delete(key))
					} else if random.IntN(2) == 0 {
						must(t, bucket.Put(key, protowire.AppendBytes([]byte{0x2a}, value)))
					}
				}
			}
			return nil
		}))
		must(t, db.View(func(tx *bbolt.Tx) error {
			keysRoot = uint64(tx.Bucket(KeyBucket).Root())
			return checkFile(tx, allPages)
		}))
	}
	must(t, db.Close())
	content, err = os.ReadFile(l.Database())
	must(t, err)
	return l, content, keysRoot
}

func TestHealthyPagesPass(t *testing.T) {
	t.Parallel()
	writeRandomDatabase(t, 50)
}

// TestInvalidBranch verifies that even the check of each start ends on a tree on which bbolt would not.
func TestInvalidBranch(t *testing.T) {
	t.Parallel()
	l, original, root := writeRandomDatabase(t, 2)
	const firstChild, secondChild = pageHeaderBytes + 8, pageHeaderBytes + elementBytes + 8
	for want, edit := range map[string]func(page []byte){
		"used twice":      func(page []byte) { binary.NativeEndian.PutUint64(page[firstChild:], root) },
		"outside":         func(page []byte) { binary.NativeEndian.PutUint64(page[firstChild:], 1<<63) },
		"out of order":    func(page []byte) { copy(page[firstChild:], page[secondChild:][:8]) },
		"beyond the end":  func(page []byte) { binary.NativeEndian.PutUint32(page[12:], 1<<31) },
		"impossible size": func(page []byte) { binary.NativeEndian.PutUint32(page[pageHeaderBytes+4:], 1<<31) },
		"neither":         func(page []byte) { clear(page[10:]) },
		"as page 0":       func(page []byte) { clear(page) },
	} {
		content := slices.Clone(original)
		edit(content[root*testPageBytes:][:testPageBytes])
		must(t, os.WriteFile(l.Database(), content, 0o600))
		if db := ReadDatabase(l); db.Condition != Corrupt || !strings.Contains(db.Problem, want) {
			t.Errorf("want %q, got %+v", want, db)
		}
	}
}

// failingReader fails one read.
type failingReader struct {
	io.ReaderAt
	readsLeft int
}

func (r *failingReader) ReadAt(b []byte, offset int64) (int, error) {
	if r.readsLeft--; r.readsLeft == 0 {
		return 0, syscall.EIO
	}
	return r.ReaderAt.ReadAt(b, offset)
}

// TestFailedPageReadIsNoDamage fails each read of a check in turn. The file can be read again right afterwards.
func TestFailedPageReadIsNoDamage(t *testing.T) {
	t.Parallel()
	l, content, _ := writeRandomDatabase(t, 1)
	for n := 1; ; n++ {
		file, db := &failingReader{bytes.NewReader(content), n}, Database{Condition: Readable}
		err := ViewFile(l.Database(), func(tx *bbolt.Tx) error { return checkPages(tx, file, allPages) })
		if file.readsLeft > 0 {
			return
		}
		if db.setProblem(l, err); db.Condition != ReadFailed || !errors.Is(err, syscall.EIO) {
			t.Fatalf("read %d: %+v", n, db)
		}
	}
}

// TestFullCheckNeedsACause verifies that an ordinary start, or one after a single kill, does not read the whole database.
func TestFullCheckNeedsACause(t *testing.T) {
	t.Parallel()
	for d, want := range map[*Disk]bool{
		{}: false, {Crashes: 1}: false, {Crashes: 2}: true, {Crashes: 1, LastError: "panic"}: true, {Record: Record{SuspectedLoss: &SuspectedLoss{}}}: true,
	} {
		if d.needsFullCheck() != want {
			t.Errorf("want %t for %+v", want, d)
		}
	}
}
