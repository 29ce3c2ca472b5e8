package etcdline

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/version"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// firstTerm is the raft term of the entries with which a member's log begins.
const firstTerm = 1

// BinaryVersion is the etcd release that this program embeds.
func BinaryVersion() etcd.Version {
	v, err := etcd.ParseVersion(version.Version)
	if err != nil {
		return etcd.Version{} // a pre-release; no supported build embeds one
	}
	return v
}

// HardState is raft's, as every release line has it.
type HardState struct{ Term, Vote, Commit uint64 }

// StateOf is the hard state in raft's status.
func StateOf(s RaftStatus) HardState { return stateOf(s.HardState) }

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
	Next() (WALRecord, error) // io.EOF at the end; io.ErrUnexpectedEOF where the last record is torn
	LastCRC() uint32
	UpdateCRC(previous uint32)
}

// OpenWAL opens a log to write to, at its last snapshot that is committed, and reads
// it to its end.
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
	return w, stateOf(state), endOf(last, entries), nil
}

// SaveState writes a hard state to the end of a log.
func SaveState(w *WALFile, s HardState) error { return w.Save(raftState(s), nil) }

// SaveFirst completes the first save: the additions of members, all of them committed.
func SaveFirst(w *WALFile, additions [][]byte) error {
	var entries []raftEntry
	for i, data := range additions {
		entries = append(entries, memberChange(firstTerm, uint64(i+1), data))
	}
	return w.Save(raftState(HardState{Term: firstTerm, Commit: uint64(len(entries))}), entries)
}

// CountKeys counts the keys at a revision.
func CountKeys(ctx context.Context, e *embed.Etcd, revision int64) (int, error) {
	r, err := e.Server.KV().Range(ctx, []byte{0}, []byte{}, countAt(revision))
	if err != nil {
		return 0, err
	}
	return r.Count, nil
}

// V2Entries is how far a log holds entries of etcd's v2 API, and from where etcd replays it.
type V2Entries struct {
	Last, Snapshot uint64
	Problem        string // why the log cannot be read
}
