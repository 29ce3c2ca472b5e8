package member

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/volume"
)

// verify writes the snapshot to a file and verifies it. It checks that the verification leaves no files and does not
// modify the snapshot.
func (s testSnapshot) verify(t *testing.T, want restore.ExpectedHash) (restore.VerifyResult, error) {
	t.Helper()
	file, tmp := s.writeFile(t), t.TempDir()
	must(t, os.MkdirAll(filepath.Join(tmp, "prove", "data"), 0o700)) // leftover of a killed run
	log := zap.NewNop()
	if os.Getenv("MEMBER_TEST_LOG") != "" {
		log = NewLogger(os.Stderr, zap.NewAtomicLevel())
	}
	result, err := restore.Verifier{Snapshot: file, SHA256: s.sha256, Dir: tmp, Expected: want}.Run(t.Context(), log)
	leftovers, readErr := os.ReadDir(tmp)
	must(t, readErr)
	if len(leftovers) != 0 {
		t.Errorf("left behind: %v", leftovers)
	}
	after, readErr := os.ReadFile(file)
	must(t, readErr)
	if string(after) != string(s.content) {
		t.Error("the snapshot was changed")
	}
	return result, err
}

func TestVerify(t *testing.T) {
	t.Parallel()
	source := newSourceCluster(t)
	expected := restore.ExpectedHash{Revision: source.revision, CompactRevision: source.hash.CompactRevision, Hash: source.hash.Hash}
	modified := func(change func(*restore.ExpectedHash)) restore.ExpectedHash {
		e := expected
		change(&e)
		return e
	}
	otherValue := source.withEdit(t, func(tx *bbolt.Tx) error {
		key, value := tx.Bucket(volume.KeyBucket).Cursor().Last()
		changed := append([]byte{}, value...)
		changed[len(changed)-8] ^= 1 // changes the value or its lease; the record still decodes
		return tx.Bucket(volume.KeyBucket).Put(key, changed)
	})
	keyLost := source.withEdit(t, func(tx *bbolt.Tx) error {
		c := tx.Bucket(volume.KeyBucket).Cursor()
		c.First()
		return c.Delete()
	})
	noKeyBucket := source.withEdit(t, func(tx *bbolt.Tx) error { return tx.DeleteBucket(volume.KeyBucket) })
	newer := source.withEdit(t, putEntry(volume.ClusterBucket, "clusterVersion", "3.8.0"))
	for name, c := range map[string]struct {
		s        testSnapshot
		want     restore.ExpectedHash
		verified bool
		compared restore.Check
		reason   memberapi.Reason
	}{
		"good": {source.testSnapshot, expected, true, restore.ComparedHashKV, ""},
		"an earlier revision": {source.testSnapshot, modified(func(e *restore.ExpectedHash) { e.Revision-- }),
			false, restore.ComparedRevision, memberapi.ReasonDifferent},
		"no expected hash": {source.testSnapshot, restore.ExpectedHash{}, true, restore.ComparedRevision, ""},
		"another hash": {source.testSnapshot, modified(func(e *restore.ExpectedHash) { e.Hash++ }),
			false, restore.ComparedRevision, memberapi.ReasonDifferent},
		"it ends too early": {source.testSnapshot, modified(func(e *restore.ExpectedHash) { e.Revision++ }),
			false, restore.ComparedSHA256, memberapi.ReasonDifferent},
		"compacted since": {source.testSnapshot, modified(func(e *restore.ExpectedHash) { e.CompactRevision-- }),
			true, restore.ComparedRevision, memberapi.ReasonNotComparable},
		"compacted beyond it": {source.testSnapshot, restore.ExpectedHash{Revision: 15, CompactRevision: 3, Hash: 1},
			true, restore.ComparedRevision, memberapi.ReasonNotComparable},
		"compaction forgotten": {source.testSnapshot, modified(func(e *restore.ExpectedHash) { e.CompactRevision++ }),
			false, restore.ComparedRevision, memberapi.ReasonDifferent},
		"another value":   {otherValue, expected, false, restore.ComparedRevision, memberapi.ReasonDifferent},
		"a key lost":      {keyLost, expected, false, restore.ComparedRevision, memberapi.ReasonDifferent},
		"another file":    {testSnapshot{otherValue.content, source.sha256}, expected, false, "", memberapi.ReasonCorruptSnapshot},
		"no keys at all":  {noKeyBucket, expected, false, restore.ComparedSHA256, memberapi.ReasonCorruptSnapshot},
		"a newer release": {newer, expected, false, restore.ComparedSHA256, memberapi.ReasonNewerData},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			result, err := c.s.verify(t, c.want)
			must(t, err)
			if result.Verified != c.verified || result.Compared != c.compared || result.Reason != c.reason || (result.Message == "") != (c.reason == "") {
				t.Errorf("got %+v", result)
			}
			if result.Verified && (result.TotalKeys != len(source.keys) || result.Revision != source.revision ||
				result.Size != int64(len(source.content)) || result.Seconds.Total <= 0) {
				t.Errorf("got %+v, want %d keys at %d", result, len(source.keys), source.revision)
			}
			if c.compared == restore.ComparedHashKV && (result.Hash != expected.Hash || result.CompactRevision != expected.CompactRevision) {
				t.Errorf("got %+v", result)
			}
		})
	}
}

// TestVerifyDamaged verifies that a flipped bit, a truncation and swapped chunks are all detected.
func TestVerifyDamaged(t *testing.T) {
	t.Parallel()
	source := newSourceCluster(t)
	for range 100 {
		damaged := append([]byte{}, source.content...)
		offset, kind := rand.IntN(len(damaged)-1), rand.IntN(3)
		switch kind {
		case 0:
			damaged[offset] ^= 1 << rand.IntN(8)
		case 1:
			damaged = damaged[:offset]
		case 2:
			damaged = append(append(append([]byte{}, damaged[offset:]...), damaged[:offset]...), 0)[:len(damaged)]
			if offset == 0 {
				continue // nothing was swapped
			}
		}
		result, err := testSnapshot{damaged, source.sha256}.verify(t, restore.ExpectedHash{})
		if err != nil || result.Verified || result.Reason != memberapi.ReasonCorruptSnapshot {
			t.Errorf("damage %d at %d: %+v, %v", kind, offset, result, err)
		}
	}
}

// TestVerifyCannotRun verifies that a problem with the file or the directory is an error, and not a result about the
// snapshot.
func TestVerifyCannotRun(t *testing.T) {
	t.Parallel()
	s := newSnapshot(t)
	file, dir := s.writeFile(t), t.TempDir()
	for name, p := range map[string]restore.Verifier{
		"no file":          {Snapshot: file + "x", SHA256: s.sha256, Dir: dir},
		"no directory":     {Snapshot: file, SHA256: s.sha256, Dir: filepath.Join(dir, "missing")},
		"file as a dir":    {Snapshot: file, SHA256: s.sha256, Dir: file},
		"read-only, /proc": {Snapshot: file, SHA256: s.sha256, Dir: "/proc/self"},
	} {
		if result, err := p.Run(t.Context(), zap.NewNop()); err == nil || strings.Contains(err.Error(), "panicked") {
			t.Errorf("%s: %+v, %v", name, result, err)
		}
	}
}
