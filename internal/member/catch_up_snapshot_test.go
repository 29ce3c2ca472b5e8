package member

import (
	"context"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/test/tier"
)

// TestSnapshotDuringCatchUp lets a follower replace its database with the leader's while its watches are behind.
func TestSnapshotDuringCatchUp(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds)
	t.Parallel()
	for name, isCompacted := range map[string]bool{"whole history": false, "compacted history": true} {
		t.Run(name, func(t *testing.T) { testSnapshotDuringCatchUp(t, isCompacted) })
	}
}

func testSnapshotDuringCatchUp(t *testing.T, isCompacted bool) {
	const key, putsPerPhase = "key", 60
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	pods := newFormedCluster(t, 3, withSettings("snapshot-count=10", "snapshot-catchup-entries=5"), withLongElectionTimeout)
	leading, followers := waitForLeader(t, pods)
	leader, follower := leading.etcd(), &sharedMember{pod: followers[0], ctx: ctx}
	write := func() (lastRevision int64) {
		for range putsPerPhase {
			lastRevision = putKey(t, leader, key, strings.Repeat("x", 100<<10))
		}
		return lastRevision
	}
	open := func(create *pb.WatchCreateRequest) pb.Watch_WatchClient {
		stream, err := pb.NewWatchClient(follower.connectAs(clientPaths["gRPC"], "root").grpc).Watch(ctx)
		must(t, err)
		must(t, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}))
		follower.succeed(stream.Recv())
		return stream
	}

	streams := map[string]pb.Watch_WatchClient{"unread": open(&pb.WatchCreateRequest{Key: []byte(key)})}
	write()
	follower.succeed(follower.etcd().Get(ctx, key))
	streams["old"] = open(&pb.WatchCreateRequest{Key: []byte(key), StartRevision: 1, PrevKv: true})

	cutOff, others := etcdline.MemberID(follower.member.View().Server.Server), []*pod{leading, followers[1]}
	for _, p := range others {
		p.member.View().Server.Server.CutPeer(cutOff)
	}
	var compacted int64
	if last := write(); isCompacted {
		compacted = last
		follower.succeed(leader.Compact(ctx, compacted, clientv3.WithCompactPhysical()))
	}
	for _, p := range others {
		p.member.View().Server.Server.MendPeer(cutOff)
	}
	waitFor(t, "the end of the old database", func() bool { return strings.Contains(follower.logs.String(), etcd.ClosingOldDatabaseMessage) })
	if before, _, _ := strings.Cut(follower.logs.String(), etcd.ClosingOldDatabaseMessage); !strings.Contains(before, "restored auth store") {
		t.Error("the old database is closed while permissions are still checked against it")
	}
	write()

	for name, stream := range streams {
		version, end, err := follower.readVersions(stream, 3*putsPerPhase)
		isRight := version == 3*putsPerPhase
		if isCompacted {
			isRight = end.GetCanceled() && end.GetCompactRevision() == compacted
		}
		if !isRight && status.Code(err) != codes.Unavailable {
			t.Errorf("after version %d, the %s watch gets %v, %v", version, name, end, err)
		}
	}
}
