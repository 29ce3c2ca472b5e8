//go:build !etcd35 && !etcd36

package etcdline

import (
	"context"
	"flag"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// etcd 3.7, the line of the root's go.mod. Its messages are those of Google's
// protobuf: pointers, whose fields are pointers too.

type raftEntry = *raftpb.Entry

func countAt(revision int64) mvcc.RangeOptions {
	return mvcc.RangeOptions{Rev: revision, CountOnly: true}
}

// EncodeMetadata is what a write-ahead log begins with.
func EncodeMetadata(cluster, member uint64) ([]byte, error) {
	return proto.Marshal(&etcdserverpb.Metadata{NodeID: proto.Uint64(member), ClusterID: proto.Uint64(cluster)})
}

// EncodeAddition is the entry's content that adds a member.
func EncodeAddition(member uint64, context []byte) ([]byte, error) {
	return proto.Marshal(&raftpb.ConfChange{
		Type: raftpb.ConfChangeAddNode.Enum(), NodeId: proto.Uint64(member), Context: context,
	})
}

func memberChange(term, index uint64, data []byte) raftEntry {
	return &raftpb.Entry{Type: raftpb.EntryConfChange.Enum(), Term: proto.Uint64(term), Index: proto.Uint64(index), Data: data}
}

func raftState(s HardState) *raftpb.HardState {
	return &raftpb.HardState{Term: proto.Uint64(s.Term), Vote: proto.Uint64(s.Vote), Commit: proto.Uint64(s.Commit)}
}

func stateOf(s *raftpb.HardState) HardState {
	return HardState{s.GetTerm(), s.GetVote(), s.GetCommit()}
}

// endOf is the position of the last entry, or of the snapshot where none follows.
func endOf(last *walpb.Snapshot, entries []raftEntry) memberapi.LogPosition {
	if n := len(entries); n > 0 {
		return memberapi.LogPosition{Term: entries[n-1].GetTerm(), Index: entries[n-1].GetIndex()}
	}
	return memberapi.LogPosition{Term: last.GetTerm(), Index: last.GetIndex()}
}

func recordOf(r *walpb.Record) WALRecord {
	return WALRecord{Kind: r.GetType(), Data: r.GetData(), CRC: r.GetCrc()}
}

// TimeoutNow is the message by which a member is told to stand for election.
func TimeoutNow(self uint64) *raftpb.Message {
	return &raftpb.Message{Type: raftpb.MsgTimeoutNow.Enum(), From: proto.Uint64(self), To: proto.Uint64(self)}
}

// UpgradeObstacle says what of the data the release line to come could not read: of 3.7's, there is none.
func UpgradeObstacle(context.Context, *etcdserver.EtcdServer, func() V2Entries, string) string {
	return ""
}

// FinishFlags does what etcd's own main does between parsing and validating.
func FinishFlags(*embed.Config, *flag.FlagSet) error { return nil }
