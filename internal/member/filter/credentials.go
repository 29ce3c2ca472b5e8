package filter

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"net"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/clientconn"
)

// identity is what a request shows to prove its user.
type identity struct {
	conn *clientconn.Conn
	// commonName is that of the verified client certificate. As in etcd, the JSON API ignores the certificate.
	commonName, token        string
	hasCertificate, hasToken bool
	// received decides whether the token has expired, so that a request does not fail because it has waited.
	received time.Time
}

// authState changes whenever the user of an identity may change.
type authState struct {
	etcd.AuthVersion
	tokenKey *[]byte
}

func (f *Filter) authState() authState { return authState{f.AuthVersion(), f.tokenKey.Load()} }

// caller is the sender of a request, as of one authState.
type caller struct {
	identity
	account
	state authState
	// name is the user that etcd takes the caller for. It may not exist.
	name string
	// authenticated is true if authentication is on and name is a user.
	authenticated bool
	// refusal is nil unless the caller is a stranger. While authentication is on, it is etcd's own error, because clients decide
	// by it whether to log in again.
	refusal error
}

// The headers in which etcd looks for a token, in its order. The JSON gateway removes the prefix Grpc-Metadata.
var (
	grpcTokenHeaders = []string{rpctypes.TokenFieldNameGRPC, rpctypes.TokenFieldNameSwagger}
	httpTokenHeaders = []string{"Grpc-Metadata-Token", "Authorization", "Grpc-Metadata-Authorization"}
)

// takeIdentity removes the token from the headers of a request, because etcd cannot verify it.
func takeIdentity(conn *clientconn.Conn, method string, tokenHeaders []string, get func(string) []string, remove func(string)) identity {
	id := identity{conn: conn, commonName: conn.CommonName(), hasCertificate: conn.HasCertificate()}
	for _, name := range tokenHeaders {
		if tokens := get(name); len(tokens) > 0 && !id.hasToken && method != loginMethod { // A login may carry the token that it replaces.
			id.token, id.hasToken, id.received = strings.TrimPrefix(tokens[0], "Bearer "), true, time.Now()
		}
		remove(name)
	}
	return id
}

// findCaller finds the user as etcd does: by the token if there is one, otherwise by the certificate. It never waits for other members.
func (f *Filter) findCaller(id identity) caller {
	c := caller{identity: id, state: f.authState(), name: id.commonName}
	switch {
	case !c.state.Enabled:
		if c.isRoot = c.conn.MayOmitLogin(); !c.isRoot { // The request may have been read while authentication was still on.
			c.refusal = errAuthOff
		}
	case c.hasToken:
		c.name, c.account, c.refusal = f.verifyToken(id, *c.state.tokenKey)
	case !c.hasCertificate:
		c.refusal = rpctypes.ErrGRPCUserEmpty
	case c.name == etcd.Root: // This user always has its role, so the operator never waits for the database.
		c.isRoot = true
	default:
		c.account, c.refusal = f.findAccount(c.name)
	}
	c.authenticated = c.state.Enabled && c.refusal == nil
	return c
}

// refresh returns the caller as it is now.
func (f *Filter) refresh(c caller) caller {
	if c.state == f.authState() {
		return c
	}
	return f.findCaller(c.identity)
}

// identify returns the current caller of a screened request. Before it refuses one that another member may know, it catches up.
func (f *Filter) identify(ctx context.Context, method string) caller {
	c := f.refresh(callOf(ctx).caller)
	hasUnknownName := c.name != "" && errors.Is(c.refusal, rpctypes.ErrGRPCPermissionDenied)
	if !hasUnknownName && !errors.Is(c.refusal, errTokenAhead) || audiences[method] == everybody {
		return c
	}
	refusal := rpctypes.ErrGRPCTimeout
	if f.catchUp(ctx, maxCatchUp) {
		refusal = rpctypes.ErrGRPCInvalidAuthToken // A restore lowers the auth revision.
	}
	if c = f.refresh(c); errors.Is(c.refusal, errTokenAhead) {
		c.refusal = refusal
	}
	return c
}

// reauthorize repeats the checks of access if the users have changed while a request has waited.
func (f *Filter) reauthorize(r *request) error {
	if r.caller.state == f.authState() || r.releasesLock {
		return nil
	}
	r.caller = f.identify(r.ctx, r.method)
	r.ctx = presentCaller(r.ctx, &r.caller)
	if err := f.checkCredentials(r); err != nil {
		return err
	}
	return f.checkPermissions(r)
}

