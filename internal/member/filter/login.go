package filter

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

// serveLogin answers Authenticate in etcd's place.
func (f *Filter) serveLogin(r *request, login *pb.AuthenticateRequest) (*pb.AuthenticateResponse, error) {
	token, err := f.Auth.LogIn(r.ctx, r.caller.Conn, login.Name, login.Password)
	if login.Password = ""; err != nil {
		return nil, err
	}

	user := f.Auth.FindCaller(authn.Identity{Conn: r.caller.Conn, Token: token, HasToken: true})
	if user.Authenticated && !f.memory.CountConn(&user) {
		return nil, membudget.ErrShareFull
	}
	return &pb.AuthenticateResponse{Header: f.newHeader(), Token: token}, nil
}

// newHeader returns the header for a response that the filter gives in etcd's place.
func (f *Filter) newHeader() *pb.ResponseHeader { return f.newHeaderAt(f.etcd.KV().Rev()) }

func (f *Filter) newHeaderAt(revision int64) *pb.ResponseHeader {
	return &pb.ResponseHeader{
		ClusterId: uint64(f.etcd.Cluster().ID()), MemberId: uint64(etcdline.MemberID(f.etcd)), Revision: revision, RaftTerm: f.etcd.Term(),
	}
}

// limitLogins makes logins take turns, because bcrypt must leave CPU time for raft. Clients without a certificate first pass a
// queue of their own, so that they cannot fill the one that all clients share.
func (f *Filter) limitLogins(r *request) error {
	if r.method != etcdrpc.LoginMethod || r.caller.CommonName == etcd.Root {
		return nil
	}
	if !r.caller.Conn.HasCertificate() {
		if err := r.acquire(f.anonymousLogins, 1); err != nil {
			return err
		}
	}
	return r.acquire(f.logins, 1)
}

// acquire takes slots until the request is finished.
func (r *request) acquire(slots *semaphore.Weighted, count int64) error {
	if err := pace.Acquire(r.ctx, slots, count); err != nil {
		return err
	}
	r.releases = append(r.releases, func() { slots.Release(count) })
	return nil
}
