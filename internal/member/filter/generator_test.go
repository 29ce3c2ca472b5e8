package filter

import (
	"crypto/sha256"
	"math"
	"math/rand/v2"
	"strings"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// generator makes requests from few keys and many edge cases, so that they collide. The bytes of the fuzzer's input make
// the first choices, and seed the others.
type generator struct {
	script   []byte
	random   *rand.Rand
	revision int64 // etcd's current revision
	// rarity makes edge cases less frequent. With many of them, etcd refuses nearly every large transaction.
	rarity int
}

func newGenerator(input []byte) *generator {
	return &generator{script: input, rarity: 1, random: rand.New(rand.NewChaCha8(sha256.Sum256(input)))}
}

func (g *generator) choose(n int) int {
	if len(g.script) == 0 {
		return g.random.IntN(n)
	}
	choice := int(g.script[0]) % n
	g.script = g.script[1:]
	return choice
}

func (g *generator) oneIn(n int) bool { return g.choose(n) == n-1 }

func pick[T any](g *generator, values ...T) T { return values[g.choose(len(values))] }

// rarely returns usual, or one of the edge cases once in n times.
func rarely[T any](g *generator, n int, usual T, edges ...T) T {
	if g.oneIn(n * g.rarity) {
		return pick(g, edges...)
	}
	return usual
}

var usualKeys = []string{"a/1", "a/2", "a/3", "a/4", "a/5", "a/1/1"}

func (g *generator) key() []byte {
	return []byte(rarely(g, 8, pick(g, usualKeys...), "", "\x00", "a/", "a0", "b/1", "b/2", "\xff", "a/1\x00"))
}

func (g *generator) rangeEnd() []byte {
	return []byte(rarely(g, 5, pick(g, "", "", "\x00", "\x00", "a0", "a/3"), "a/", "\xff", "\x00\x00"))
}

func (g *generator) leaseID() int64 { return pick[int64](g, 0, 1, 2, -1, math.MaxInt64, math.MinInt64) }

func (g *generator) pastRevision() int64 {
	return pick(g, g.revision, g.revision-1, g.revision-5, g.revision+1, 0, 1, -1, -2, math.MaxInt64, math.MinInt64)
}

func (g *generator) enum(values int) int32 { return rarely(g, 30, int32(g.choose(values)), -1, 99) }

func (g *generator) name() string {
	return pick(g, "x", "x", "y", "", "\x00", "\xff", strings.Repeat("n", 40<<10))
}

func (g *generator) read() *pb.RangeRequest {
	return &pb.RangeRequest{
		Key: g.key(), RangeEnd: g.rangeEnd(), Revision: rarely(g, 5, 0, g.pastRevision()), Limit: pick[int64](g, 0, 1, -1, math.MaxInt64),
		SortOrder: pb.RangeRequest_SortOrder(g.enum(3)), SortTarget: pb.RangeRequest_SortTarget(g.enum(5)),
		KeysOnly: g.oneIn(4), CountOnly: g.oneIn(4), Serializable: g.oneIn(2), MinModRevision: rarely(g, 5, 0, g.pastRevision()),
	}
}

func (g *generator) put() *pb.PutRequest {
	put := &pb.PutRequest{Key: g.key(), PrevKv: g.oneIn(3), IgnoreValue: g.oneIn(6), IgnoreLease: g.oneIn(6), Lease: rarely(g, 4, 0, g.leaseID())}
	if !put.IgnoreValue {
		put.Value = []byte{byte(g.choose(256))}
	}
	return put
}

func (g *generator) deleteRange() *pb.DeleteRangeRequest {
	return &pb.DeleteRangeRequest{Key: g.key(), RangeEnd: g.rangeEnd(), PrevKv: g.oneIn(3)}
}

func (g *generator) txn(levels int) *pb.TxnRequest {
	txn := &pb.TxnRequest{Success: g.operations(levels, pick(g, 2, 2, 3, 3, 1)), Failure: g.operations(levels, pick(g, 0, 0, 1, 2))}
	for range pick(g, 0, 0, 1, 2) {
		txn.Compare = append(txn.Compare, &pb.Compare{
			Key: g.key(), RangeEnd: g.rangeEnd(), Result: pb.Compare_CompareResult(g.enum(4)), Target: pb.Compare_CompareTarget(g.enum(5)),
		})
	}
	return txn
}

func (g *generator) operations(levels, count int) (operations []*pb.RequestOp) {
	for range count {
		switch kind := g.choose(7); {
		case g.oneIn(100):
			operations = append(operations, &pb.RequestOp{})
		case kind == 0:
			operations = append(operations, asOperation(g.read()))
		case kind <= 2:
			operations = append(operations, asOperation(g.deleteRange()))
		case kind == 3 && levels > 1:
			operations = append(operations, asOperation(g.txn(levels-1)))
		default:
			operations = append(operations, asOperation(g.put()))
		}
	}
	return operations
}

func asOperation(message any) *pb.RequestOp {
	switch m := message.(type) {
	case *pb.RangeRequest:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: m}}
	case *pb.PutRequest:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: m}}
	case *pb.DeleteRangeRequest:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: m}}
	default:
		return &pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: m.(*pb.TxnRequest)}}
	}
}

