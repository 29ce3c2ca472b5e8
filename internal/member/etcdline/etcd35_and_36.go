//go:build etcd35 || etcd36

package etcdline

import (
	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// This file holds the code that etcd 3.5 and 3.6 share. Unlike 3.7, they use gogo/protobuf, whose messages are values
// without getters.

func countOptions(revision int64) rangeOptions { return rangeOptions{Rev: revision, Count: true} }

// EncodeMetadata encodes the metadata record at the start of a write-ahead log.
func EncodeMetadata(cluster, member uint64) ([]byte, error) {
	return (&etcdserverpb.Metadata{NodeID: member, ClusterID: cluster}).Marshal()
}

// EncodeAddMember encodes the ConfChange that adds a member.
func EncodeAddMember(member uint64, context []byte) ([]byte, error) {
	return (&raftChange{Type: addNode, NodeID: member, Context: context}).Marshal()
}

func newConfChangeEntry(term, index uint64, data []byte) raftEntry {
	return raftEntry{Type: changeEntry, Term: term, Index: index, Data: data}
}

func toRaftHardState(s HardState) raftHardState {
	return raftHardState{Term: s.Term, Vote: s.Vote, Commit: s.Commit}
}

func fromRaftHardState(s raftHardState) HardState { return HardState{s.Term, s.Vote, s.Commit} }

// lastPosition returns the position of the last entry, or of the snapshot if there are no entries.
func lastPosition(last snapshotMark, entries []raftEntry) memberapi.LogPosition {
	if n := len(entries); n > 0 {
		return memberapi.LogPosition{Term: entries[n-1].Term, Index: entries[n-1].Index}
	}
	return memberapi.LogPosition{Term: last.Term, Index: last.Index}
}

// EmptyProposal returns the raft message that appends an entry without data, like the first entry of a leader.
func EmptyProposal(self uint64) raftMessage {
	return raftMessage{Type: proposalMessage, From: self, To: self, Entries: []raftEntry{{}}}
}

// TimeoutNow returns the raft message that makes a member start an election.
func TimeoutNow(self uint64) raftMessage {
	return raftMessage{Type: timeoutNowMessage, From: self, To: self}
}
