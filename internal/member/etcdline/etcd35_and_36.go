//go:build etcd35 || etcd36

package etcdline

import (
	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// What etcd 3.5 and 3.6 have in common and 3.7 has not: their messages are gogo's, values without getters.

func countAt(revision int64) rangeOptions { return rangeOptions{Rev: revision, Count: true} }

// EncodeMetadata is what a write-ahead log begins with.
func EncodeMetadata(cluster, member uint64) ([]byte, error) {
	return (&etcdserverpb.Metadata{NodeID: member, ClusterID: cluster}).Marshal()
}

// EncodeAddition is the entry's content that adds a member.
func EncodeAddition(member uint64, context []byte) ([]byte, error) {
	return (&raftChange{Type: addNode, NodeID: member, Context: context}).Marshal()
}

func memberChange(term, index uint64, data []byte) raftEntry {
	return raftEntry{Type: changeEntry, Term: term, Index: index, Data: data}
}

func raftState(s HardState) raftHardState {
	return raftHardState{Term: s.Term, Vote: s.Vote, Commit: s.Commit}
}

func stateOf(s raftHardState) HardState { return HardState{s.Term, s.Vote, s.Commit} }

// endOf is the position of the last entry, or of the snapshot where none follows.
func endOf(last snapshotMark, entries []raftEntry) memberapi.LogPosition {
	if n := len(entries); n > 0 {
		return memberapi.LogPosition{Term: entries[n-1].Term, Index: entries[n-1].Index}
	}
	return memberapi.LogPosition{Term: last.Term, Index: last.Index}
}

// TimeoutNow is the message by which a member is told to stand for election.
func TimeoutNow(self uint64) raftMessage {
	return raftMessage{Type: timeoutNowMessage, From: self, To: self}
}
