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

// insist repeats a change while etcd refuses it for now, and returns how often.
func insist(t *testing.T, change func() error) (refused int) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); ; refused++ {
		err := change()
		if err == nil {
			return refused
		}
		if !NotYet(err) || time.Now().After(deadline) {
			t.Fatalf("after %d refusals: %v", refused, err)
		}
		<-time.After(20 * time.Millisecond)
	}
}

// alone starts a cluster of one, and connects to it.
func alone(t *testing.T) (*realetcd.Member, Changer) {
	t.Helper()
	m := realetcd.New(t, "a")
	m.Start(t, t.TempDir(), embed.ClusterStateFlagNew, "a="+m.Peer)
	return m, connect(t, m.Client)
}

// connect returns a client of these endpoints, for as long as the test lasts.
func connect(t *testing.T, endpoints ...string) Changer {
	t.Helper()
	pool := NewPool()
	t.Cleanup(func() { pool.Drop("x") })
	c, err := pool.Get("x", Target{Endpoints: endpoints}, "1")
	must(t, err)
	return c
}

// application is a client of a member, as users have one.
func application(t *testing.T, m *realetcd.Member) *clientv3.Client {
	t.Helper()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{m.Client}})
	must(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// overwrite writes a key ten times, and returns the last revision.
func overwrite(t *testing.T, m *realetcd.Member) int64 {
	t.Helper()
	client := application(t, m)
	for i := range 10 {
		_, err := client.Put(t.Context(), "key", fmt.Sprint(i))
		must(t, err)
	}
	return m.Server.KV().Rev()
}

// A cluster of one grows to two and moves onto the second member, with every
// refusal on the way being one that passes.
func TestChangesOfARealCluster(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	a, b := realetcd.New(t, "a"), realetcd.New(t, "b")
	a.Start(t, dir, embed.ClusterStateFlagNew, "a="+a.Peer)

	pool := NewPool()
	defer pool.Drop("x")
	get := func(endpoints ...string) Changer {
		c, err := pool.Get("x", Target{Endpoints: endpoints}, "1")
		must(t, err)
		return c
	}
	idA := etcd.MemberID(a.Server.MemberID())
	idB, err := get(a.Client).AddLearner(ctx, b.Peer)
	must(t, err)
	_, err = get(a.Client).AddLearner(ctx, b.Peer)
	// An ID is made of the peer URL and the second: within one it is the same.
	if !errors.Is(err, rpctypes.ErrPeerURLExist) && !errors.Is(err, rpctypes.ErrMemberExist) || !NotYet(err) {
		t.Errorf("adding the same peer twice gave %v", err)
	}
	_, err = get(a.Client).AddLearner(ctx, "http://127.0.0.1:1")
	if !errors.Is(err, rpctypes.ErrTooManyLearners) || !NotYet(err) {
		t.Errorf("adding a second learner gave %v", err)
	}
	if err := get(a.Client).Promote(ctx, idB); !errors.Is(err, rpctypes.ErrMemberLearnerNotReady) || !NotYet(err) {
		t.Errorf("promoting a learner that never started gave %v", err)
	}

	met := time.Now()
	// No connection is older than this: until etcd's own five seconds are over
	// it must refuse. On a machine that takes longer it may accept.
	soon := func() bool { return time.Since(met) < 5*time.Second }
	b.Start(t, dir, embed.ClusterStateFlagExisting, fmt.Sprintf("a=%s,b=%s", a.Peer, b.Peer))
	both := get(b.Client, a.Client)
	insist(t, func() error { return both.Promote(ctx, idB) })
	// A voter that lags behind the leader is told so instead.
	err = both.Promote(ctx, idB)
	if !errors.Is(err, rpctypes.ErrMemberNotLearner) && !errors.Is(err, rpctypes.ErrMemberLearnerNotReady) || !NotYet(err) {
		t.Errorf("promoting a voter gave %v", err)
	}
	third, err := both.AddLearner(ctx, "http://127.0.0.1:1")
	switch {
	case err == nil && soon():
		t.Error("a member was added while two had just met: the strict check is off")
	case err == nil:
		insist(t, func() error { return both.Remove(ctx, third) })
	case !errors.Is(err, rpctypes.ErrUnhealthy) || !NotYet(err):
		t.Errorf("adding a member while two have just met gave %v", err)
	}
	if err := both.MoveLeader(ctx, idB, idA); !NotYet(err) {
		t.Errorf("moving leadership from a follower gave %v", err)
	}
	insist(t, func() error { return both.MoveLeader(ctx, idA, idB) })
	if lead := etcd.MemberID(b.Server.Lead()); lead != idB {
		t.Errorf("%s leads, not %s", lead, idB)
	}
	if err := both.Disarm(ctx, idA); err != nil {
		t.Errorf("disarming what is not armed: %v", err)
	}
	before := b.Server.CommittedIndex()
	if err := both.WriteNoOp(ctx); err != nil || b.Server.CommittedIndex() <= before {
		t.Errorf("no entry was committed: %v", err)
	}
	// Only b is asked: a plain etcd panics if it is asked for its status once it is removed.
	remove := func() error { return ignoring(get(b.Client).Remove(ctx, idA), rpctypes.ErrMemberNotFound) } // an answer may be lost
	if n := insist(t, remove); n == 0 && soon() {
		t.Error("a member that has been connected for a moment only was removed at once: the strict check is off")
	}
	list, err := get(b.Client).MemberList(ctx)
	if err != nil || len(list.Members) != 1 || list.Members[0].ID != idB || list.Members[0].IsLearner || list.ClusterID != etcd.ClusterID(b.Server.Cluster().ID()) {
		t.Errorf("the list is %+v, %v", list, err)
	}
	if err := get(b.Client).Remove(ctx, idA); !errors.Is(err, rpctypes.ErrMemberNotFound) || !NotYet(err) {
		t.Errorf("removing twice gave %v", err)
	}
}

// A member that is not there delays neither questions nor changes, and with
// none there the error says so.
func TestSomebodyIsAway(t *testing.T) {
	t.Parallel()
	a := realetcd.New(t, "a")
	a.Start(t, t.TempDir(), embed.ClusterStateFlagNew, "a="+a.Peer)
	hung, err := net.Listen("tcp", "127.0.0.1:0") // takes connections and says nothing
	must(t, err)
	defer func() { _ = hung.Close() }()
	pool := NewPool()
	defer pool.Drop("x")
	c, err := pool.Get("x", Target{Endpoints: []string{"http://" + hung.Addr().String(), "http://" + freeport.Address(t), a.Client}}, "1")
	must(t, err)
	// With so much time to ask, a busy machine is told from one that waits for the hung member.
	c.(*client).asking = time.Minute
	began := time.Now()
	if list, err := c.MemberList(t.Context()); err != nil || len(list.Members) != 1 {
		t.Errorf("the list is %+v, %v", list, err)
	}
	if took := time.Since(began); took > time.Minute/2 {
		t.Errorf("a hung member held the list up for %s", took)
	}
	if _, err := c.AddLearner(t.Context(), "http://"+freeport.Address(t)); err != nil {
		t.Errorf("adding: %v", err)
	}
	none, err := pool.Get("x", Target{Endpoints: []string{"http://" + freeport.Address(t)}}, "1")
	must(t, err)
	if _, err := none.MemberList(t.Context()); err == nil || !NotYet(err) {
		t.Errorf("nobody answers, and the list gave %v", err)
	}
	if err := none.Remove(t.Context(), 1); !errors.Is(err, errNobodyAnswers) {
		t.Errorf("nobody answers, and removing gave %v", err)
	}
}

// What does not pass by itself is no "not yet".
func TestNotYet(t *testing.T) {
	t.Parallel()
	for _, err := range []error{nil, errors.New("x"), rpctypes.ErrPermissionDenied, rpctypes.ErrMemberBadURLs, rpctypes.ErrBadLeaderTransferee, rpctypes.ErrCorrupt} {
		if NotYet(err) {
			t.Errorf("%v passes by itself", err)
		}
	}
	for _, err := range []error{context.DeadlineExceeded, rpctypes.ErrNoLeader, rpctypes.ErrGRPCLeaderChanged, errors.New("etcdserver: request timed out, leader transfer took too long")} {
		if !NotYet(fmt.Errorf("wrapped: %w", err)) {
			t.Errorf("%v does not pass", err)
		}
	}
}

// After `auth enable` etcd refuses the operator's read. That is no lost quorum.
func TestAuthenticationIsTold(t *testing.T) {
	t.Parallel()
	m, c := alone(t)
	realetcd.OnlyReads(t, application(t, m), "reader", "/")
	if _, err := c.MemberList(t.Context()); !Unauthorized(err) {
		t.Errorf("the member list gives %v", err)
	}
}
