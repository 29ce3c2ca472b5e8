package member

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/promise"
)

var (
	moveOrigin             = timeline.Origin{Request: timeline.Request{Kind: "EtcdCluster", Name: "demo", UID: "target"}}
	ownFence, foreignFence = etcd.FenceOf("target"), etcd.FenceOf("another target")
)

const fencedMessage = "the cluster is being moved"

func changeAlarm(t *testing.T, c *clientv3.Client, action pb.AlarmRequest_AlarmAction, kind pb.AlarmType, id etcd.Fence) error {
	_, err := pb.NewMaintenanceClient(c.ActiveConnection()).Alarm(t.Context(), &pb.AlarmRequest{Action: action, MemberID: uint64(id), Alarm: kind})
	return err
}

func raiseFence(t *testing.T, c *clientv3.Client, fence etcd.Fence) error {
	return changeAlarm(t, c, pb.AlarmRequest_ACTIVATE, pb.AlarmType_CORRUPT, fence)
}

// takeFencedSnapshot fences the source, and stops it after the snapshot.
func takeFencedSnapshot(t *testing.T, source *pod) testSnapshot {
	t.Helper()
	must(t, raiseFence(t, source.etcd(), ownFence))
	s := takeSnapshot(t, source)
	must(t, source.stop())
	return s
}

// startMoved bootstraps the pods on their staged snapshot as the operator does for a move.
func startMoved(t *testing.T, pods []*pod) {
	t.Helper()
	for _, p := range pods {
		must(t, p.authorizeRestore("token-of-move", restoreOptions{&memberapi.Restore{SHA256: p.report().Snapshot.SHA256}, moveOrigin}, pods...))
	}
	for _, p := range pods {
		p.awaitState(memberapi.StateRunning)
	}
	confirmFormed(t, pods)
}

func (p *pod) open(fence etcd.Fence) (memberapi.Report, error) {
	return p.control().Open(p.t.Context(), memberapi.OpenRequest{ClusterID: p.report().Volume.Authorization.ClusterID, Fence: fence})
}

// openMoved repeats the request as the operator does, because the leader may change.
func openMoved(t *testing.T, pods []*pod) {
	t.Helper()
	waitFor(t, "the leader to open the cluster", func() bool {
		leader, _ := waitForLeader(t, pods)
		r, err := leader.open(ownFence)
		if err == nil && len(r.Etcd.Fences) != 0 {
			t.Errorf("the answer still has the fences %v", r.Etcd.Fences)
		}
		return err == nil
	})
}

// requireFenced checks that each member is ready, reports only this fence, serves reads, and refuses every kind of write.
func requireFenced(t *testing.T, fence etcd.Fence, pods ...*pod) {
	t.Helper()
	for _, p := range pods {
		waitFor(t, "the fence in the report", func() bool { return slices.Equal(p.report().Etcd.Fences, []etcd.Fence{fence}) })
		if e := p.report().Etcd; len(e.Alarms) != 0 || len(e.Corrupt) != 0 {
			t.Errorf("the fence counts as an alarm: %+v", e)
		}
		awaitReady(p)
		c, key := p.etcd(), []byte("k")
		p.succeed(c.Txn(t.Context()).Then(clientv3.OpGet("k")).Commit())
		conn, leader := c.ActiveConnection(), &v3electionpb.LeaderKey{Name: key, Key: key, Rev: 1, Lease: 1}
		locks, elections, leases := v3lockpb.NewLockClient(conn), v3electionpb.NewElectionClient(conn), pb.NewLeaseClient(conn)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		var wg sync.WaitGroup
		for name, write := range map[string]func() (any, error){
			"put":      func() (any, error) { return c.Put(ctx, "k", "fenced") },
			"delete":   func() (any, error) { return c.Delete(ctx, "k") },
			"txn":      func() (any, error) { return c.Txn(ctx).Else(clientv3.OpDelete("k")).Commit() },
			"compact":  func() (any, error) { return c.Compact(ctx, 1) },
			"grant":    func() (any, error) { return leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: 60}) },
			"revoke":   func() (any, error) { return leases.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: 1}) },
			"lock":     func() (any, error) { return locks.Lock(ctx, &v3lockpb.LockRequest{Name: key}) },
			"unlock":   func() (any, error) { return locks.Unlock(ctx, &v3lockpb.UnlockRequest{Key: key}) },
			"campaign": func() (any, error) { return elections.Campaign(ctx, &v3electionpb.CampaignRequest{Name: key}) },
			"proclaim": func() (any, error) { return elections.Proclaim(ctx, &v3electionpb.ProclaimRequest{Leader: leader}) },
			"resign":   func() (any, error) { return elections.Resign(ctx, &v3electionpb.ResignRequest{Leader: leader}) },
		} {
			wg.Go(func() {
				if _, err := write(); status.Code(err) != codes.Unavailable || !strings.Contains(err.Error(), fencedMessage) {
					t.Errorf("%s on %s: %v", name, p.config.Name, err)
				}
			})
		}
		if !p.report().Etcd.Auth.Enabled {
			p.httpClients()["HTTP/1.1"].requireRefusal("/v3/kv/put", `{"key":"aw=="}`, fencedMessage)
		}
		wg.Wait()
		cancel()
	}
}