func (g *generator) watch() *pb.WatchRequest {
	switch id := pick[int64](g, 0, 1, 2, -1, math.MaxInt64); g.choose(4) {
	case 0:
		return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: id}}}
	case 1:
		return rarely(g, 4, &pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}}, &pb.WatchRequest{})
	default:
		return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{
			Key: g.key(), RangeEnd: g.rangeEnd(), StartRevision: g.pastRevision(), WatchId: id, PrevKv: g.oneIn(2), Fragment: g.oneIn(2),
			Filters: []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_FilterType(g.enum(4))},
		}}}
	}
}

type rpc struct {
	method  string
	message any
}

func (g *generator) call() rpc {
	g.rarity = pick(g, 1, 5)
	switch g.choose(16) {
	case 0, 1: // Without this, deletes would leave few keys for the other requests.
		refill := &pb.TxnRequest{}
		for _, key := range usualKeys {
			refill.Success = append(refill.Success, asOperation(&pb.PutRequest{Key: []byte(key), Value: []byte{byte(g.choose(256))}}))
		}
		return rpc{"/etcdserverpb.KV/Txn", refill}
	case 2:
		return rpc{"/etcdserverpb.KV/Put", g.put()}
	case 3:
		return rpc{pick(g, "/etcdserverpb.KV/Range", "/etcdserverpb.KV/RangeStream"), g.read()}
	case 4:
		return rpc{"/etcdserverpb.KV/Compact", &pb.CompactionRequest{Revision: g.pastRevision(), Physical: g.oneIn(2)}}
	case 5:
		return rpc{etcdrpc.WatchMethod, g.watch()}
	case 6:
		return pick(g,
			rpc{"/etcdserverpb.Lease/LeaseGrant", &pb.LeaseGrantRequest{ID: g.leaseID(), TTL: pick[int64](g, 600, 9e9, math.MaxInt64)}},
			rpc{"/etcdserverpb.Lease/LeaseGrant", &pb.LeaseGrantRequest{ID: g.leaseID(), TTL: 600}},
			rpc{"/etcdserverpb.Lease/LeaseRevoke", &pb.LeaseRevokeRequest{ID: g.leaseID()}},
			rpc{"/etcdserverpb.KV/DeleteRange", g.deleteRange()})
	case 7, 8:
		return g.rareCall()
	default:
		return rpc{"/etcdserverpb.KV/Txn", g.txn(pick(g, 1, 1, 2, 3))}
	}
}

