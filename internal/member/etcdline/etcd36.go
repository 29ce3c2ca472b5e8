//go:build etcd36

package etcdline

import (
	"context"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver"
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

// PrepareUpgrade returns a message about data that the target release line cannot read, or "" if there is none. etcd
// 3.7 cannot read the v2 API requests that 3.5 wrote to the WAL, but it replays only the entries after the last
// snapshot. PrepareUpgrade therefore forces a snapshot that covers them, as etcd does itself when the log grows long
// or the cluster version is lowered.
func PrepareUpgrade(ctx context.Context, s *etcdserver.EtcdServer, scanWAL func() V2Entries, target string) string {
	if target != "3.7" {
		return ""
	}
	log := scanWAL()
	if log.Problem == "" && log.Last > log.Snapshot {
		s.ForceSnapshot()
		// etcd takes the snapshot when it applies the next entry. Listing the alarms creates an entry.
		if _, err := s.Alarm(ctx, &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_GET}); err != nil {
			return fmt.Sprintf("No entry could be written to the log: %v.", err)
		}
		for range 50 {
			if log = scanWAL(); log.Problem == "" && log.Last <= log.Snapshot {
				break
			}
			select {
			case <-time.After(100 * time.Millisecond):
			case <-ctx.Done():
				return ctx.Err().Error()
			}
		}
	}
	switch {
	case log.Problem != "":
		return fmt.Sprintf("The log cannot be read: %s.", log.Problem)
	case log.Last > log.Snapshot:
		return fmt.Sprintf("The log holds entries of etcd's v2 API, up to index %d, that are in no snapshot on the disk: the last is of index %d.",
			log.Last, log.Snapshot)
	default:
		return ""
	}
}