// findAccount returns etcd's "permission denied" if the user does not exist.
func (f *Filter) findAccount(name string) (account, error) {
	all, err := f.currentAccounts()
	if err != nil {
		return account{}, err
	}
	found, exists := all.byName[name]
	if !exists {
		return account{}, rpctypes.ErrGRPCPermissionDenied
	}
	return found, nil
}

// presentCaller presents the user of a token to etcd by its name, as a certificate would. So a stream or a Lock keeps its user, and
// etcd checks that user's current permissions for each step.
func presentCaller(ctx context.Context, c *caller) context.Context {
	if !c.hasToken || !c.authenticated {
		return ctx
	}
	return presentUser(ctx, c.name, c.conn.RemoteAddr())
}

func presentUser(ctx context.Context, name string, address net.Addr) context.Context {
	state := tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{Subject: pkix.Name{CommonName: name}}}}}
	return peer.NewContext(ctx, &peer.Peer{Addr: address, AuthInfo: credentials.TLSInfo{State: state}})
}

// AsRoot returns a context for the member's own requests to etcd. etcd's AuthStore.WithRoot would store a new token for each of them.
func AsRoot(ctx context.Context) context.Context {
	return presentUser(metadata.NewIncomingContext(ctx, metadata.MD{}), etcd.Root, nil)
}

// maxCatchUp is how long a request waits for a quorum to confirm its user. shortCatchUp is for one that may go on without that.
const maxCatchUp, shortCatchUp = 5 * time.Second, time.Second

// catchUp waits until this member has applied all that was committed before the call. It returns false without a quorum.
func (f *Filter) catchUp(ctx context.Context, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := f.etcd.LinearizableReadNotify(ctx)
	if err != nil { // A read fails if the leader changes meanwhile, as it does in each rollout.
		err = f.etcd.LinearizableReadNotify(ctx)
	}
	return err == nil
}

// requireCatchUp is catchUp with the error for the client.
func (f *Filter) requireCatchUp(ctx context.Context) error {
	if f.catchUp(ctx, maxCatchUp) {
		return nil
	}
	return cmp.Or(status.FromContextError(ctx.Err()).Err(), rpctypes.ErrGRPCTimeout)
}

// confirmAdministrator keeps a revoked administrator from acting through a member that is behind. etcd notices an old auth revision
// only for keys. Methods that concern only this member stay available without a quorum, because a rescue needs them.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestRevokedWhileWaiting/on_a_lagging_follower.
func (f *Filter) confirmAdministrator(r *request) error {
	isPermanent := !r.caller.hasToken && r.caller.name == etcd.Root
	switch audience := audiences[r.method]; {
	case !r.caller.authenticated || !r.caller.isRoot || isPermanent:
		return nil
	case audience == localRoot:
		f.catchUp(r.ctx, shortCatchUp)
	case audience == onlyRoot || r.method == alarmMethod || r.method == revokeMethod:
		if err := f.requireCatchUp(r.ctx); err != nil {
			return err
		}
	default:
		return nil
	}
	return f.reauthorize(r)
}

// confirmDenial repeats a check that denies access after catching up, because another member may just have granted it.
func (f *Filter) confirmDenial(ctx context.Context, check func() error) error {
	err := check()
	if errors.Is(err, rpctypes.ErrGRPCPermissionDenied) && f.catchUp(ctx, maxCatchUp) {
		return check()
	}
	return err
}

var errGated = status.Error(codes.Unavailable, "etcdserver: the cluster was restored, and serves clients once its users are reconciled; retry later")

// checkGate keeps clients away from the users of a backup, in which authentication may even be off.
func (f *Filter) checkGate(r *request) error {
	if f.member.IsGated(r.caller.commonName) {
		return errGated
	}
	return nil
}

// checkCredentials limits a stranger to the public methods. etcd asks whether a user still exists only for
// keys and administration.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestHostileClient/deleted_user.
func (f *Filter) checkCredentials(r *request) error {
	if audiences[r.method] == everybody {
		return nil
	}
	refusal := r.caller.refusal
	if refusal == nil {
		r.caller.conn.SetUser(r.caller.name)
		return nil
	}
	r.caller.conn.RequireLogin()
	return refusal
}
