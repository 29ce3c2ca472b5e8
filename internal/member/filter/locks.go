package filter

import (
	"context"
	"strconv"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.etcd.io/etcd/server/v3/proxy/grpcproxy/adapter"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// RegisterLockServices registers etcd's Lock and Election services so that each call acts as its own user. etcd gives all
// calls one in-process client. Its watches share a stream with the identity of the first caller, and it removes the key of
// a caller that gives up without any identity.
//
// Affects: etcd 3.5, 3.6 and 3.7 (https://github.com/etcd-io/etcd/issues/14850 has a similar symptom).
// Tests: TestHostileClient/locks.
func (f *Filter) RegisterLockServices(server *grpc.Server) {
	shared := v3client.New(f.etcd)
	shared.KV = clientv3.NewKVFromKVClient(adapter.KvServerToKvClient(filteredKV{v3rpc.NewQuotaKVServer(f.etcd), f}), shared)
	shared.Watcher = &separateWatches{Watcher: shared.Watcher}
	shared.Lease = randomLeases{shared.Lease, v3rpc.NewQuotaLeaseServer(f.etcd), f}
	go func() { // The client's goroutines would outlive etcd.
		<-f.etcd.StopNotify()
		_ = shared.Close()
	}()
	v3lockpb.RegisterLockServer(server, lockServer{v3lock.NewLockServer(shared), shared})
	v3electionpb.RegisterElectionServer(server, electionServer{v3election.NewElectionServer(shared), shared})
}

// filteredKV forwards the requests of Lock and Election as those of their caller. Their transactions read all candidates, so they
// take part in its share of the time.
type filteredKV struct {
	pb.KVServer
	filter *Filter
}

func (k filteredKV) Txn(ctx context.Context, txn *pb.TxnRequest) (*pb.TxnResponse, error) {
	return forwardStep(k.filter, k.filter.newRequest(ctx, etcdrpc.TxnMethod, txn), k.KVServer.Txn)
}

func (k filteredKV) Range(ctx context.Context, read *pb.RangeRequest) (*pb.RangeResponse, error) {
	return forwardStep(k.filter, k.filter.newRequest(ctx, etcdrpc.RangeMethod, read), k.KVServer.Range)
}

func (k filteredKV) DeleteRange(ctx context.Context, deletion *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	r := k.filter.newRequest(ctx, "/etcdserverpb.KV/DeleteRange", deletion)
	r.releasesLock = true
	return forwardStep(k.filter, r, k.KVServer.DeleteRange)
}

// forwardStep forwards one request of a call that has passed the checks, possibly long ago.
func forwardStep[Request, Response any](f *Filter, r *request, next func(context.Context, Request) (*Response, error)) (*Response, error) {
	defer r.finish()
	if r.caller.Refusal != nil && !r.releasesLock {
		return nil, r.caller.Refusal
	}
	if err := f.chargeBlockingTime(r); err != nil {
		r.load.countRefusal(shareCheck)
		return nil, err
	}
	if err := f.limitSpace(r); err != nil {
		r.load.countRefusal(spaceCheck)
		return nil, err
	}
	response, err := f.forward(r, func(ctx context.Context, message any) (any, error) { return next(ctx, message.(Request)) })
	typed, _ := response.(*Response)
	return typed, err
}

// separateWatches gives each watch a stream of its own. The client chooses streams by outgoing metadata.
type separateWatches struct {
	clientv3.Watcher
	count atomic.Uint64
}

func (w *separateWatches) Watch(ctx context.Context, key string, options ...clientv3.OpOption) clientv3.WatchChan {
	updates := w.Watcher.Watch(metadata.AppendToOutgoingContext(ctx, "stream", strconv.FormatUint(w.count.Add(1), 10)), key, options...)
	end, isObserver := ctx.Value(endObserverKey{}).(func())
	if !isObserver { // A call that waits for a lock reads its watch at once.
		return updates
	}

	bounded := make(chan clientv3.WatchResponse)
	go boundBacklog(ctx, updates, bounded, end)
	return bounded
}

// randomLeases is assignLeaseID for the lease that etcd grants to a call that names none.
type randomLeases struct {
	clientv3.Lease
	server pb.LeaseServer
	filter *Filter
}

func (l randomLeases) Grant(ctx context.Context, ttl int64) (*clientv3.LeaseGrantResponse, error) {
	r := l.filter.newRequest(ctx, "/etcdserverpb.Lease/LeaseGrant", &pb.LeaseGrantRequest{ID: newLeaseID(), TTL: ttl})
	granted, err := forwardStep(l.filter, r, l.server.LeaseGrant)
	if err != nil {
		return nil, err
	}
	return &clientv3.LeaseGrantResponse{ResponseHeader: granted.Header, ID: clientv3.LeaseID(granted.ID), TTL: granted.TTL}, nil
}

// newCallerClient returns a client whose own context, which etcd uses to clean up, has the credentials of a call.
// It needs no Close.
func newCallerClient(ctx context.Context, shared *clientv3.Client) *clientv3.Client {
	c := clientv3.NewCtxClient(context.WithoutCancel(ctx))
	c.KV, c.Lease, c.Watcher = shared.KV, shared.Lease, shared.Watcher
	return c
}

type lockServer struct {
	v3lockpb.LockServer
	shared *clientv3.Client
}

func (s lockServer) Lock(ctx context.Context, r *v3lockpb.LockRequest) (*v3lockpb.LockResponse, error) {
	return v3lock.NewLockServer(newCallerClient(ctx, s.shared)).Lock(ctx, r)
}

type electionServer struct {
	v3electionpb.ElectionServer
	shared *clientv3.Client
}

func (s electionServer) Campaign(ctx context.Context, r *v3electionpb.CampaignRequest) (*v3electionpb.CampaignResponse, error) {
	return v3election.NewElectionServer(newCallerClient(ctx, s.shared)).Campaign(ctx, r)
}
