package snapshot

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/lib/records"
)

// The layout of etcd's database, which is the same in all releases of etcd 3.
const (
	bucketKeys, bucketMeta, bucketLeases, bucketMembers = "key", "meta", "lease", "members"
	// revisionLength is the length of a key in bucketKeys: the revision, '_', and the position in the transaction.
	// The key of a deletion has one more byte.
	revisionLength = 8 + 1 + 8
)

// index finds keys by name, because the database is ordered by revision. It holds no values.
type index struct {
	// records are sorted by key, then by revision.
	records   []record
	compacted int64
	leases    map[int64]*lease
}

// record is one write or deletion of a key.
type record struct {
	key     string
	lease   int64
	id      [revisionLength]byte
	deleted bool
}

func (r *record) revision() int64 { return int64(binary.BigEndian.Uint64(r.id[:])) }

type lease struct {
	grantedTTL int64
	keys       []string
}

func (f *File) buildIndex(ctx context.Context, tx *bolt.Tx) error {
	keys, meta := tx.Bucket([]byte(bucketKeys)), tx.Bucket([]byte(bucketMeta))
	if keys == nil || meta == nil {
		return errors.New("it is a bbolt database of another program, not an etcd snapshot")
	}
	for _, name := range []string{records.MetaFinishedCompaction, records.MetaScheduledCompaction} { // A running compaction has deleted records too.
		if value := meta.Get([]byte(name)); value != nil {
			f.compacted = max(f.compacted, int64(binary.BigEndian.Uint64(value)))
		}
	}
	f.Revision = max(1, f.compacted)
	var kv mvccpb.KeyValue
	var previous []byte
	err := keys.ForEach(func(id, value []byte) error {
		if len(id) < revisionLength || bytes.Compare(id, previous) <= 0 || proto.Unmarshal(value, &kv) != nil {
			return newDamageError(fmt.Sprintf("record %d is invalid", len(f.records)+1))
		}
		r := record{key: string(kv.Key), lease: kv.Lease, id: [revisionLength]byte(id), deleted: len(id) > revisionLength}
		if f.Revision, previous = max(f.Revision, r.revision()), id; r.key != "" { // A restore raises the revision with an empty record.
			f.records = append(f.records, r)
		}
		return ctx.Err()
	})
	if err == nil {
		err = f.readLeases(tx)
	}
	if err != nil {
		return err
	}
	f.MemberIDs = readMemberIDs(tx)
	slices.SortFunc(f.records, func(a, b record) int { return cmp.Or(strings.Compare(a.key, b.key), bytes.Compare(a.id[:], b.id[:])) })
	for r := range f.findRange("", unbounded, f.Revision) {
		if f.Keys++; f.leases[r.lease] != nil {
			f.leases[r.lease].keys = append(f.leases[r.lease].keys, r.key)
		}
	}
	return nil
}

func readMemberIDs(tx *bolt.Tx) (ids []uint64) {
	bucket := tx.Bucket([]byte(bucketMembers))
	if bucket == nil {
		return nil
	}

	_ = bucket.ForEach(func(key, _ []byte) error {
		if id, err := strconv.ParseUint(string(key), 16, 64); err == nil {
			ids = append(ids, id)
		}
		return nil
	})
	return ids
}

func (x *index) readLeases(tx *bolt.Tx) error {
	x.leases = map[int64]*lease{}
	bucket := tx.Bucket([]byte(bucketLeases))
	if bucket == nil {
		return nil
	}
	return bucket.ForEach(func(_, value []byte) error {
		var stored leasepb.Lease
		if err := proto.Unmarshal(value, &stored); err != nil {
			return newDamageError(err)
		}
		x.leases[stored.ID] = &lease{grantedTTL: stored.TTL}
		return nil
	})
}

// unbounded is etcd's range end for a range without an upper bound.
const unbounded = "\x00"

// findRange yields the last write of each key in [from, end) that exists at the revision.
func (x *index) findRange(from, end string, revision int64) iter.Seq[*record] {
	return func(yield func(*record) bool) {
		i, _ := slices.BinarySearchFunc(x.records, from, func(r record, key string) int { return strings.Compare(r.key, key) })
		for ; i < len(x.records) && (end == unbounded || x.records[i].key < end); i++ {
			r := &x.records[i]
			replaced := i+1 < len(x.records) && x.records[i+1].key == r.key && x.records[i+1].revision() <= revision
			if r.revision() <= revision && !replaced && !r.deleted && !yield(r) {
				return
			}
		}
	}
}

// view runs read in the transaction. All reads of the database go through it.
func (f *File) view(read func(*bolt.Tx) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return catchDamage(func() error { return read(f.tx) })
}

// catchDamage converts a panic or a memory fault to an error. bbolt maps the file, and trusts its content.
func catchDamage(read func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if recover() != nil {
			err = newDamageError("a page of its database cannot be read")
		}
	}()
	return read()
}

func newDamageError(cause any) error {
	return fmt.Errorf("snapshot is damaged: %v. %s", cause, damageAdvice)
}
