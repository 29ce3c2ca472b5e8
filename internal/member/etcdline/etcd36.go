//go:build etcd36

package etcdline

import (
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
)

// This file adapts etcd 3.6.

type (
	raftChange    = raftpb.ConfChange
	raftEntry     = raftpb.Entry
	raftHardState = raftpb.HardState
	raftMessage   = raftpb.Message
	snapshotMark  = walpb.Snapshot
)

const (
	addNode           = raftpb.ConfChangeAddNode
	changeEntry       = raftpb.EntryConfChange
	timeoutNowMessage = raftpb.MsgTimeoutNow
	proposalMessage   = raftpb.MsgProp
)

func convertRecord(r *walpb.Record) WALRecord {
	return WALRecord{Kind: r.Type, Data: r.Data, CRC: r.Crc}
}
