package restore

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"

	"go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// snapshotFacts is the metadata read from a snapshot file.
type snapshotFacts struct {
	size            int64
	database        volume.Database
	LastKeyRevision int64 // zero if the snapshot has no keys
	Revision        int64 // etcd's revision when it starts on the snapshot
	fences          []etcd.Fence
}

// Bucket and key names of etcd's database. They are the same in every release line.
var (
	scheduledCompactKey = []byte(records.MetaScheduledCompaction)
	finishedCompactKey  = []byte(records.MetaFinishedCompaction)
	downgradeKey        = []byte("downgrade")
	alarmBucket         = []byte("alarm")
	removedBucket       = []byte("members_removed")
)

// IsSnapshotSize reports whether a file of this size ends in a SHA-256. etcd uses the same test.
func IsSnapshotSize(size int64) bool { return size > sha256.Size && size%512 == sha256.Size }

// ReadSnapshot reads a snapshot's metadata. Like volume.ReadDatabase, it checks both meta pages, the file size, and
// the pages at both ends of each bucket.
func ReadSnapshot(path string) (snapshotFacts, error) {
	stat, err := os.Stat(path)
	if err != nil {
		return snapshotFacts{}, fmt.Errorf("size of the snapshot: %w", err)
	}
	facts := snapshotFacts{size: stat.Size(), database: volume.Database{Condition: volume.Readable}}
	err = volume.ViewChecked(path, stat.Size(), func(tx *bbolt.Tx) error {
		if tx.Bucket(volume.KeyBucket) == nil {
			return errors.New("it is no database of etcd: it has no keys")
		}
		if err := facts.database.ReadMeta(tx); err != nil {
			return err
		}
		facts.LastKeyRevision = facts.database.Revision
		facts.Revision = max(1, facts.LastKeyRevision)
		if meta := tx.Bucket(volume.MetaBucket); meta != nil {
			// A compaction may have removed the last key if it was a tombstone.
			facts.Revision = max(facts.Revision, decodeRevision(meta.Get(scheduledCompactKey)), decodeRevision(meta.Get(finishedCompactKey)))
		}
		if alarms := tx.Bucket(alarmBucket); alarms != nil {
			return alarms.ForEach(func(key, _ []byte) error {
				if fence := server.DecodeFence(key); fence != 0 {
					facts.fences = append(facts.fences, fence)
				}
				return nil
			})
		}
		return nil
	})
	return facts, err
}

// decodeRevision returns the main revision in the first eight bytes of raw, or 0 if raw is shorter.
func decodeRevision(raw []byte) int64 {
	if len(raw) < 8 {
		return 0
	}
	return int64(binary.BigEndian.Uint64(raw))
}

// describe returns the report of a staged snapshot.
func (f snapshotFacts) describe(sha256 string) memberapi.Snapshot {
	s := memberapi.Snapshot{SHA256: sha256, Size: f.size, State: memberapi.SnapshotStaged, Received: f.size, Revision: f.Revision, Fences: f.fences}
	if f.database.Storage != nil || f.database.Cluster != nil {
		s.Etcd = f.database.WrittenBy().Line()
	}
	return s
}

// readUsable reads a snapshot, and returns a refusal if the embedded etcd cannot start on it.
func readUsable(path string) (snapshotFacts, error) {
	facts, err := ReadSnapshot(path)
	if err != nil {
		return snapshotFacts{}, memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "The snapshot cannot be read: %v.", err)
	}
	if refusal := facts.checkVersion(); refusal != nil {
		return snapshotFacts{}, refusal
	}
	return facts, nil
}

// checkVersion returns a refusal if the embedded etcd cannot read the snapshot's version.
func (f snapshotFacts) checkVersion() *memberapi.Refusal {
	db, binary := f.database, etcdline.BinaryVersion()
	const format = "The snapshot was written by etcd %s, which etcd %s does not read. %s."
	switch {
	case db.IsTooNew(binary):
		return memberapi.Refuse(memberapi.ReasonNewerData, format, db.WrittenBy().Line(), binary, db.WrittenBy().DescribeReaders())
	case db.IsTooOld(binary):
		return memberapi.Refuse(memberapi.ReasonOlderData, format, db.Cluster.Line(), binary, db.Cluster.DescribeReaders())
	default:
		return nil
	}
}

// RemoveOldCluster deletes the old cluster's state from a restored database: alarms, because they name members that no
// longer exist, a downgrade in progress, and all members except the given ones. etcd's restore also deletes the
// members, but does so while iterating over them, and bbolt may then skip entries.
//
// A move keeps its own fence. A recovery from a survivor keeps every fence, because the other side of that move may accept writes.
func RemoveOldCluster(tx *bbolt.Tx, members map[string]bool, t timeline.Record) error {
	isObsolete := func(alarm []byte) bool {
		fence := server.DecodeFence(alarm)
		return fence == 0 || fence != t.Fence() && t.Recoveries == 0
	}
	return errors.Join(
		DeleteEntries(tx.Bucket(alarmBucket), isObsolete),
		DeleteEntries(tx.Bucket(volume.ClusterBucket), func(key []byte) bool { return bytes.Equal(key, downgradeKey) }),
		DeleteEntries(tx.Bucket(removedBucket), func([]byte) bool { return true }),
		DeleteEntries(tx.Bucket(volume.MembersBucket), func(key []byte) bool { return !members[string(key)] }))
}

// DeleteEntries deletes the entries of a bucket whose keys match. The bucket may be nil.
func DeleteEntries(bucket *bbolt.Bucket, matches func(key []byte) bool) error {
	if bucket == nil {
		return nil
	}
	var keys [][]byte
	if err := bucket.ForEach(func(key, _ []byte) error {
		if matches(key) {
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
