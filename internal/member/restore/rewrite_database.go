package restore

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/protoadapt"

	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// leaseBucket holds the leases in every release line.
var leaseBucket = []byte("lease")

// rewriteMembership converts a backup's database in place into the database of a new member. etcd's own restore would
// copy and reread the entire file to change a few entries. Instead, etcd restores a stub, which is a copy of the
// database without keys and leases. The changes to the stub are then applied to the database in one transaction. The
// member uses the stub's WAL and raft snapshot.
//
// The function can be repeated after an interruption at any point, even after the transaction.
func rewriteMembership(l volume.Layout, db *bbolt.DB, config snapshot.RestoreConfig, authorization memberapi.Authorization, log *zap.Logger) error {
	members, err := volume.InitialMemberIDs(authorization)
	if err != nil {
		return err
	}
	stub := filepath.Join(l.Root(), "stub.db")
	if err := db.View(func(tx *bbolt.Tx) error { return writeStub(tx, stub) }); err != nil {
		return fmt.Errorf("make a stub of the database: %w", err)
	}
	var current volume.Database
	if err := db.View(current.ReadMeta); err != nil {
		return err
	}
	// etcd adds the bump to the revision of the last key, which a compaction can leave below the database's revision.
	if t := authorization.Timeline; t.RaisesRevision() {
		config.RevisionBump, config.MarkCompacted = uint64(t.FirstRevision-current.Revision), true
	}
	config.SnapshotPath, config.SkipHashCheck = stub, true // the stub has no checksum, and the backup's is already verified
	if err := snapshot.NewV3(log).Restore(config); err != nil {
		return fmt.Errorf("restore a stub of the database: %w", err)
	}
	if err := volume.ViewFile(stub, func(before *bbolt.Tx) error {
		return volume.ViewFile(l.Database(), func(after *bbolt.Tx) error {
			return db.Update(func(tx *bbolt.Tx) error {
				if isRewritten(tx, after, members) {
					return nil
				}
				return errors.Join(putChanged(tx, before, after), RemoveOldCluster(tx, members, authorization.Timeline), clearCheckpoints(tx, authorization.Timeline))
			})
		})
	}); err != nil {
		return fmt.Errorf("change the database as its stub was changed: %w", err)
	}
	return volume.RemoveDurable(stub)
}

// clearCheckpoints gives the leases of a move their whole TTL, because the source may renew them after the copy.
func clearCheckpoints(tx *bbolt.Tx, t timeline.Record) error {
	leases := tx.Bucket(leaseBucket)
	if leases == nil || t.Fence() == 0 {
		return nil
	}
	cursor := leases.Cursor()
	for key, value := cursor.First(); key != nil; key, value = cursor.Next() {
		lease := &leasepb.Lease{}
		if proto.Unmarshal(value, protoadapt.MessageV2Of(lease)) != nil || lease.RemainingTTL == 0 {
			continue
		}
		lease.RemainingTTL = 0
		encoded, err := proto.Marshal(protoadapt.MessageV2Of(lease))
		if err := errors.Join(err, leases.Put(key, encoded)); err != nil {
			return fmt.Errorf("clear the checkpoint of lease %x: %w", lease.ID, err)
		}
		cursor.Seek(key) // A change invalidates the cursor.
	}
	return nil
}

// isRewritten reports whether the transaction of rewriteMembership is already committed. The database then lists the
// restored stub's members, whose IDs are new, and has applied one entry for each.
func isRewritten(tx, stub *bbolt.Tx, members map[string]bool) bool {
	have, want := tx.Bucket(volume.MembersBucket), stub.Bucket(volume.MembersBucket)
	for id := range members {
		if have == nil || !bytes.Equal(have.Get([]byte(id)), want.Get([]byte(id))) {
			return false
		}
	}
	meta := tx.Bucket(volume.MetaBucket)
	return meta != nil && bytes.Equal(meta.Get(volume.AppliedKey), stub.Bucket(volume.MetaBucket).Get(volume.AppliedKey))
}

// writeStub copies a database without its leases and keys. It keeps only the last key, from which a restore continues
// the revisions.
func writeStub(from *bbolt.Tx, path string) (err error) {
	stub, err := bbolt.Open(path, 0o600, &bbolt.Options{Timeout: volume.LockTimeout, NoSync: true})
	if err != nil {
		return fmt.Errorf("create %s: %w", filepath.Base(path), err)
	}
	defer func() { err = errors.Join(err, stub.Close()) }()
	return stub.Update(func(tx *bbolt.Tx) error {
		return from.ForEach(func(name []byte, bucket *bbolt.Bucket) error {
			to, err := tx.CreateBucketIfNotExists(name)
			switch {
			case err != nil || bytes.Equal(name, leaseBucket):
				return err
			case bytes.Equal(name, volume.KeyBucket):
				if last, value := bucket.Cursor().Last(); last != nil {
					return to.Put(last, value)
				}
				return nil
			default:
				return bucket.ForEach(to.Put)
			}
		})
	})
}

// putChanged writes to dst every entry that was added or changed between before and after. It ignores deletions,
// because a restore deletes only members and RemoveOldCluster handles those.
func putChanged(dst, before, after *bbolt.Tx) error {
	return after.ForEach(func(name []byte, bucket *bbolt.Bucket) error {
		to, err := dst.CreateBucketIfNotExists(name)
		if err != nil {
			return fmt.Errorf("bucket %s: %w", name, err)
		}
		return putChangedInBucket(to, before.Bucket(name), bucket)
	})
}

func putChangedInBucket(dst, before, after *bbolt.Bucket) error {
	return after.ForEach(func(key, value []byte) error {
		if oldValue, ok := lookupKey(before, key); ok && bytes.Equal(oldValue, value) {
			return nil
		}
		return dst.Put(key, value)
	})
}

// lookupKey distinguishes an empty value from a missing key, which Bucket.Get does not guarantee.
func lookupKey(bucket *bbolt.Bucket, key []byte) ([]byte, bool) {
	if bucket == nil {
		return nil, false
	}
	found, value := bucket.Cursor().Seek(key)
	return value, found != nil && bytes.Equal(found, key)
}
