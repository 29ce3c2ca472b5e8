package member

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/test/tier"
)

// TestRevokedWhileWaiting verifies that a request acts with the users as they are then, and that only a change of its own user fails it.
func TestRevokedWhileWaiting(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"for a lock": testRevokedAtLock, "on a lagging follower": testRevokedAdministrator, "other users change": testOtherUsersChange,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

const invalidToken = "invalid auth token"

// TestRevokedWhileWaitingForShare is TestRevokedWhileWaiting for requests that wait for their user's share of time.
func TestRevokedWhileWaitingForShare(t *testing.T) {
	tier.Declare(t, 14*tier.Seconds, tier.MainPath, tier.FullSpeed)
	t.Parallel()
	m := newSharedMember(t)
	costly, token := txnOf(m.compareLargeValue("/blue/k", 50), clientv3.OpGet("/blue/secret")), m.logIn("blue")
	var finished, refused atomic.Int64
	var senders sync.WaitGroup
	for range 40 {
		senders.Go(func() {
			defer finished.Add(1)
			switch response, err := m.blue.Do(token, costly); {
			case strings.Contains(fmt.Sprint(err), invalidToken):
				refused.Add(1)
			case err != nil || response.Txn().Responses[1].GetResponseRange().Count > 0:
				t.Errorf("the old token reads a later value, or has %v", err)
			}
		})
	}
	waitFor(t, "the first transaction", func() bool { return finished.Load() > 0 })
	m.succeed(m.root.UserChangePassword(m.ctx, "blue", "another"))
	putKey(t, m.root, "/blue/secret", "v")
	if senders.Wait(); refused.Load() == 0 {
		t.Error("no transaction has waited")
	}
}

func testRevokedAtLock(t *testing.T) {
	m := newSharedMember(t)
	locks, holder, token, waited := v3lockpb.NewLockClient(m.blue.ActiveConnection()), m.grantLease(m.root), m.logIn("blue"), make(chan error, 1)
	countCandidates := func() int64 {
		keys, err := m.root.Get(m.ctx, "/blue/lock/", clientv3.WithPrefix())
		must(t, err)
		return keys.Count
	}
	m.succeed(locks.Lock(m.ctx, &v3lockpb.LockRequest{Name: []byte("/blue/lock"), Lease: holder}))
	go func() {
		_, err := locks.Lock(token, &v3lockpb.LockRequest{Name: []byte("/blue/lock")})
		waited <- err
	}()
	waitFor(t, "the second candidate", func() bool { return countCandidates() == 2 })
	m.succeed(m.root.UserChangePassword(m.ctx, "blue", "another"))
	m.succeed(m.root.Revoke(m.ctx, clientv3.LeaseID(holder)))
	if err := <-waited; !strings.Contains(fmt.Sprint(err), invalidToken) || countCandidates() != 0 {
		t.Errorf("the old token has %v, and leaves %d candidates", err, countCandidates())
	}
}

func testRevokedAdministrator(t *testing.T) {
	pods := newFormedCluster(t, 3, withCheapPasswords)
	leader, follower := pods[0], pods[1]
	for i, p := range pods {
		if report := p.report().Etcd; report.Leader == report.MemberID {
			leader, follower = p, pods[(i+1)%len(pods)]
		}
	}
	leader.enablePasswords()
	root, behind := leader.etcd(), pb.NewAuthClient(etcdClientWithTLS(t, follower.cas.client.clientTLS(""), follower).ActiveConnection())
	leader.succeed(root.UserAdd(t.Context(), "administrator", "secret"))
	leader.succeed(root.UserGrantRole(t.Context(), "administrator", "root"))
	token := metadata.AppendToOutgoingContext(t.Context(), "token", follower.logInOnce("administrator"))
	leader.succeed(behind.UserList(token, &pb.AuthUserListRequest{}))

	database := follower.member.View().Server.Server.Backend().BatchTx()
	database.Lock() // The follower now applies nothing.
	unlock := sync.OnceFunc(database.Unlock)
	defer unlock()
	leader.succeed(root.UserChangePassword(t.Context(), "administrator", "another"))
	const requests = `quorate_member_user_requests_total{user="administrator"}`
	before, added := leader.readMetric(requests), make(chan error, 1)
	go func() {
		_, err := behind.UserAdd(token, &pb.AuthUserAddRequest{Name: "intruder", Password: "secret"})
		added <- err
	}()
	waitFor(t, "the request", func() bool { return leader.readMetric(requests) > before })
	putKey(t, root, "k", "v") // A proposal of the follower would be in the log by now.
	unlock()
	addErr := <-added
	if _, err := root.UserGet(t.Context(), "intruder"); err == nil || !strings.Contains(fmt.Sprint(addErr), invalidToken) {
		t.Errorf("the old token adds a user with %v, which then has %v", addErr, err)
	}
}

func testOtherUsersChange(t *testing.T) {
	m := newSharedMember(t)
	conn, token, lease := m.blue.ActiveConnection(), m.logIn("blue"), m.grantLease(m.blue)
	renewals, err := pb.NewLeaseClient(conn).LeaseKeepAlive(token)
	must(t, err)
	for _, txn := range leasedPuts("/blue/leased/", 2000, lease) { // etcd checks each key for a renewal, so a change often comes between.
		must(t, m.do(m.root, txn)())
	}
	changing, stop := context.WithCancel(m.ctx)
	var clients errgroup.Group
	for _, step := range []func() error{
		func() error {
			return errors.Join(renewals.Send(&pb.LeaseKeepAliveRequest{ID: lease}), renewals.RecvMsg(&pb.LeaseKeepAliveResponse{}))
		},
		func() error {
			held, err := v3lockpb.NewLockClient(conn).Lock(token, &v3lockpb.LockRequest{Name: []byte("/blue/lock")})
			if err == nil {
				_, err = v3lockpb.NewLockClient(conn).Unlock(token, &v3lockpb.UnlockRequest{Key: held.Key})
			}
			return err
		},
		func() error {
			won, err := v3electionpb.NewElectionClient(conn).Campaign(token, &v3electionpb.CampaignRequest{Name: []byte("/blue/election")})
			if err == nil {
				_, err = v3electionpb.NewElectionClient(conn).Resign(token, &v3electionpb.ResignRequest{Leader: won.Leader})
			}
			return err
		},
	} {
		clients.Go(func() (err error) {
			for err == nil && changing.Err() == nil {
				err = step()
			}
			return err
		})
	}
	for i := range 40 {
		m.succeed(m.root.RoleAdd(m.ctx, fmt.Sprint("role-", i)))
	}
	stop()
	must(t, clients.Wait())
}