// TestMovedClusterIsFenced verifies that a moved cluster accepts no write until the operator opens it, whatever root does, and that
// it then continues the history of its source.
func TestMovedClusterIsFenced(t *testing.T) {
	t.Parallel()
	source := newSingleMember(t)
	first := putKey(t, source.etcd(), "k", "first")
	last := putKey(t, source.etcd(), "k", "last")
	must(t, raiseFence(t, source.etcd(), foreignFence))
	s, pods := takeFencedSnapshot(t, source), newCluster(t, 3)
	for _, p := range pods {
		request := memberapi.SnapshotRequest{VolumeID: p.report().Volume.ID, Size: int64(len(s.content))}
		damaged := bytes.Clone(s.content)
		damaged[len(damaged)/2]++
		_, err := p.control().PutSnapshot(t.Context(), request, bytes.NewReader(damaged))
		requireRefusal(t, err, "put at its end")
		staged, err := p.control().PutSnapshot(t.Context(), request, bytes.NewReader(s.content))
		if err != nil || staged.SHA256 != s.sha256 || staged.ReceiveMillis == 0 || len(staged.Fences) != 2 || !slices.Contains(staged.Fences, ownFence) {
			t.Fatalf("staged %+v: %v", staged, err)
		}
	}
	startMoved(t, pods)
	pods[0].restart()
	c := pods[0].etcd()
	if _, err := c.AlarmDisarm(t.Context(), &clientv3.AlarmMember{}); err == nil || !strings.Contains(err.Error(), "only the operator") {
		promise.Broken(t, "etcdctl alarm disarm: %v", err)
	}
	disarm := fmt.Sprintf(`{"action":"DEACTIVATE","alarm":"CORRUPT","memberID":"%d"}`, uint64(ownFence))
	pods[1].httpClients()["HTTP/1.1"].requireRefusal("/v3/maintenance/alarm", disarm, "only the operator")
	// After this, etcd 3.5 no longer enforces the fence.
	must(t, changeAlarm(t, c, pb.AlarmRequest_ACTIVATE, pb.AlarmType_NOSPACE, 1))
	must(t, changeAlarm(t, c, pb.AlarmRequest_DEACTIVATE, pb.AlarmType_NOSPACE, 1))
	waitFor(t, "the end of NOSPACE", func() bool { return len(pods[1].report().Etcd.NoSpace) == 0 })
	leader, followers := waitForLeader(t, pods)
	_, err := followers[0].open(ownFence)
	requireRefusal(t, err, "does not lead")
	_, err = leader.open(foreignFence)
	requireRefusal(t, err, "began with fence")
	requireFenced(t, ownFence, pods[:2]...)

	events := c.Watch(t.Context(), "k", clientv3.WithRev(first))
	var wg sync.WaitGroup
	wg.Go(func() { openMoved(t, pods) })
	waitFor(t, "a swap that compares with a revision of the source", func() bool {
		swap, err := c.Txn(t.Context()).If(clientv3.Compare(clientv3.ModRevision("k"), "=", last)).Then(clientv3.OpPut("k", "moved")).Commit()
		if err == nil && (!swap.Succeeded || swap.Header.Revision != last+1) {
			promise.Broken(t, "the swap after revision %d: %+v", last, swap)
		}
		return err == nil
	})
	wg.Wait()
	var values []string
	for len(values) < 3 {
		response := <-events
		must(t, response.Err())
		for _, e := range response.Events {
			values = append(values, string(e.Kv.Value))
		}
	}
	if !slices.Equal(values, []string{"first", "last", "moved"}) {
		promise.Broken(t, "the watch got %v", values)
	}
	openMoved(t, pods)
	if err := raiseFence(t, c, ownFence); status.Code(err) != codes.FailedPrecondition {
		t.Errorf("raising the own fence again: %v", err)
	}
	pods[0].restart()
	putKey(t, pods[0].etcd(), "k", "after a restart")
}

