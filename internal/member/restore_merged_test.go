package member

import (
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestRestoreMergedSnapshot verifies that a member forks from a merge that ends with a put, with a tombstone, and without any key.
// Its volume first receives another snapshot, as when a Job is retried while the archive grows.
func TestRestoreMergedSnapshot(t *testing.T) {
	t.Parallel()
	source := newSingleMember(t)
	after := putKey(t, source.etcd(), "a", "in the base")
	base := takeSnapshot(t, source)
	wantKeys := map[int64]int64{putKey(t, source.etcd(), "b", "in the archive"): 2}
	for i, key := range []string{"b", "a"} {
		deleted, err := source.etcd().Delete(t.Context(), key)
		must(t, err)
		wantKeys[deleted.Header.Revision] = int64(1 - i)
	}
	for target, want := range wantKeys {
		merged := mergeSnapshots(t, base, takeSnapshot(t, source), after, target)
		pods, options := newCluster(t, 1), merged.restoreOptions()
		options.MinRevision = 1
		must(t, pods[0].stage(base))
		restoreInto(t, pods, pods, merged, options)
		got, err := pods[0].etcd().Get(t.Context(), "", clientv3.WithPrefix())
		must(t, err)
		if fork := pods[0].authorization().Timeline; got.Count != want || fork.ForkRevision != target || fork.FirstRevision != got.Header.Revision {
			t.Errorf("revision %d: got %v on %+v, want %d keys", target, got, fork, want)
		}
		requireOldRevisionRejected(t, pods[0], target)
	}
}

// mergeSnapshots merges the records of a later snapshot into a base that ends at the revision after.
func mergeSnapshots(t *testing.T, base, later testSnapshot, after, target int64) testSnapshot {
	t.Helper()
	batch := records.Batch{After: after, Last: target, Mark: records.Mark{Revision: target, UnixMilli: 1}}
	must(t, volume.ViewFile(later.writeFile(t), func(tx *bbolt.Tx) error {
		return tx.Bucket(volume.KeyBucket).ForEach(func(key, value []byte) error {
			if revision := (records.Record{Key: key}).Revision(); after < revision && revision <= target {
				batch.Records.Add(key, value)
			}
			return nil
		})
	}))
	spool, err := archive.NewSpool(t.TempDir())
	must(t, err)
	defer spool.Close()
	must(t, spool.Add(archive.Segment{Name: backupformat.SegmentName{After: after, Last: target}, Content: batch.AppendTo(nil)}))
	path := filepath.Join(t.TempDir(), "merged.db")
	_, err = archive.Merge(t.Context(), base.writeFile(t), spool, path, archive.Target{Revision: target})
	must(t, err)
	content, err := os.ReadFile(path)
	must(t, err)
	return snapshotFromBytes(content)
}
