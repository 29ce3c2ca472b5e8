package filter

import (
	"bytes"
	"context"
	"errors"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/auth"
	"go.uber.org/zap"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// SetTokenKey sets the key that signs tokens. If it differs from the previous one, all tokens and their streams end.
func (f *Filter) SetTokenKey(key []byte) {
	if previous := f.tokenKey.Swap(&key); previous == nil || bytes.Equal(*previous, key) {
		return
	}
	for s := range f.streams.Range {
		if s := s.(*stream); s.opening.caller.hasToken {
			s.cancel(errRevoked)
		}
	}
}

// serveLogin answers Authenticate as etcd does, but with the filter's own token and without a proposal.
func (f *Filter) serveLogin(r *request, login *pb.AuthenticateRequest) (*pb.AuthenticateResponse, error) {
	if !f.catchUp(r.ctx) {
		if r.ctx.Err() != nil {
			return nil, status.FromContextError(r.ctx.Err()).Err()
		}
		return nil, rpctypes.ErrGRPCTimeout
	}
	verified, err := f.checkPassword(login.Name, login.Password)
	if login.Password = ""; err != nil {
		if errors.Is(err, rpctypes.ErrGRPCAuthFailed) || errors.Is(err, auth.ErrNoPasswordUser) {
			f.etcd.Logger().Warn("a login has failed", zap.String("user", bounds.Truncate(login.Name, maxLabelBytes)), zap.Stringer("address", r.caller.conn.IP()))
		}
		return nil, err
	}
	r.caller.conn.SetUser(verified.user)
	if r.caller.conn != nil && !f.AdmitConn(r.caller.conn) {
		return nil, errCallerMemory
	}
	return &pb.AuthenticateResponse{Header: f.newHeader(), Token: verified.sign(*f.tokenKey.Load())}, nil
}

// newHeader returns the header for a response that the filter gives in etcd's place.
func (f *Filter) newHeader() *pb.ResponseHeader {
	return &pb.ResponseHeader{
		ClusterId: uint64(f.etcd.Cluster().ID()), MemberId: uint64(etcdline.MemberID(f.etcd)), Revision: f.etcd.KV().Rev(), RaftTerm: f.etcd.Term(),
	}
}

// checkPassword returns the claims for a user's token. The errors are those of etcd.
func (f *Filter) checkPassword(user, password string) (claims, error) {
	if !f.etcd.AuthStore().IsAuthEnabled() {
		return claims{}, rpctypes.ErrGRPCAuthNotEnabled
	}
	all, err := f.currentAccounts()
	if err != nil {
		return claims{}, err
	}
	switch found := all.byName[user]; {
	case found.noPassword:
		return claims{}, auth.ErrNoPasswordUser
	case bcrypt.CompareHashAndPassword([]byte(found.passwordHash), []byte(password)) != nil:
		return claims{}, rpctypes.ErrGRPCAuthFailed
	default:
		return claims{issued: time.Now(), revision: all.revision, password: found.password, user: user}, nil
	}
}

// limitLogins makes logins take turns, because bcrypt must leave CPU time for raft. Clients without a certificate first pass a
// queue of their own, so that they cannot fill the one that all clients share.
func (f *Filter) limitLogins(r *request) error {
	if r.method != loginMethod || r.caller.commonName == etcd.Root {
		return nil
	}
	if !r.caller.conn.HasCertificate() {
		if err := r.acquire(f.anonymousLogins); err != nil {
			return err
		}
	}
	return r.acquire(f.logins)
}

// acquire takes one slot until the request is finished.
func (r *request) acquire(slots *semaphore.Weighted) error {
	if err := slots.Acquire(r.ctx, 1); err != nil {
		return status.FromContextError(err).Err()
	}
	r.releases = append(r.releases, func() { slots.Release(1) })
	return nil
}

// errTokenAhead is for a token from a login that this member may not have caught up with.
var errTokenAhead = errors.New("the token is newer than the users")

// resolveToken returns etcd's "invalid auth token" unless the token's user exists and still has the password of the login.
func (f *Filter) resolveToken(ctx context.Context, token string) (string, account, error) {
	name, found, err := f.resolveTokenLocally(token)
	if errors.Is(err, errTokenAhead) {
		if !f.catchUp(ctx) {
			return "", account{}, rpctypes.ErrGRPCTimeout
		}
		if name, found, err = f.resolveTokenLocally(token); errors.Is(err, errTokenAhead) { // A restore lowers the auth revision.
			err = rpctypes.ErrGRPCInvalidAuthToken
		}
	}
	return name, found, err
}

// resolveTokenLocally is resolveToken without a linearizable read. It returns errTokenAhead if it cannot decide.
func (f *Filter) resolveTokenLocally(token string) (string, account, error) {
	c, isSigned := parseToken(token, *f.tokenKey.Load())
	if !isSigned || f.tokenTTL > 0 && time.Since(c.issued) > f.tokenTTL {
		return "", account{}, rpctypes.ErrGRPCInvalidAuthToken
	}
	all, err := f.currentAccounts()
	if err != nil {
		return "", account{}, err
	}
	switch found := all.byName[c.user]; {
	case found.password == c.password && c.password != passwordID{}:
		return c.user, found, nil
	case c.revision > all.revision:
		return "", account{}, errTokenAhead
	default:
		return "", account{}, rpctypes.ErrGRPCInvalidAuthToken
	}
}
