package etcdline

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/version"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// firstTerm is the raft term of a member's initial log entries.
const firstTerm = 1

// BinaryVersion returns the etcd release that this binary embeds.
func BinaryVersion() etcd.Version {
	v, err := etcd.ParseVersion(version.Version)
	if err != nil {
		return etcd.Version{} // a pre-release; no supported build embeds one
	}
	return v
}

// HardState is raft's hard state, independent of the release line.
type HardState struct{ Term, Vote, Commit uint64 }

// HardStateOf returns the hard state in raft's status.
func HardStateOf(s RaftStatus) HardState { return fromRaftHardState(s.HardState) }

// The kinds of records in a write-ahead log.
const (
	MetadataRecord int64 = iota + 1
	EntryRecord
	StateRecord
	CRCRecord
	SnapshotRecord
)

// WALRecord is one record of a write-ahead log.
type WALRecord struct {
	Kind int64
	Data []byte
	CRC  uint32
}

// WALDecoder reads the records of a write-ahead log one after the other.
type WALDecoder interface {
	Next() (WALRecord, error) // io.EOF at the end; io.ErrUnexpectedEOF if the last record is torn
	LastCRC() uint32
	UpdateCRC(previous uint32)
}

// OpenWAL opens a WAL for writing at its last committed snapshot and reads it to the end. It also returns the hard
// state and the position of the last entry.
func OpenWAL(log *zap.Logger, dir string) (*WALFile, HardState, memberapi.LogPosition, error) {
	snapshots, err := walSnapshots(log, dir)
	if err == nil && len(snapshots) == 0 {
		err = errors.New("there is none")
	}
	if err != nil {
		return nil, HardState{}, memberapi.LogPosition{}, fmt.Errorf("look for the last snapshot mark: %w", err)
	}
	last := snapshots[len(snapshots)-1]
	w, err := walOpen(log, dir, last)
	if err != nil {
		return nil, HardState{}, memberapi.LogPosition{}, fmt.Errorf("open at the last snapshot mark: %w", err)
	}
	_, state, entries, err := w.ReadAll()
	if err != nil {
		return nil, HardState{}, memberapi.LogPosition{}, errors.Join(fmt.Errorf("read from the last snapshot mark: %w", err), w.Close())
	}
	return w, fromRaftHardState(state), lastPosition(last, entries), nil
}

// SaveState writes a hard state to the end of a log.
func SaveState(w *WALFile, s HardState) error { return w.Save(toRaftHardState(s), nil) }

// SaveInitialEntries performs the first save of a WAL: it writes the ConfChanges that add the members, as committed
// entries.
func SaveInitialEntries(w *WALFile, confChanges [][]byte) error {
	var entries []raftEntry
	for i, data := range confChanges {
		entries = append(entries, newConfChangeEntry(firstTerm, uint64(i+1), data))
	}
	return w.Save(toRaftHardState(HardState{Term: firstTerm, Commit: uint64(len(entries))}), entries)
}

// Quota returns the size limit of the database in bytes.
func Quota(s *etcdserver.EtcdServer) int64 { return cmp.Or(s.Cfg.QuotaBackendBytes, DefaultQuota) }

// CountKeys counts the keys at a revision.
func CountKeys(ctx context.Context, e *embed.Etcd, revision int64) (int, error) {
	r, err := e.Server.KV().Range(ctx, []byte{0}, []byte{}, countOptions(revision))
	if err != nil {
		return 0, err
	}
	return r.Count, nil
}

// ValueSize returns the size in bytes of a key's current value, or 0 if the key does not exist.
func ValueSize(ctx context.Context, s *etcdserver.EtcdServer, key []byte) int64 {
	if found := ReadKey(ctx, s, key, 0); found != nil {
		return int64(len(found.Value))
	}
	return 0
}

// FindLease returns the lease that a key had at a revision, or 0 if it had none or the revision is compacted.
func FindLease(ctx context.Context, s *etcdserver.EtcdServer, key []byte, revision int64) int64 {
	if found := ReadKey(ctx, s, key, revision); found != nil {
		return found.Lease
	}
	return 0
}
