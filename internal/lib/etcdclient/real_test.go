package etcdclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/realetcd"
)

// retryChange repeats a change while its error is retryable, and returns the number of retries.
func retryChange(t *testing.T, change func() error) (retries int) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); ; retries++ {
		err := change()
		if err == nil {
			return retries
		}
		if !IsRetryable(err) || time.Now().After(deadline) {
			t.Fatalf("after %d retries: %v", retries, err)
		}
		<-time.After(20 * time.Millisecond)
	}
}

// startSingleMember starts a single-member cluster and connects to it.
func startSingleMember(t *testing.T) (*realetcd.Member, Changer) {
	t.Helper()
	m := realetcd.New(t, "a")
	m.Start(t, t.TempDir(), embed.ClusterStateFlagNew, "a="+m.PeerURL)
	return m, connect(t, m.ClientURL)
}

// connect returns a client for the endpoints. It is closed when the test finishes.
func connect(t *testing.T, endpoints ...string) Changer {
	t.Helper()
	pool := NewPool()
	t.Cleanup(func() { pool.Drop("x") })
	c, err := pool.Get("x", Target{Endpoints: endpoints}, "1")
	must(t, err)
	return c
}

// newRawClient returns a plain clientv3 client for the member, as an application would use.
func newRawClient(t *testing.T, m *realetcd.Member) *clientv3.Client {
	t.Helper()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{m.ClientURL}})
	must(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// writeRevisions writes a key ten times and returns the last revision.
func writeRevisions(t *testing.T, m *realetcd.Member) int64 {
	t.Helper()
	client := newRawClient(t, m)
	for i := range 10 {
		_, err := client.Put(t.Context(), "key", fmt.Sprint(i))
		must(t, err)
	}
	return m.Server.KV().Rev()
}

// TestChangesOfARealCluster grows a single-member cluster to two members and then removes the first. It verifies that
// every rejection during these steps is retryable.
func TestChangesOfARealCluster(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	a, b := realetcd.New(t, "a"), realetcd.New(t, "b")
	a.Start(t, dir, embed.ClusterStateFlagNew, "a="+a.PeerURL)

	pool := NewPool()
	defer pool.Drop("x")
	clientFor := func(endpoints ...string) Changer {
		c, err := pool.Get("x", Target{Endpoints: endpoints}, "1")
		must(t, err)
		return c
	}
	idA := etcd.MemberID(a.Server.MemberID())
	idB, err := clientFor(a.ClientURL).AddLearner(ctx, b.PeerURL)
	must(t, err)
	_, err = clientFor(a.ClientURL).AddLearner(ctx, b.PeerURL)
	// etcd derives the ID from the peer URL and the time in seconds, so within one second the ID is a duplicate too.
	if !errors.Is(err, rpctypes.ErrPeerURLExist) && !errors.Is(err, rpctypes.ErrMemberExist) || !IsRetryable(err) {
		t.Errorf("adding the same peer twice gave %v", err)
	}
	_, err = clientFor(a.ClientURL).AddLearner(ctx, "http://127.0.0.1:1")
	if !errors.Is(err, rpctypes.ErrTooManyLearners) || !IsRetryable(err) {
		t.Errorf("adding a second learner gave %v", err)
	}
	if err := clientFor(a.ClientURL).Promote(ctx, idB); !errors.Is(err, rpctypes.ErrMemberLearnerNotReady) || !IsRetryable(err) {
		t.Errorf("promoting a learner that never started gave %v", err)
	}

	joinTime := time.Now()
	// No peer connection is older than joinTime, so etcd must reject membership changes for five seconds. On a slow
	// machine, that interval may be over before the request arrives.
	isRecentlyJoined := func() bool { return time.Since(joinTime) < 5*time.Second }
	b.Start(t, dir, embed.ClusterStateFlagExisting, fmt.Sprintf("a=%s,b=%s", a.PeerURL, b.PeerURL))
	clusterClient := clientFor(b.ClientURL, a.ClientURL)
	retryChange(t, func() error { return clusterClient.Promote(ctx, idB) })
	// If the voter lags behind the leader, etcd returns ErrMemberLearnerNotReady instead.
	err = clusterClient.Promote(ctx, idB)
	if !errors.Is(err, rpctypes.ErrMemberNotLearner) && !errors.Is(err, rpctypes.ErrMemberLearnerNotReady) || !IsRetryable(err) {
		t.Errorf("promoting a voter gave %v", err)
	}
	thirdID, err := clusterClient.AddLearner(ctx, "http://127.0.0.1:1")
	switch {
	case err == nil && isRecentlyJoined():
		t.Error("a member was added right after the peers connected: the strict check is off")
	case err == nil:
		retryChange(t, func() error { return clusterClient.Remove(ctx, thirdID) })
	case !errors.Is(err, rpctypes.ErrUnhealthy) || !IsRetryable(err):
		t.Errorf("adding a member right after the peers connected gave %v", err)
	}
	if err := clusterClient.MoveLeader(ctx, idB, idA); !IsRetryable(err) {
		t.Errorf("moving leadership from a follower gave %v", err)
	}
	retryChange(t, func() error { return clusterClient.MoveLeader(ctx, idA, idB) })
	if leader := etcd.MemberID(b.Server.Lead()); leader != idB {
		t.Errorf("%s leads, not %s", leader, idB)
	}
	if err := clusterClient.Disarm(ctx, idA); err != nil {
		t.Errorf("disarming an inactive alarm: %v", err)
	}
	indexBefore := b.Server.CommittedIndex()
	if err := clusterClient.WriteNoOp(ctx); err != nil || b.Server.CommittedIndex() <= indexBefore {
		t.Errorf("no entry was committed: %v", err)
	}
	// Use only b, because upstream etcd panics on a status request after the member is removed.
	remove := func() error { return ignoreError(clientFor(b.ClientURL).Remove(ctx, idA), rpctypes.ErrMemberNotFound) } // A response may be lost.
	if n := retryChange(t, remove); n == 0 && isRecentlyJoined() {
		t.Error("a member that has been connected for a moment only was removed at once: the strict check is off")
	}
	list, err := clientFor(b.ClientURL).MemberList(ctx)
	if err != nil || len(list.Members) != 1 || list.Members[0].ID != idB || list.Members[0].IsLearner ||
		list.ClusterID != etcd.ClusterID(b.Server.Cluster().ID()) {
		t.Errorf("the list is %+v, %v", list, err)
	}
	if err := clientFor(b.ClientURL).Remove(ctx, idA); !errors.Is(err, rpctypes.ErrMemberNotFound) || !IsRetryable(err) {
		t.Errorf("removing twice gave %v", err)
	}
}

// TestUnreachableMembers verifies that unreachable members block neither reads nor changes, and that the error is
// clear if no member is reachable.
func TestUnreachableMembers(t *testing.T) {
	t.Parallel()
	a := realetcd.New(t, "a")
	a.Start(t, t.TempDir(), embed.ClusterStateFlagNew, "a="+a.PeerURL)
	silentListener, err := net.Listen("tcp", "127.0.0.1:0") // It accepts connections but never responds.
	must(t, err)
	defer func() { _ = silentListener.Close() }()
	pool := NewPool()
	defer pool.Drop("x")
	c, err := pool.Get("x", Target{Endpoints: []string{"http://" + silentListener.Addr().String(), "http://" + freeport.Address(t), a.ClientURL}}, "1")
	must(t, err)
	// The long timeout distinguishes a busy machine from a client that waits for the unresponsive member.
	c.(*client).readTimeout = time.Minute
	start := time.Now()
	if list, err := c.MemberList(t.Context()); err != nil || len(list.Members) != 1 {
		t.Errorf("the list is %+v, %v", list, err)
	}
	if elapsed := time.Since(start); elapsed > time.Minute/2 {
		t.Errorf("a hung member held the list up for %s", elapsed)
	}
	if _, err := c.AddLearner(t.Context(), "http://"+freeport.Address(t)); err != nil {
		t.Errorf("adding: %v", err)
	}
	unreachableClient, err := pool.Get("x", Target{Endpoints: []string{"http://" + freeport.Address(t)}}, "1")
	must(t, err)
	if _, err := unreachableClient.MemberList(t.Context()); err == nil || !IsRetryable(err) {
		t.Errorf("with no reachable member, MemberList returned %v", err)
	}
	if err := unreachableClient.Remove(t.Context(), 1); !errors.Is(err, errNoVoterReachable) {
		t.Errorf("with no reachable member, Remove returned %v", err)
	}
}

// TestIsRetryable verifies that only transient errors are retryable.
func TestIsRetryable(t *testing.T) {
	t.Parallel()
	for _, err := range []error{
		nil, errors.New("x"), rpctypes.ErrPermissionDenied, rpctypes.ErrMemberBadURLs, rpctypes.ErrBadLeaderTransferee, rpctypes.ErrCorrupt,
	} {
		if IsRetryable(err) {
			t.Errorf("%v must not be retryable", err)
		}
	}
	for _, err := range []error{
		context.DeadlineExceeded, rpctypes.ErrNoLeader, rpctypes.ErrGRPCLeaderChanged, errors.New("etcdserver: request timed out, leader transfer took too long"),
	} {
		if !IsRetryable(fmt.Errorf("wrapped: %w", err)) {
			t.Errorf("%v must be retryable", err)
		}
	}
}

// TestAuthErrorIsRecognized verifies that a read that etcd rejects after `auth enable` is reported as unauthorized, so
// that it is not mistaken for quorum loss.
func TestAuthErrorIsRecognized(t *testing.T) {
	t.Parallel()
	m, c := startSingleMember(t)
	realetcd.EnableAuthWithReader(t, newRawClient(t, m), "reader", "/")
	if _, err := c.MemberList(t.Context()); !IsUnauthorized(err) {
		t.Errorf("the member list gives %v", err)
	}
}