// TestSourceOfMove verifies that root can raise and lift another cluster's fence, that a write waits for that, and that a recovery
// from a survivor does not lift it.
func TestSourceOfMove(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	c := p.etcd()
	must(t, raiseFence(t, c, foreignFence))
	if _, err := c.Put(t.Context(), "k", "before any report"); err == nil || !strings.Contains(err.Error(), fencedMessage) {
		t.Errorf("the first write: %v", err)
	}
	index := p.report().Etcd.Index
	requireFenced(t, foreignFence, p)
	if now := p.report().Etcd.Index; now > index+2 { // A new etcd may still set its version.
		t.Errorf("refused writes have moved the log from index %d to %d", index, now)
	}
	p.restartHalted("lost")
	p.awaitState(memberapi.StateHalted)
	p.forceNewCluster("lost")
	requireFenced(t, foreignFence, p)

	c = p.etcd()
	p.succeed(c.Get(t.Context(), "k"))
	start, liftedAfter := time.Now(), make(chan time.Duration, 1)
	time.AfterFunc(200*time.Millisecond, func() {
		_, _ = c.AlarmDisarm(t.Context(), &clientv3.AlarmMember{})
		liftedAfter <- time.Since(start)
	})
	_, err := c.Put(t.Context(), "k", "held until the fence is lifted")
	if lifted := <-liftedAfter; err != nil && lifted < time.Second { // On a stalled disk, the fence outlasts the wait of a write.
		t.Errorf("the fence was lifted after %s, and the write has: %v", lifted, err)
	}
	putKey(t, c, "k", "after the fence")
}

// TestFenceKeepsLeases verifies that a lock outlives a fence and a stall that are longer than its TTL, has its whole TTL when the
// cluster opens, and then expires.
func TestFenceKeepsLeases(t *testing.T) {
	t.Parallel()
	const ttl = 3
	source := newSingleMember(t)
	source.enablePasswords()
	c := source.etcd()
	long, err := c.Grant(t.Context(), 3600)
	must(t, err)
	short, err := c.Grant(t.Context(), ttl)
	must(t, err)
	source.succeed(c.Put(t.Context(), "lock", "owner", clientv3.WithLease(short.ID)))
	s := takeFencedSnapshot(t, source).withEdit(t, func(tx *bbolt.Tx) error { // adds a checkpoint with 60 seconds left
		const remainingTTLField = 3
		leases := tx.Bucket([]byte("lease"))
		key := binary.BigEndian.AppendUint64(nil, uint64(long.ID))
		return leases.Put(key, protowire.AppendVarint(protowire.AppendTag(bytes.Clone(leases.Get(key)), remainingTTLField, protowire.VarintType), 60))
	})
	p := newPod(t, newClusterCAs(t), "demo-0")
	process := p.spawnUntil(memberapi.StateWaiting)
	must(t, p.stage(s))
	startMoved(t, []*pod{p})
	c = p.etcd()
	timeToLive := func(id clientv3.LeaseID) int64 {
		response, err := c.TimeToLive(t.Context(), id)
		must(t, err)
		return response.TTL
	}

	const beyondTTL = (ttl + 2) * time.Second // etcd adds the election timeout.
	time.Sleep(beyondTTL)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	if _, err := c.KeepAliveOnce(ctx, short.ID); err != nil {
		t.Fatalf("the owner cannot renew its lease after a long fence: %v", err)
	}
	process.freeze(t)
	time.Sleep(beyondTTL)
	must(t, process.Signal(syscall.SIGCONT))
	start := time.Now()
	openMoved(t, []*pod{p})
	if left := timeToLive(short.ID); left < ttl-1-int64(time.Since(start).Seconds()) {
		promise.Broken(t, "a lease that expired during a stall has %d seconds left", left)
	}
	if left := timeToLive(long.ID); left < 3500 {
		promise.Broken(t, "a lease of an hour has %d seconds left", left)
	}
	waitFor(t, "the lock to expire", func() bool { return timeToLive(short.ID) == -1 && len(getAllKeys(t, p)) == 0 })
	if held := time.Since(start); held < ttl*time.Second {
		promise.Broken(t, "a lock with a TTL of %d seconds expired %s after the cluster was opened", ttl, held)
	}
}
