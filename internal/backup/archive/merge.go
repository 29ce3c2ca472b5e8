package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
)

// Names in etcd's database, from server/storage/schema.
const (
	bucketKey, bucketLease, bucketMeta = "key", "lease", "meta"

	rowAuthRevision = "authRevision"
)

// ErrBaseCompacted means that the base has later writes than the target, and no longer has the history of the target.
var ErrBaseCompacted = errors.New("etcd compacted that revision while the backup was made")

// ErrOtherHistory means that the base has other records than a segment for the same revision.
var ErrOtherHistory = errors.New("the backup")

// Target selects the state that Merge writes.
type Target struct {
	Revision int64
	// AtLeastBase raises Revision to the last one of the base, which may be above the one in its manifest.
	AtLeastBase bool
	// Time, unless it is zero, excludes later changes of users and roles, which have no revision.
	Time time.Time
	// KeepHistory is the number of earlier revisions that stay readable, as far as the base has them.
	KeepHistory int64
	// KeysOnly means that only Merged.KeysSHA256 is used, so segments without revisions may be missing.
	KeysOnly bool
	// FirstRevision, unless it is 0, makes the result the first state of a fork: it has the keys of Revision, and continues after
	// FirstRevision, without a history.
	FirstRevision int64
	// AfterFork means that the base is such a result. Its users and roles may be later than those that the fork began with.
	AfterFork bool
}

// Merged describes the snapshot that Merge has written.
type Merged struct {
	Revision int64
	Plain    backupformat.Content
	// KeysSHA256 covers the records of all puts, and is valid only with KeysOnly. Without KeepHistory, it is the same for every base.
	KeysSHA256 string
}

// merger holds the state of one merge.
type merger struct {
	base   *bolt.Tx
	spool  *Spool
	target Target
	// baseCompacted and baseRevision bound the history that is complete in the base.
	baseCompacted, baseRevision int64
	// compact is the compaction revision of the result.
	compact int64
	// kept lists the positions, among all records, of those up to compact that the result has.
	kept []uint64
	// leases has the leases of the keys at the target, and their rows as far as segments have them.
	leases map[uint64][]byte
	// auth is the batch whose users and roles replace those of the base, if it has any.
	auth records.Batch
}

// Merge writes the snapshot of the target to outPath, as etcdctl snapshot save would. The same inputs give the same bytes.
// It needs about 100 bytes of memory for each key. The error is a *SegmentError if a segment does not continue the base,
// and has the reason NotArchived if the inputs lack the target.
func Merge(ctx context.Context, basePath string, spool *Spool, outPath string, target Target) (merged Merged, err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if cause := recover(); cause != nil { // bbolt panics on a damaged page.
			err = backupformat.Damaged.Errorf("the backup's database is damaged: %v", cause)
		}
	}()
	base, err := bolt.Open(basePath, 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return Merged{}, backupformat.Damaged.Errorf("the backup's database cannot be opened: %w", err)
	}
	defer base.Close()
	err = base.View(func(tx *bolt.Tx) (err error) {
		m := &merger{base: tx, spool: spool, target: target, leases: map[uint64][]byte{}}
		if err = m.readBounds(); err != nil {
			return err
		}
		if err = m.selectRecords(ctx); err == nil {
			merged, err = m.writeSnapshot(ctx, outPath)
		}
		return err
	})
	return merged, err
}

func (m *merger) readBounds() error {
	keys := m.base.Bucket([]byte(bucketKey))
	if keys == nil {
		return backupformat.Damaged.Errorf("the backup is no database of etcd")
	}
	lastKey, _ := keys.Cursor().Last()
	m.baseCompacted = records.Record{Key: m.baseRow(bucketMeta, []byte(records.MetaScheduledCompaction))}.Revision()
	m.baseRevision = max(1, records.Record{Key: lastKey}.Revision(), m.baseCompacted)
	if m.target.AtLeastBase {
		m.target.Revision = max(m.target.Revision, m.baseRevision)
	}
	if m.compact = max(m.baseCompacted, m.target.Revision-m.target.KeepHistory); m.compact > m.target.Revision {
		return backupformat.NotArchived.Errorf("revision %d cannot be restored from this backup: %w", m.target.Revision, ErrBaseCompacted)
	}
	return nil
}

// baseRow returns a value of the base, or nil.
func (m *merger) baseRow(bucket string, key []byte) []byte {
	if b := m.base.Bucket([]byte(bucket)); b != nil {
		return b.Get(key)
	}
	return nil
}