// rareCall leaves out the calls whose purpose is to stop writes or to change the membership.
func (g *generator) rareCall() rpc {
	leader := rarely(g, 5, &v3electionpb.LeaderKey{Name: g.key(), Key: g.key(), Rev: g.pastRevision(), Lease: g.leaseID()}, nil)
	permission := rarely(g, 5, &authpb.Permission{PermType: authpb.Permission_Type(g.enum(3)), Key: g.key(), RangeEnd: g.rangeEnd()}, nil)
	return pick(g,
		rpc{etcdrpc.KeepAliveMethod, &pb.LeaseKeepAliveRequest{ID: g.leaseID()}},
		rpc{"/etcdserverpb.Lease/LeaseTimeToLive", &pb.LeaseTimeToLiveRequest{ID: g.leaseID(), Keys: true}},
		rpc{"/etcdserverpb.Maintenance/Alarm", &pb.AlarmRequest{Action: pb.AlarmRequest_AlarmAction(g.enum(4)), Alarm: pick[pb.AlarmType](g, 0, 99)}},
		rpc{"/etcdserverpb.Maintenance/HashKV", &pb.HashKVRequest{Revision: g.pastRevision()}},
		rpc{"/etcdserverpb.Maintenance/MoveLeader", &pb.MoveLeaderRequest{TargetID: uint64(g.leaseID())}},
		rpc{"/etcdserverpb.Maintenance/Downgrade", &pb.DowngradeRequest{
			Action: pb.DowngradeRequest_DowngradeAction(g.enum(3)), Version: pick(g, "", "3.4", "3", "9.9.9", "x"),
		}},
		rpc{"/etcdserverpb.Cluster/MemberUpdate", &pb.MemberUpdateRequest{ID: uint64(g.leaseID()), PeerURLs: []string{g.name()}}},
		rpc{"/etcdserverpb.Cluster/MemberRemove", &pb.MemberRemoveRequest{ID: uint64(g.leaseID())}},
		rpc{"/etcdserverpb.Cluster/MemberPromote", &pb.MemberPromoteRequest{ID: uint64(g.leaseID())}},
		rpc{etcdrpc.LoginMethod, &pb.AuthenticateRequest{Name: g.name(), Password: g.name()}},
		rpc{"/etcdserverpb.Auth/UserAdd", &pb.AuthUserAddRequest{Name: g.name(), Password: g.name()}},
		rpc{"/etcdserverpb.Auth/UserGet", &pb.AuthUserGetRequest{Name: g.name()}},
		rpc{"/etcdserverpb.Auth/UserDelete", &pb.AuthUserDeleteRequest{Name: g.name()}},
		rpc{"/etcdserverpb.Auth/UserChangePassword", &pb.AuthUserChangePasswordRequest{Name: g.name(), HashedPassword: g.name()}},
		rpc{"/etcdserverpb.Auth/UserGrantRole", &pb.AuthUserGrantRoleRequest{User: g.name(), Role: g.name()}},
		rpc{"/etcdserverpb.Auth/RoleAdd", &pb.AuthRoleAddRequest{Name: g.name()}},
		rpc{"/etcdserverpb.Auth/RoleGet", &pb.AuthRoleGetRequest{Role: g.name()}},
		rpc{"/etcdserverpb.Auth/RoleDelete", &pb.AuthRoleDeleteRequest{Role: g.name()}},
		rpc{"/etcdserverpb.Auth/RoleGrantPermission", &pb.AuthRoleGrantPermissionRequest{Name: g.name(), Perm: permission}},
		rpc{"/v3lockpb.Lock/Lock", &v3lockpb.LockRequest{Name: g.key(), Lease: g.leaseID()}},
		rpc{"/v3lockpb.Lock/Unlock", &v3lockpb.UnlockRequest{Key: g.key()}},
		rpc{"/v3electionpb.Election/Campaign", &v3electionpb.CampaignRequest{Name: g.key(), Lease: g.leaseID()}},
		rpc{"/v3electionpb.Election/Proclaim", &v3electionpb.ProclaimRequest{Leader: leader}},
		rpc{"/v3electionpb.Election/Resign", &v3electionpb.ResignRequest{Leader: leader}},
		rpc{pick(g, "/v3electionpb.Election/Leader", "/v3electionpb.Election/Observe"), &v3electionpb.LeaderRequest{Name: g.key()}})
}
