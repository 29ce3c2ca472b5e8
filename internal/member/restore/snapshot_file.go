package restore

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// snapshotFacts is what a snapshot file says of itself.
type snapshotFacts struct {
	size     int64
	database volume.Database
	Last     int64 // the revision of its last key; zero when it has none
	Revision int64 // that etcd has when it starts on it
}

// The names under which every release line keeps what is read here.
var (
	scheduledKey  = []byte("scheduledCompactRev")
	finishedKey   = []byte("finishedCompactRev")
	downgradeKey  = []byte("downgrade")
	alarmBucket   = []byte("alarm")
	removedBucket = []byte("members_removed")
)

// IsSnapshotSize tells a file that ends in a SHA-256 by its size, as etcd does.
func IsSnapshotSize(size int64) bool { return size > sha256.Size && size%512 == sha256.Size }

// ReadSnapshot looks at a snapshot as at a database that etcd shall start on: at
// both meta pages, the size, and the edges of each bucket.
func ReadSnapshot(path string) (snapshotFacts, error) {
	stat, err := os.Stat(path)
	if err != nil {
		return snapshotFacts{}, fmt.Errorf("size of the snapshot: %w", err)
	}
	facts := snapshotFacts{size: stat.Size(), database: volume.Database{Condition: volume.Readable}}
	err = volume.ViewBolt(path, stat.Size(), func(tx *bbolt.Tx) error {
		if tx.Bucket(volume.KeyBucket) == nil {
			return errors.New("it is no database of etcd: it has no keys")
		}
		if err := facts.database.ReadMeta(tx); err != nil {
			return err
		}
		facts.Last = facts.database.Revision
		facts.Revision = max(1, facts.Last)
		if meta := tx.Bucket(volume.MetaBucket); meta != nil {
			// A compaction may have taken the last key away, if that was a deletion.
			facts.Revision = max(facts.Revision, revisionIn(meta.Get(scheduledKey)), revisionIn(meta.Get(finishedKey)))
		}
		return nil
	})
	return facts, err
}

// revisionIn is the revision that a key of etcd's begins with.
func revisionIn(raw []byte) int64 {
	if len(raw) < 8 {
		return 0
	}
	return int64(binary.BigEndian.Uint64(raw))
}

// describe is what is reported of a staged snapshot.
func (f snapshotFacts) describe(sha256 string) memberapi.Snapshot {
	s := memberapi.Snapshot{SHA256: sha256, Size: f.size, State: memberapi.SnapshotStaged, Received: f.size, Revision: f.Revision}
	if f.database.Storage != nil || f.database.Cluster != nil {
		s.Etcd = f.database.WrittenBy()
	}
	return s
}

// readUsable reads a snapshot, and refuses one with which this release cannot begin.
func readUsable(path string) (snapshotFacts, error) {
	facts, err := ReadSnapshot(path)
	if err != nil {
		return snapshotFacts{}, memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot cannot be read: %v.", err)
	}
	if refused := facts.refuse(); refused != nil {
		return snapshotFacts{}, refused
	}
	return facts, nil
}

// refuse returns why this release cannot begin with the snapshot; nil when it can.
func (f snapshotFacts) refuse() *memberapi.Refusal {
	db, binary := f.database, etcdline.BinaryVersion()
	switch {
	case db.TooNew(binary):
		return memberapi.Refuse(memberapi.ReasonNewerData, "The snapshot was written by etcd %s and this pod runs %s. Set spec.version to that release line or newer.",
			db.WrittenBy(), binary)
	case db.TooOld(binary):
		return memberapi.Refuse(memberapi.ReasonOlderData, "The snapshot was written by etcd %s, which etcd %s does not read. Restore it with a release of %s, and upgrade then.",
			db.Cluster.Line(), binary, volume.LineBefore(binary))
	default:
		return nil
	}
}

// RemoveOldCluster removes from a restored database what is of the old cluster: alarms, for
// they name members that no longer exist, a downgrade that was under way there, and
// any member but those to come. etcd's restore empties the list of members while it
// walks it, of which bbolt does not promise that it misses none.
func RemoveOldCluster(tx *bbolt.Tx, members map[string]bool) error {
	return errors.Join(
		Drop(tx.Bucket(alarmBucket), func([]byte) bool { return true }),
		Drop(tx.Bucket(volume.ClusterBucket), func(key []byte) bool { return bytes.Equal(key, downgradeKey) }),
		Drop(tx.Bucket(removedBucket), func([]byte) bool { return true }),
		Drop(tx.Bucket(volume.MembersBucket), func(key []byte) bool { return !members[string(key)] }))
}

// Drop deletes the entries of a bucket that are unwanted.
func Drop(bucket *bbolt.Bucket, unwanted func(key []byte) bool) error {
	if bucket == nil {
		return nil
	}
	var keys [][]byte
	if err := bucket.ForEach(func(key, _ []byte) error {
		if unwanted(key) {
			keys = append(keys, bytes.Clone(key))
		}
		return nil
	}); err != nil {
		return err
	}
	for _, key := range keys {
		if err := bucket.Delete(key); err != nil {
			return err
		}
	}
	return nil
}