// errWrongVersion means that a record does not continue the history of its key.
var errWrongVersion = errors.New("wrong version")

// visitRecords visits each record up to the target once, in order. It also passes each batch up to the target to visitBatch.
func (m *merger) visitRecords(ctx context.Context, visit func(records.Record) error, visitBatch func(records.Batch)) error {
	err := m.base.Bucket([]byte(bucketKey)).ForEach(func(key, value []byte) error {
		if r := (records.Record{Key: key, Value: value}); ctx.Err() == nil && r.Revision() <= m.target.Revision {
			return visit(r)
		}
		return ctx.Err()
	})
	if err != nil {
		return err
	}
	reached := m.baseRevision
	err = m.spool.visitBatches(func(name backupformat.SegmentName, batch records.Batch) error {
		if batch.After > min(reached, m.target.Revision) {
			return nil
		}
		for r := range batch.All() {
			if m.contradictsBase(r) {
				return &SegmentError{name, newConflictError(ErrOtherHistory, r.Revision()-1)}
			}
			if r.Revision() <= reached || r.Revision() > m.target.Revision {
				continue
			}
			if err := visit(r); errors.Is(err, errWrongVersion) {
				return &SegmentError{name, newConflictError(errors.New("the earlier changes"), r.Revision()-1)}
			} else if err != nil {
				return err
			}
		}
		reached = max(reached, batch.Last)
		visitBatch(batch)
		return ctx.Err()
	})
	if err == nil && reached < m.target.Revision {
		return backupformat.NotArchived.Errorf("the backup and its archive reach only revision %d, and not %d", reached, m.target.Revision)
	}
	return err
}

func (m *merger) contradictsBase(r records.Record) bool {
	return m.baseCompacted < r.Revision() && r.Revision() <= m.baseRevision && !bytes.Equal(r.Value, m.baseRow(bucketKey, r.Key))
}

// selectRecords is the first pass. It finds each key's last record up to the compaction, and checks that no version is missing.
func (m *merger) selectRecords(ctx context.Context) error {
	type keyState struct{ keptPosition, version, lease uint64 }
	keys, position := map[[16]byte]keyState{}, uint64(0)
	err := m.visitRecords(ctx, func(r records.Record) error {
		position++
		sum := sha256.Sum256(r.UserKey())
		hash := [16]byte(sum[:])
		state, version := keys[hash], r.Version()
		if r.Revision() > m.baseRevision && (r.IsTombstone() && state.version == 0 || !r.IsTombstone() && version != state.version+1) {
			return errWrongVersion
		}
		if state.version, state.lease = version, r.Lease(); r.Revision() <= m.compact {
			state.keptPosition = position
		}
		if keys[hash] = state; r.IsTombstone() && r.Revision() < m.compact { // etcd keeps the tombstones of the compaction's own revision.
			delete(keys, hash)
		}
		return nil
	}, m.selectAuth)
	for _, state := range keys {
		if state.keptPosition != 0 {
			m.kept = append(m.kept, state.keptPosition)
		}
		if state.lease != 0 {
			m.leases[state.lease] = nil
		}
	}
	slices.Sort(m.kept)
	return err
}

// writeSnapshot is the second pass.
func (m *merger) writeSnapshot(ctx context.Context, path string) (Merged, error) {
	out, err := newSnapshotWriter(path)
	if err != nil {
		return Merged{}, err
	}
	defer out.close()
	keysHash, position := sha256.New(), uint64(0)
	err = m.visitRecords(ctx, func(r records.Record) error {
		if position++; len(m.kept) > 0 && m.kept[0] == position {
			m.kept = m.kept[1:]
		} else if r.Revision() <= m.compact {
			return nil
		}
		if m.target.KeysOnly && !r.IsTombstone() && len(r.UserKey()) > 0 {
			keysHash.Write(r.Key)
			keysHash.Write(r.Value)
		}
		return out.put(bucketKey, r.Key, r.Value)
	}, m.collectLeases)
	if err == nil {
		err = out.flush(bucketKey)
	}
	if err == nil {
		err = m.writeOtherBuckets(out)
	}
	if err != nil {
		return Merged{}, err
	}
	plain, err := out.finish()
	return Merged{Revision: m.target.Revision, Plain: plain, KeysSHA256: fmt.Sprintf("%x", keysHash.Sum(nil))}, err
}
