//go:build e2e

package e2e

import (
	"maps"
	"math"
	"path/filepath"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestLogCrashesEtcd verifies both ways back from a log entry on which every member panics. The EtcdRestore that the
// condition names recovers every earlier write, including one that was only in the log. A backup can be restored too.
func TestLogCrashesEtcd(t *testing.T) {
	tier.Declare(t, 86*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c, single := ns.createReadyCluster("demo", 3), ns.createReadyCluster("one", 1)
	keys, singleKeys, before := c.writeKeys("load", 20), single.writeKeys("load", 20), c.volumeNames()
	single.createBackup("nightly", pvcStore).waitForComplete()

	keys.values["load/last"] = "only in the log"
	put := &etcdserverpb.InternalRaftRequest{Put: &etcdserverpb.PutRequest{Key: []byte("load/last"), Value: []byte(keys.values["load/last"])}}
	crash := &etcdserverpb.InternalRaftRequest{Txn: &etcdserverpb.TxnRequest{Success: []*etcdserverpb.RequestOp{
		{Request: &etcdserverpb.RequestOp_RequestDeleteRange{RequestDeleteRange: &etcdserverpb.DeleteRangeRequest{Key: []byte("a"), RangeEnd: []byte("z")}}},
		{Request: &etcdserverpb.RequestOp_RequestPut{RequestPut: &etcdserverpb.PutRequest{Key: []byte("load/last"), IgnoreLease: true}}},
	}}}
	c.appendToLogs(put, crash)
	single.appendToLogs(put, crash)

	c.waitForStalled(string(reason.LogCrashesEtcd), "demo-0, demo-1, demo-2", "has every write before that entry")
	c.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, string(reason.QuorumLost))
	c.waitForRestoreReason(c.createSurvivorRestore("a-survivor"), string(reason.LogCrashesEtcd))
	if current := c.volumeNames(); !maps.Equal(current, before) {
		promise.Broken(t, "the volumes were %v and are %v", before, current)
	}
	c.restoreFromDatabase()

	single.waitForStalled(string(reason.LogCrashesEtcd))
	single.createRestore("nightly", "from-backup").waitForComplete()
	singleKeys.verify()
	keys.verify()
}

// appendToLogs hibernates the cluster, appends the requests to every member's log as committed entries, and wakes it.
func (c *cluster) appendToLogs(requests ...*etcdserverpb.InternalRaftRequest) {
	c.t.Helper()
	c.assertHashesEqual()
	c.update(withHibernated(true))
	c.waitForHibernated()
	var logs []*etcdline.WALFile
	term, shortest, longest := uint64(0), uint64(math.MaxUint64), uint64(0)
	for i := range c.memberNames() {
		log, state, end, err := etcdline.OpenWAL(zap.NewNop(), filepath.Join(c.volumeDir(i), "data", "member", "wal"))
		must(c.t, err)
		logs, term, shortest, longest = append(logs, log), max(term, state.Term+1), min(shortest, end.Index), max(longest, end.Index)
	}
	payloads := make([][]byte, longest-shortest) // An election during the shutdown leaves no-op entries in some logs.
	for i, request := range requests {
		request.Header = &etcdserverpb.RequestHeader{ID: uint64(i + 1)}
		payload, err := proto.Marshal(request)
		must(c.t, err)
		payloads = append(payloads, payload)
	}
	var entries []*raftpb.Entry
	for i, payload := range payloads {
		entries = append(entries, &raftpb.Entry{Term: &term, Index: new(shortest + uint64(i+1)), Data: payload})
	}
	for _, log := range logs {
		must(c.t, log.Save(&raftpb.HardState{Term: &term, Commit: entries[len(entries)-1].Index}, entries))
		must(c.t, log.Close())
	}
	c.update(withHibernated(false))
}
