package filter

import (
	"bytes"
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
	if previous := f.tokenKey.Load(); previous == nil || !bytes.Equal(*previous, key) {
		f.tokenKey.Store(&key)
	}
}

// serveLogin answers Authenticate as etcd does, but with the filter's own token and without a proposal.
func (f *Filter) serveLogin(r *request, login *pb.AuthenticateRequest) (*pb.AuthenticateResponse, error) {
	if err := f.requireCatchUp(r.ctx); err != nil {
		return nil, err
	}
	verified, err := f.checkPassword(login.Name, login.Password)
	if login.Password = ""; err != nil {
		if errors.Is(err, rpctypes.ErrGRPCAuthFailed) || errors.Is(err, auth.ErrNoPasswordUser) {
			f.etcd.Logger().Warn("a login has failed", zap.String("user", bounds.Truncate(login.Name, maxLabelBytes)), zap.Stringer("address", r.caller.conn.IP()))
		}
		return nil, err
	}
	token := verified.sign(*f.tokenKey.Load())
	r.caller.conn.SetUser(verified.user)
	if user := f.findCaller(identity{conn: r.caller.conn, token: token, hasToken: true}); user.authenticated && !f.countConn(&user) {
		return nil, errCallerMemory
	}
	return &pb.AuthenticateResponse{Header: f.newHeader(), Token: token}, nil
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
		if err := r.acquire(f.anonymousLogins, 1); err != nil {
			return err
		}
	}
	return r.acquire(f.logins, 1)
}

// acquire takes slots until the request is finished.
func (r *request) acquire(slots *semaphore.Weighted, count int64) error {
	if err := slots.Acquire(r.ctx, count); err != nil {
		return status.FromContextError(err).Err()
	}
	r.releases = append(r.releases, func() { slots.Release(count) })
	return nil
}

// errTokenAhead is for a token from a login that this member may not have caught up with.
var errTokenAhead = errors.New("the token is newer than the users")

// verifyToken returns etcd's "invalid auth token" unless the token's user exists and still has the password of the login. If it cannot
// decide, it returns the user's name and errTokenAhead.
func (f *Filter) verifyToken(id identity, key []byte) (string, account, error) {
	c, isSigned := parseToken(id.token, key)
	if !isSigned || f.tokenTTL > 0 && id.received.Sub(c.issued) > f.tokenTTL {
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
		return c.user, account{}, errTokenAhead
	default:
		return "", account{}, rpctypes.ErrGRPCInvalidAuthToken
	}
}
