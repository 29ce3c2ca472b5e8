package fleet

import (
	"context"
	"errors"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// etcdHandler returns the gRPC server that all members share. The context of a call names its member.
var etcdHandler = sync.OnceValue(func() *grpc.Server {
	server := grpc.NewServer(grpc.UnaryInterceptor(callWithLock))
	pb.RegisterClusterServer(server, etcdServer{})
	pb.RegisterMaintenanceServer(server, etcdServer{})
	return server
})

// callWithLock runs a call under its cluster's lock. Without a quorum the call hangs, as in etcd.
func callWithLock(ctx context.Context, request any, _ *grpc.UnaryServerInfo, call grpc.UnaryHandler) (any, error) {
	c := ctx.Value(memberKey{}).(*member).cluster
	c.mu.Lock()
	response, err := call(ctx, request)
	c.mu.Unlock()
	if errors.Is(err, context.DeadlineExceeded) {
		<-ctx.Done()
	}
	if etcdErr, ok := errors.AsType[rpctypes.EtcdError](err); ok {
		err = status.Error(etcdErr.Code(), etcdErr.Error())
	}
	return response, err
}

// etcdServer serves the calls that observe a cluster, replace a member and move the leader.
type etcdServer struct {
	pb.UnimplementedClusterServer
	pb.UnimplementedMaintenanceServer
}

func resolveCall(ctx context.Context) (*Cluster, *pb.ResponseHeader) {
	m := ctx.Value(memberKey{}).(*member)
	r := m.cluster.raft
	return m.cluster, &pb.ResponseHeader{ClusterId: uint64(r.id), MemberId: uint64(m.id()), Revision: r.revision, RaftTerm: r.term}
}

func (etcdServer) MemberList(ctx context.Context, _ *pb.MemberListRequest) (*pb.MemberListResponse, error) {
	c, header := resolveCall(ctx)
	list, err := c.raft.MemberList(ctx)
	if err != nil {
		return nil, err
	}
	setIfZero(&c.stats.FirstMemberList)
	response := &pb.MemberListResponse{Header: header}
	for _, m := range list.Members {
		response.Members = append(response.Members, &pb.Member{
			ID: uint64(m.ID), Name: string(m.Name), PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, IsLearner: m.IsLearner,
		})
	}
	return response, nil
}

func (etcdServer) MemberAdd(ctx context.Context, r *pb.MemberAddRequest) (*pb.MemberAddResponse, error) {
	c, header := resolveCall(ctx)
	id, err := c.raft.AddLearner(ctx, r.PeerURLs[0])
	return &pb.MemberAddResponse{Header: header, Member: &pb.Member{ID: uint64(id)}}, err
}

func (etcdServer) MemberPromote(ctx context.Context, r *pb.MemberPromoteRequest) (*pb.MemberPromoteResponse, error) {
	c, header := resolveCall(ctx)
	defer c.propagateChange()
	return &pb.MemberPromoteResponse{Header: header}, c.raft.Promote(ctx, etcd.MemberID(r.ID))
}

func (etcdServer) MemberRemove(ctx context.Context, r *pb.MemberRemoveRequest) (*pb.MemberRemoveResponse, error) {
	c, header := resolveCall(ctx)
	if err := c.raft.Remove(ctx, etcd.MemberID(r.ID)); err != nil {
		return nil, err
	}
	c.stats.Removals++
	c.propagateChange()
	return &pb.MemberRemoveResponse{Header: header}, nil
}

func (etcdServer) Status(ctx context.Context, _ *pb.StatusRequest) (*pb.StatusResponse, error) {
	c, header := resolveCall(ctx)
	entry, _ := c.raft.Members().ByID(etcd.MemberID(header.MemberId))
	return &pb.StatusResponse{Header: header, Leader: uint64(c.leader()), RaftTerm: c.raft.term, IsLearner: entry.IsLearner}, nil
}

func (etcdServer) MoveLeader(ctx context.Context, r *pb.MoveLeaderRequest) (*pb.MoveLeaderResponse, error) {
	c, header := resolveCall(ctx)
	return &pb.MoveLeaderResponse{Header: header}, c.raft.MoveLeader(ctx, etcd.MemberID(header.MemberId), etcd.MemberID(r.TargetID))
}
