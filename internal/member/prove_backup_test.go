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

// prove writes a snapshot to a file and proves it. Whatever comes out, nothing is
// left of it.
func (s snapshotOf) prove(t *testing.T, want restore.Expected) (restore.Proof, error) {
	t.Helper()
	file, tmp := s.file(t), t.TempDir()
	must(t, os.MkdirAll(filepath.Join(tmp, "prove", "data"), 0o700)) // of one that was killed
	log := zap.NewNop()
	if os.Getenv("MEMBER_TEST_LOG") != "" {
		log = NewLogger(os.Stderr, zap.NewAtomicLevel())
	}
	proof, err := restore.Prove{Snapshot: file, SHA256: s.sha256, Dir: tmp, Expected: want}.Run(t.Context(), log)
	left, readErr := os.ReadDir(tmp)
	must(t, readErr)
	if len(left) != 0 {
		t.Errorf("left behind: %v", left)
	}
	after, readErr := os.ReadFile(file)
	must(t, readErr)
	if string(after) != string(s.content) {
		t.Error("the snapshot was changed")
	}
	return proof, err
}

func TestProve(t *testing.T) {
	t.Parallel()
	l := live(t)
	good := restore.Expected{Revision: l.revision, CompactRevision: l.hash.CompactRevision, Hash: l.hash.Hash}
	with := func(change func(*restore.Expected)) restore.Expected {
		e := good
		change(&e)
		return e
	}
	otherValue := l.edited(t, func(tx *bbolt.Tx) error {
		key, value := tx.Bucket(volume.KeyBucket).Cursor().Last()
		changed := append([]byte{}, value...)
		changed[len(changed)-8] ^= 1 // within the value or its lease: a message all the same
		return tx.Bucket(volume.KeyBucket).Put(key, changed)
	})
	keyLost := l.edited(t, func(tx *bbolt.Tx) error {
		c := tx.Bucket(volume.KeyBucket).Cursor()
		c.First()
		return c.Delete()
	})
	noMeta := l.edited(t, func(tx *bbolt.Tx) error { return tx.DeleteBucket(volume.KeyBucket) })
	newer := l.edited(t, putting(volume.ClusterBucket, "clusterVersion", "3.8.0"))
	for name, c := range map[string]struct {
		s        snapshotOf
		want     restore.Expected
		verified bool
		compared restore.Compared
		reason   memberapi.Reason
	}{
		"good":                 {l.snapshotOf, good, true, restore.ComparedHashKV, ""},
		"an earlier revision":  {l.snapshotOf, with(func(e *restore.Expected) { e.Revision-- }), false, restore.ComparedRevision, restore.ReasonDifferent},
		"nobody asked":         {l.snapshotOf, restore.Expected{}, true, restore.ComparedRevision, ""},
		"another hash":         {l.snapshotOf, with(func(e *restore.Expected) { e.Hash++ }), false, restore.ComparedRevision, restore.ReasonDifferent},
		"it ends too early":    {l.snapshotOf, with(func(e *restore.Expected) { e.Revision++ }), false, restore.ComparedSHA256, restore.ReasonDifferent},
		"compacted since":      {l.snapshotOf, with(func(e *restore.Expected) { e.CompactRevision-- }), true, restore.ComparedRevision, restore.ReasonNotComparable},
		"compacted beyond it":  {l.snapshotOf, restore.Expected{Revision: 15, CompactRevision: 3, Hash: 1}, true, restore.ComparedRevision, restore.ReasonNotComparable},
		"compaction forgotten": {l.snapshotOf, with(func(e *restore.Expected) { e.CompactRevision++ }), false, restore.ComparedRevision, restore.ReasonDifferent},
		"another value":        {otherValue, good, false, restore.ComparedRevision, restore.ReasonDifferent},
		"a key lost":           {keyLost, good, false, restore.ComparedRevision, restore.ReasonDifferent},
		"another file":         {snapshotOf{otherValue.content, l.sha256}, good, false, "", memberapi.ReasonCorruptSnapshot},
		"no keys at all":       {noMeta, good, false, restore.ComparedSHA256, memberapi.ReasonCorruptSnapshot},
		"a newer release":      {newer, good, false, restore.ComparedSHA256, memberapi.ReasonNewerData},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			proof, err := c.s.prove(t, c.want)
			must(t, err)
			if proof.Proven != c.verified || proof.Compared != c.compared || proof.Reason != c.reason || (proof.Message == "") != (c.reason == "") {
				t.Errorf("got %+v", proof)
			}
			if proof.Proven && (proof.TotalKeys != len(l.keys) || proof.Revision != l.revision || proof.Size != int64(len(l.content)) || proof.Seconds.Total <= 0) {
				t.Errorf("got %+v, want %d keys at %d", proof, len(l.keys), l.revision)
			}
			if c.compared == restore.ComparedHashKV && (proof.Hash != good.Hash || proof.CompactRevision != good.CompactRevision) {
				t.Errorf("got %+v", proof)
			}
		})
	}
}

// A bit that is flipped, a cut or a chunk that is swapped: whatever happens to the
// file is found.
func TestProveDamaged(t *testing.T) {
	t.Parallel()
	l := live(t)
	for range 100 {
		damaged := append([]byte{}, l.content...)
		at, kind := rand.IntN(len(damaged)-1), rand.IntN(3)
		switch kind {
		case 0:
			damaged[at] ^= 1 << rand.IntN(8)
		case 1:
			damaged = damaged[:at]
		case 2:
			damaged = append(append(append([]byte{}, damaged[at:]...), damaged[:at]...), 0)[:len(damaged)]
			if at == 0 {
				continue // nothing was swapped
			}
		}
		proof, err := snapshotOf{damaged, l.sha256}.prove(t, restore.Expected{})
		if err != nil || proof.Proven || proof.Reason != memberapi.ReasonCorruptSnapshot {
			t.Errorf("damage %d at %d: %+v, %v", kind, at, proof, err)
		}
	}
}

// What says nothing of the snapshot is an error.
func TestProveNotTried(t *testing.T) {
	t.Parallel()
	s := source(t)
	file, dir := s.file(t), t.TempDir()
	for name, p := range map[string]restore.Prove{
		"no file":          {Snapshot: file + "x", SHA256: s.sha256, Dir: dir},
		"no directory":     {Snapshot: file, SHA256: s.sha256, Dir: filepath.Join(dir, "missing")},
		"file as a dir":    {Snapshot: file, SHA256: s.sha256, Dir: file},
		"read-only, /proc": {Snapshot: file, SHA256: s.sha256, Dir: "/proc/self"},
	} {
		if proof, err := p.Run(t.Context(), zap.NewNop()); err == nil || strings.Contains(err.Error(), "panicked") {
			t.Errorf("%s: %+v, %v", name, proof, err)
		}
	}
}
