//go:build !etcd35 && !etcd36

package etcdline

import (
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// This file adapts etcd 3.7, the release line of the root go.mod. It uses Google's protobuf, in which messages and
// their fields are pointers.

type raftEntry = *raftpb.Entry

func countOptions(revision int64) mvcc.RangeOptions {
	return mvcc.RangeOptions{Rev: revision, CountOnly: true}
}

// EncodeMetadata encodes the metadata record at the start of a write-ahead log.
func EncodeMetadata(cluster, member uint64) ([]byte, error) {
	return proto.Marshal(&etcdserverpb.Metadata{NodeID: new(member), ClusterID: new(cluster)})
}

// EncodeAddMember encodes the ConfChange that adds a member.
func EncodeAddMember(member uint64, context []byte) ([]byte, error) {
	return proto.Marshal(&raftpb.ConfChange{
		Type: raftpb.ConfChangeAddNode.Enum(), NodeId: new(member), Context: context,
	})
}

func newConfChangeEntry(term, index uint64, data []byte) raftEntry {
	return &raftpb.Entry{Type: raftpb.EntryConfChange.Enum(), Term: new(term), Index: new(index), Data: data}
}

func toRaftHardState(s HardState) *raftpb.HardState {
	return &raftpb.HardState{Term: new(s.Term), Vote: new(s.Vote), Commit: new(s.Commit)}
}

func fromRaftHardState(s *raftpb.HardState) HardState {
	return HardState{s.GetTerm(), s.GetVote(), s.GetCommit()}
}

// lastPosition returns the position of the last entry, or of the snapshot if there are no entries.
func lastPosition(last *walpb.Snapshot, entries []raftEntry) memberapi.LogPosition {
	if n := len(entries); n > 0 {
		return memberapi.LogPosition{Term: entries[n-1].GetTerm(), Index: entries[n-1].GetIndex()}
	}
	return memberapi.LogPosition{Term: last.GetTerm(), Index: last.GetIndex()}
}

func convertRecord(r *walpb.Record) WALRecord {
	return WALRecord{Kind: r.GetType(), Data: r.GetData(), CRC: r.GetCrc()}
}

// EmptyProposal returns the raft message that appends an entry without data, like the first entry of a leader.
func EmptyProposal(self uint64) *raftpb.Message {
	return &raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(self), To: new(self), Entries: []*raftpb.Entry{{}}}
}

// TimeoutNow returns the raft message that makes a member start an election.
func TimeoutNow(self uint64) *raftpb.Message {
	return &raftpb.Message{Type: raftpb.MsgTimeoutNow.Enum(), From: new(self), To: new(self)}
}
