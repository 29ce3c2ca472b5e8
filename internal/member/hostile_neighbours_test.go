package member

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/emptypb"
)

// This file has the cases of TestHostileClient about revocation, and about users that share a cluster.

func (m *sharedMember) grantLease(c *clientv3.Client) int64 {
	lease, err := c.Grant(m.ctx, 600)
	must(m.t, err)
	return int64(lease.ID)
}

// requireAllCallsRefused calls every method of this etcd release that needs a user.
func (m *sharedMember) requireAllCallsRefused(ctx context.Context, c *clientv3.Client, text string) {
	m.t.Helper()
	methods := []string{"/v3lockpb.Lock/Lock", "/v3electionpb.Election/Observe"}
	for name, service := range v3rpc.Server(m.member.View().Server.Server, nil, nil).GetServiceInfo() {
		for _, method := range service.Methods {
			if strings.HasPrefix(name, "etcdserverpb") && method.Name != "Authenticate" && method.Name != "Watch" {
				methods = append(methods, "/"+name+"/"+method.Name)
			}
		}
	}
	for _, method := range methods {
		m.requireRefused(text, func() error {
			stream, err := c.ActiveConnection().NewStream(ctx, &grpc.StreamDesc{ClientStreams: true}, method)
			must(m.t, err)
			_, _ = stream.SendMsg(&emptypb.Empty{}), stream.CloseSend()
			return fmt.Errorf("%s: %w", method, stream.RecvMsg(&emptypb.Empty{}))
		})
	}
	if response := <-c.Watch(ctx, "/blue/k", clientv3.WithCreatedNotify()); response.Err() == nil {
		m.t.Error("a watch was created")
	}
}

// openStreams opens a watch and a lease renewal. The result checks that the member has ended both.
func (m *sharedMember) openStreams(ctx context.Context, c *clientv3.Client) (requireEnded func()) {
	watch, err := pb.NewWatchClient(c.ActiveConnection()).Watch(ctx)
	must(m.t, err)
	must(m.t, watch.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte("/blue/k")}}}))
	m.succeed(watch.Recv())
	renewal := &pb.LeaseKeepAliveRequest{ID: m.grantLease(m.root)}
	renewals, err := pb.NewLeaseClient(c.ActiveConnection()).LeaseKeepAlive(ctx)
	must(m.t, err)
	must(m.t, renewals.Send(renewal))
	m.succeed(renewals.Recv())
	return func() {
		putKey(m.t, m.root, "/blue/k", "secret")
		_ = renewals.Send(renewal)
		for _, stream := range []grpc.ClientStream{watch, renewals} {
			if err := stream.RecvMsg(&emptypb.Empty{}); !strings.Contains(fmt.Sprint(err), "have changed") {
				m.t.Errorf("a revoked stream has %v", err)
			}
		}
	}
}

func (m *sharedMember) logIn(user string) context.Context {
	login, err := m.root.Authenticate(m.ctx, user, "secret")
	must(m.t, err)
	return metadata.AppendToOutgoingContext(m.ctx, "token", login.Token)
}

func testDeletedUser(_ *testing.T, m *sharedMember) {
	token, nameless := m.logIn("blue"), etcdClientWithTLS(m.t, m.tlsOf(""), m.pod)
	requireCertificateEnded, requireTokenEnded := m.openStreams(m.ctx, m.blue), m.openStreams(token, nameless)
	m.succeed(m.root.UserDelete(m.ctx, "blue"))
	requireCertificateEnded()
	requireTokenEnded()
	m.requireAllCallsRefused(m.ctx, m.blue, m.overPlaintext("invalid auth token", "permission denied"))
	m.requireAllCallsRefused(m.ctx, nameless, m.overPlaintext("user name is empty", "permission denied"))
	m.requireAllCallsRefused(token, nameless, "invalid auth token")

	web := m.webClient("blue")
	web.requireRefusal("/metrics", "", m.overPlaintext("user name is empty", "permission denied"))
	web.requireRefusal("/v3/auth/status", "{}", "user name is empty")
	web.requireOK("/version", "", "etcdserver")
	web.requireOK("/health", "", `"health":"true"`)
	web.requireOK("/readyz/linearizable_read", "", "ok")
	web.logIn("green")
	web.requireOK("/metrics", "", "etcd_server_has_leader")
	m.succeed(m.blue.Authenticate(token, "green", "secret"))
}

