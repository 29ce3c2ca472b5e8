package member

import (
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/types"

	"github.com/quorate/quorate/test/tier"
)

// TestSnapshotIsAppliedWithNextEntry verifies the etcd behavior behind the planner's no-op write
// (docs/decisions/0002). A member that receives the leader's snapshot has all data, but reports an old applied index
// and rejects proposals until the cluster commits another entry. A no-op entry is enough.
func TestSnapshotIsAppliedWithNextEntry(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds)
	t.Parallel()
	// etcd 3.5 compacts its log only when it takes a snapshot.
	frequentSnapshots := withSettings("snapshot-count=100")
	pods := addTwoVoters(t, newFormedCluster(t, 1, frequentSnapshots, withLongElectionTimeout), frequentSnapshots, withLongElectionTimeout)
	leader, follower := pods[0], pods[2]
	waitFor(t, "readiness", func() bool { return follower.isReady() && pods[1].isReady() })
	if e := leader.report().Etcd; e.Leader != e.MemberID {
		t.Fatalf("%s leads, and not the first", e.Leader)
	}
	server, id := leader.member.View().Server.Server, types.ID(follower.report().Etcd.MemberID)
	const maxBehind = 5000 // etcd's unexported limit on committed entries that are not applied yet
	server.CutPeer(id)
	putKeysParallel(t, leader, maxBehind+500, 10)
	server.MendPeer(id)

	awaitLastWrite(t, follower, leader)
	e := follower.report().Etcd
	if e.Index != leader.report().Etcd.Index || e.AppliedIndex+maxBehind >= e.Index {
		t.Fatalf("the follower has applied %d of %d", e.AppliedIndex, e.Index)
	}
	followerClient := etcdClient(t, follower)
	if _, err := followerClient.Put(t.Context(), "k", "v"); err == nil || err.Error() != rpctypes.ErrTooManyRequests.Error() {
		t.Errorf("a write through it: %v", err)
	}
	_, err := leader.etcd().AlarmList(t.Context())
	must(t, err)
	waitFor(t, "the applied index to catch up", func() bool {
		e := follower.report().Etcd
		return e.AppliedIndex == e.Index
	})
	putKey(t, followerClient, "k", "v")
}
