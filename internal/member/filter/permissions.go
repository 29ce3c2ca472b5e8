package filter

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// audience says who may call a method while authentication is on.
type audience int

const (
	onlyRoot  audience = iota
	localRoot          // as onlyRoot, for a method that needs no other member
	anyUser
	everybody
)

// audiences lists gRPC methods and HTTP paths. All others are for root, including those of later etcd releases, and
// LeaseLeases, which would reveal the IDs of other users' leases.
var audiences = map[string]audience{
	etcdrpc.LoginMethod:            everybody,
	"/grpc.health.v1.Health/Check": everybody,
	"/grpc.health.v1.Health/List":  everybody,
	"/grpc.health.v1.Health/Watch": everybody,
	"/version":                     everybody,
	"/health":                      everybody,
	"/livez":                       everybody,
	"/readyz":                      everybody,

	"/metrics":                            anyUser,
	etcdrpc.RangeMethod:                   anyUser,
	"/etcdserverpb.KV/RangeStream":        anyUser,
	"/etcdserverpb.KV/Put":                anyUser,
	"/etcdserverpb.KV/DeleteRange":        anyUser,
	etcdrpc.TxnMethod:                     anyUser,
	etcdrpc.WatchMethod:                   anyUser,
	history.Method:                        anyUser,
	history.WritersMethod:                 anyUser, // ListWriters checks the keys
	load.Method:                           anyUser, // ReadLoad checks the keys
	"/etcdserverpb.Lease/LeaseGrant":      anyUser,
	etcdrpc.RevokeMethod:                  anyUser,
	etcdrpc.KeepAliveMethod:               anyUser,
	"/etcdserverpb.Lease/LeaseTimeToLive": anyUser,
	"/etcdserverpb.Cluster/MemberList":    anyUser,
	"/etcdserverpb.Maintenance/Status":    anyUser,
	etcdrpc.AlarmMethod:                   anyUser, // etcd allows only listing
	"/etcdserverpb.Auth/AuthStatus":       anyUser,
	"/etcdserverpb.Auth/UserGet":          anyUser, // etcd allows only the user itself
	"/etcdserverpb.Auth/RoleGet":          anyUser, // etcd allows only the user's roles
	"/v3lockpb.Lock/Lock":                 anyUser,
	"/v3lockpb.Lock/Unlock":               anyUser,
	"/v3electionpb.Election/Campaign":     anyUser,
	"/v3electionpb.Election/Proclaim":     anyUser,
	"/v3electionpb.Election/Leader":       anyUser,
	observeMethod:                         anyUser,
	"/v3electionpb.Election/Resign":       anyUser,

	"/debug":                               localRoot,
	"/etcdserverpb.Maintenance/Snapshot":   localRoot,
	"/etcdserverpb.Maintenance/Defragment": localRoot,
	"/etcdserverpb.Maintenance/Hash":       localRoot,
	"/etcdserverpb.Maintenance/HashKV":     localRoot,
}

// checkPermissions refuses the methods that are for root, and the writes that etcd would deny only after storing them in
// the log of every member. Before 3.7, a transaction with a denied read would even make the members diverge, as in checkPastReads.
// It also refuses a list here, because its wait for memory would show how much the forbidden range holds.
func (f *Filter) checkPermissions(r *request) error {
	switch {
	case r.caller.IsRoot:
		return nil
	case audiences[r.method] < anyUser:
		return f.Auth.ConfirmDenial(r.ctx, func() error { return f.Auth.RequireRoot(r.caller.Name) })
	case r.proposal.bytes > 0, len(r.findLists()) > 0, r.method == history.Method: // etcd does not see the last.
		return f.Auth.ConfirmDenial(r.ctx, func() error { return f.Auth.RequireAccess(r.caller.Name, listAccesses(r.message)...) })
	default:
		return nil
	}
}

// listAccesses returns the keys that a request reads and writes, in all branches of a transaction.
func listAccesses(message any) (accesses []authn.Access) {
	read := func(keys etcdrpc.KeyRange) { accesses = append(accesses, authn.Access{KeyRange: keys}) }
	write := func(key, end []byte, alsoReads bool) {
		keys := etcdrpc.KeyRange{Key: key, End: end}
		if accesses = append(accesses, authn.Access{KeyRange: keys, IsWrite: true}); alsoReads {
			read(keys)
		}
	}

	etcdrpc.Walk(message, func(part any) {
		switch p := part.(type) {
		case *pb.Compare:
			read(etcdrpc.KeyRange{Key: p.Key, End: p.RangeEnd})
		case *pb.RangeRequest:
			read(etcdrpc.KeyRange{Key: p.Key, End: p.RangeEnd})
		case *pb.PutRequest:
			write(p.Key, nil, p.PrevKv)
		case *pb.DeleteRangeRequest:
			write(p.Key, p.RangeEnd, p.PrevKv)
		case *v3lockpb.LockRequest:
			write(fmt.Appendf(nil, "%s/%x", p.Name, p.Lease), nil, true)
			read(candidatesOf(p.Name))
		case *v3lockpb.UnlockRequest:
			write(p.Key, nil, false)
		case *v3electionpb.CampaignRequest:
			write(fmt.Appendf(nil, "%s/%x", p.Name, p.Lease), nil, true)
		case *v3electionpb.ProclaimRequest:
			write(p.GetLeader().GetKey(), nil, true)
		case *v3electionpb.ResignRequest:
			write(p.GetLeader().GetKey(), nil, true)
		}
	})
	return accesses
}

// candidatesOf returns all keys of a lock or an election.
func candidatesOf(name []byte) etcdrpc.KeyRange {
	return etcdrpc.KeyRange{Key: fmt.Appendf(nil, "%s/", name), End: fmt.Appendf(nil, "%s%c", name, '/'+1)}
}

// assignLeaseID chooses the ID of a new lease unless the client has. etcd's IDs are consecutive, and any user who knows the
// ID of a lease without keys can take it over.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestHostileClient/leases.
func (f *Filter) assignLeaseID(r *request) error {
	if grant, ok := r.message.(*pb.LeaseGrantRequest); ok && grant.ID == 0 {
		grant.ID = newLeaseID()
	}
	return nil
}

// newLeaseID returns a positive ID with 62 random bits.
func newLeaseID() int64 {
	var random [8]byte
	_, _ = rand.Read(random[:]) // never fails
	return int64(binary.BigEndian.Uint64(random[:])>>2 | 1<<62)
}
