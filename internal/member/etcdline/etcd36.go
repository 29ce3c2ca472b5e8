//go:build etcd36

package etcdline

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/pkg/v3/flags"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
)

// This file adapts etcd 3.6.

type (
	rangeOptions  = mvcc.RangeOptions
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

// FinishFlags repeats the steps of etcd's main between parsing and validation. etcd 3.6 also accepts the old
// "experimental-" name of each setting, but stores it in a separate field that package embed ignores.
func FinishFlags(c *embed.Config, set *flag.FlagSet) error {
	given := map[string]string{}
	set.Visit(func(f *flag.Flag) { given[f.Name] = f.Value.String() })
	for oldName, value := range given {
		name, experimental := strings.CutPrefix(oldName, "experimental-")
		if !experimental || set.Lookup(name) == nil {
			continue
		}
		if _, duplicate := given[name]; duplicate {
			return fmt.Errorf("etcd settings %q and %q are the same; keep %q", oldName, name, name)
		}
		if err := set.Set(name, value); err != nil {
			return fmt.Errorf("etcd setting %s=%q: %w", oldName, value, err)
		}
	}
	getBoolFlag := func(name string) *bool {
		value, _ := flags.GetBoolFlagVal(set, name) // name comes from etcd's own table; value is nil if the flag is not set
		return value
	}
	gates := set.Lookup(embed.ServerFeatureGateFlagName).Value.String()
	if err := embed.SetFeatureGatesFromExperimentalFlags(c.ServerFeatureGate, getBoolFlag, gates); err != nil {
		return fmt.Errorf("etcd setting feature-gates: %w", err)
	}
	return nil
}
