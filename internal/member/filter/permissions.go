package filter

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"math"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"

	"github.com/quorate/quorate/internal/lib/history"
)

const (
	loginMethod     = "/etcdserverpb.Auth/Authenticate"
	watchMethod     = "/etcdserverpb.Watch/Watch"
	keepAliveMethod = "/etcdserverpb.Lease/LeaseKeepAlive"
	revokeMethod    = "/etcdserverpb.Lease/LeaseRevoke"
	alarmMethod     = "/etcdserverpb.Maintenance/Alarm"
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
	loginMethod:                    everybody,
	"/grpc.health.v1.Health/Check": everybody,
	"/grpc.health.v1.Health/List":  everybody,
	"/grpc.health.v1.Health/Watch": everybody,
	"/version":                     everybody,
	"/health":                      everybody,
	"/livez":                       everybody,
	"/readyz":                      everybody,

	"/metrics":                            anyUser,
	"/etcdserverpb.KV/Range":              anyUser,
	"/etcdserverpb.KV/RangeStream":        anyUser,
	"/etcdserverpb.KV/Put":                anyUser,
	"/etcdserverpb.KV/DeleteRange":        anyUser,
	"/etcdserverpb.KV/Txn":                anyUser,
	watchMethod:                           anyUser,
	history.Method:                        anyUser,
	history.WritersMethod:                 anyUser, // ListWriters checks the keys
	"/etcdserverpb.Lease/LeaseGrant":      anyUser,
	revokeMethod:                          anyUser,
	keepAliveMethod:                       anyUser,
	"/etcdserverpb.Lease/LeaseTimeToLive": anyUser,
	"/etcdserverpb.Cluster/MemberList":    anyUser,
	"/etcdserverpb.Maintenance/Status":    anyUser,
	alarmMethod:                           anyUser, // etcd allows only listing
	"/etcdserverpb.Auth/AuthStatus":       anyUser,
	"/etcdserverpb.Auth/UserGet":          anyUser, // etcd allows only the user itself
	"/etcdserverpb.Auth/RoleGet":          anyUser, // etcd allows only the user's roles
	"/v3lockpb.Lock/Lock":                 anyUser,
	"/v3lockpb.Lock/Unlock":               anyUser,
	"/v3electionpb.Election/Campaign":     anyUser,
	"/v3electionpb.Election/Proclaim":     anyUser,
	"/v3electionpb.Election/Leader":       anyUser,
	"/v3electionpb.Election/Observe":      anyUser,
	"/v3electionpb.Election/Resign":       anyUser,

	"/debug":                               localRoot,
	"/etcdserverpb.Maintenance/Snapshot":   localRoot,
	"/etcdserverpb.Maintenance/Defragment": localRoot,
	"/etcdserverpb.Maintenance/Hash":       localRoot,
	"/etcdserverpb.Maintenance/HashKV":     localRoot,
}

// checkPermissions refuses the methods that are for root, and the writes that etcd would deny only after storing them in
// the log of every member. Before 3.7, a transaction with a denied read would even make the members diverge, as in checkPastReads.
func (f *Filter) checkPermissions(r *request) error {
	switch {
	case r.caller.isRoot:
		return nil
	case audiences[r.method] < anyUser:
		return f.confirmDenial(r.ctx, func() error { return f.requireRoot(r.caller.name) })
	case r.proposal.bytes > 0, r.method == history.Method: // etcd does not see the latter.
		return f.confirmDenial(r.ctx, func() error { return f.requireAccess(r.caller.name, listAccesses(r.message)...) })
	default:
		return nil
	}
}

func (f *Filter) requireRoot(user string) error {
	found, err := f.findAccount(user)
	if err == nil && !found.isRoot {
		return rpctypes.ErrGRPCPermissionDenied
	}
	return err
}

// access is a read or a write of a key, or of a range in etcd's notation.
type access struct {
	key, end []byte
	isWrite  bool
}

// requireAccess asks etcd for the user's current permissions, regardless of the age of its token.
func (f *Filter) requireAccess(user string, accesses ...access) (err error) {
	defer f.recoverRead(nil, &err)
	store, info := f.etcd.AuthStore(), &auth.AuthInfo{Username: user, Revision: math.MaxUint64}
	for _, a := range accesses {
		isPermitted := store.IsRangePermitted
		if a.isWrite {
			isPermitted = store.IsDeleteRangePermitted
		}
		if len(a.key) > 0 && isPermitted(info, a.key, a.end) != nil { // etcd has its own error for an empty key.
			return rpctypes.ErrGRPCPermissionDenied
		}
	}
	return nil
}

// listAccesses returns the keys that a request reads and writes, in all branches of a transaction.
func listAccesses(message any) (accesses []access) {
	write := func(key, end []byte, alsoReads bool) {
		if accesses = append(accesses, access{key, end, true}); alsoReads {
			accesses = append(accesses, access{key, end, false})
		}
	}
	walk(message, func(part any) {
		switch p := part.(type) {
		case *pb.Compare:
			accesses = append(accesses, access{key: p.Key, end: p.RangeEnd})
		case *pb.RangeRequest:
			accesses = append(accesses, access{key: p.Key, end: p.RangeEnd})
		case *pb.PutRequest:
			write(p.Key, nil, p.PrevKv)
		case *pb.DeleteRangeRequest:
			write(p.Key, p.RangeEnd, p.PrevKv)
		case *v3lockpb.LockRequest:
			write(fmt.Appendf(nil, "%s/%x", p.Name, p.Lease), nil, true)
			accesses = append(accesses, readCandidates(p.Name))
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

// readCandidates returns the read of all keys of a lock or an election.
func readCandidates(name []byte) access {
	return access{key: fmt.Appendf(nil, "%s/", name), end: fmt.Appendf(nil, "%s%c", name, '/'+1)}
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