func testChangedPassword(t *testing.T, m *sharedMember) {
	m.succeed(m.root.UserGrantRole(m.ctx, "blue", "root"))
	token := m.logIn("blue")
	requireEnded := m.openStreams(token, m.blue)
	unaffected := m.green.Watch(m.logIn("green"), "/green/k", clientv3.WithCreatedNotify())
	<-unaffected
	m.succeed(m.root.UserChangePassword(m.ctx, "blue", "other"))
	requireEnded()
	m.requireAllCallsRefused(token, m.blue, "invalid auth token")
	putKey(t, m.green, "/green/k", "v")
	if response := <-unaffected; len(response.Events) != 1 {
		t.Errorf("the watch of another user has ended: %v", response.Err())
	}
}

func testLocksOfNeighbours(t *testing.T, m *sharedMember) {
	awaitCandidates := func(name string, count int64) {
		waitFor(t, fmt.Sprint(count, " keys of ", name), func() bool {
			keys, err := m.root.Get(m.ctx, name+"/", clientv3.WithPrefix())
			return err == nil && keys.Count == count
		})
	}
	var releases []func()
	for user, c := range map[string]*clientv3.Client{"/blue/": m.blue, "/green/": m.green} {
		for name, acquire := range map[string]func(context.Context, int64) (any, error){
			user + "lock": func(ctx context.Context, lease int64) (any, error) {
				return v3lockpb.NewLockClient(c.ActiveConnection()).Lock(ctx, &v3lockpb.LockRequest{Name: []byte(user + "lock"), Lease: lease})
			},
			user + "election": func(ctx context.Context, lease int64) (any, error) {
				return v3electionpb.NewElectionClient(c.ActiveConnection()).Campaign(ctx, &v3electionpb.CampaignRequest{Name: []byte(user + "election"), Lease: lease})
			},
		} {
			holder, waited := m.grantLease(c), make(chan error, 1)
			m.succeed(acquire(m.ctx, holder))
			token := m.logIn(strings.Trim(user, "/"))
			go func() { _, err := acquire(token, 0); waited <- err }()
			awaitCandidates(name, 2)
			impatient, giveUp := context.WithCancel(m.ctx)
			go func() { _, _ = acquire(impatient, m.grantLease(c)) }()
			awaitCandidates(name, 3)
			putKey(t, c, user+"k", "v")
			giveUp()
			awaitCandidates(name, 2)
			releases = append(releases, func() { m.succeed(c.Revoke(m.ctx, clientv3.LeaseID(holder))); must(t, <-waited) })
		}
	}
	m.addUser("red") // raises the auth revision under the waiting calls
	for _, release := range slices.Backward(releases) {
		release()
	}

	session, err := concurrency.NewSession(m.blue)
	must(t, err)
	mutex, election := concurrency.NewMutex(session, "/blue/mutex"), concurrency.NewElection(session, "/blue/leader")
	must(t, errors.Join(mutex.Lock(m.ctx), mutex.Unlock(m.ctx), election.Campaign(m.ctx, "a"), election.Proclaim(m.ctx, "b"), election.Resign(m.ctx)))
	m.succeed(concurrency.NewSTM(m.blue, func(s concurrency.STM) error { s.Put("/blue/k", s.Get("/blue/k")+s.Get("/blue/l")); return nil }))
	must(t, session.Close())
}

func testLeasesOfNeighbours(t *testing.T, m *sharedMember) {
	m.grantLease(m.blue)
	m.grantLease(m.green)
	m.requireRefused("permission denied", func() error { _, err := m.blue.Leases(m.ctx); return err })
	for _, name := range []string{"/green/a", "/green/b"} {
		m.succeed(v3lockpb.NewLockClient(m.green.ActiveConnection()).Lock(m.ctx, &v3lockpb.LockRequest{Name: []byte(name)}))
	}
	all, err := m.root.Leases(m.ctx)
	must(t, err)
	highBits := map[clientv3.LeaseID]bool{}
	for _, lease := range all.Leases {
		highBits[lease.ID>>24] = true
	}
	if len(highBits) != 4 {
		t.Errorf("the IDs can be guessed: %x", all.Leases)
	}
	if chosen, err := pb.NewLeaseClient(m.blue.ActiveConnection()).LeaseGrant(m.ctx, &pb.LeaseGrantRequest{ID: 7, TTL: 60}); chosen.GetID() != 7 {
		t.Errorf("a client cannot choose the ID: %v, %v", chosen, err)
	}
}
