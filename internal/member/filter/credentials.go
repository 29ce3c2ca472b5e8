package filter

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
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

// caller is the sender of a request.
type caller struct {
	account
	// conn is nil if a client of the JSON API has disconnected.
	conn *clientconn.Conn
	// commonName is that of the verified client certificate. It is empty for the JSON API.
	commonName string
	// name is the user that etcd takes the caller for. It may not exist.
	name     string
	hasToken bool
	// authenticated is true if authentication is on and name is a user.
	authenticated bool
	// refusal says why the caller has no user although it needs one. While authentication is on, it is etcd's own error, because
	// clients decide by it whether to log in again.
	refusal error
}

// identify finds the user as etcd does: by the token if there is one, otherwise by the certificate.
func (f *Filter) identify(ctx context.Context, method string) caller {
	commonName, hasCertificate := "", false
	if p, ok := peer.FromContext(ctx); ok {
		if info, ok := p.AuthInfo.(credentials.TLSInfo); ok {
			commonName, hasCertificate = commonNameOf(&info.State)
		}
	}
	c := caller{conn: f.conns.Find(ctx), commonName: commonName, name: commonName}
	if !f.etcd.AuthStore().IsAuthEnabled() {
		if c.isRoot = c.conn.MayOmitLogin(); !c.isRoot { // The request may have been read while authentication was still on.
			c.refusal = errAuthOff
		}
		return c
	}
	switch token, hasToken := tokenOf(ctx); {
	case hasToken && method != loginMethod: // A login may carry the token that it replaces.
		c.hasToken = true
		c.name, c.account, c.refusal = f.resolveToken(ctx, token)
	case hasCertificate:
		c.account, c.refusal = f.resolveCommonName(ctx, commonName)
	default:
		c.refusal = rpctypes.ErrGRPCUserEmpty
	}
	c.authenticated = c.refusal == nil
	return c
}

func commonNameOf(state *tls.ConnectionState) (string, bool) {
	if len(state.VerifiedChains) == 0 {
		return "", false
	}
	return state.VerifiedChains[0][0].Subject.CommonName, true
}

const bearerPrefix = "Bearer "

// tokenFields are the metadata in which etcd looks for a token, in its order.
var tokenFields = []string{rpctypes.TokenFieldNameGRPC, rpctypes.TokenFieldNameSwagger}

// tokenOf returns the token of a call.
func tokenOf(ctx context.Context) (string, bool) {
	for _, field := range tokenFields {
		if tokens := metadata.ValueFromIncomingContext(ctx, field); len(tokens) > 0 {
			return strings.TrimPrefix(tokens[0], bearerPrefix), true
		}
	}
	return "", false
}

func (f *Filter) resolveCommonName(ctx context.Context, name string) (found account, err error) {
	switch name {
	case "":
		return account{}, rpctypes.ErrGRPCPermissionDenied
	case etcd.Root: // This user always has its role, so the operator never waits for the database.
		return account{isRoot: true}, nil
	}
	err = f.confirmDenial(ctx, func() error {
		found, err = f.findAccount(name)
		return err
	})
	return found, err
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

// presentCaller keeps tokens from etcd, which knows nothing of them. It presents a verified user by its name, as a certificate
// would. So a stream or a Lock keeps its user, and etcd checks that user's current permissions for each step.
func presentCaller(ctx context.Context, c caller) context.Context {
	if _, hasToken := tokenOf(ctx); !hasToken {
		return ctx
	}
	fields, _ := metadata.FromIncomingContext(ctx) // a copy
	for _, field := range tokenFields {
		delete(fields, field)
	}
	if c.hasToken && c.authenticated {
		delete(fields, "grpcgateway-accept") // With this field, etcd ignores a certificate.
		presented := &peer.Peer{AuthInfo: credentials.TLSInfo{
			State: tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{Subject: pkix.Name{CommonName: c.name}}}}},
		}}
		if actual, ok := peer.FromContext(ctx); ok {
			presented.Addr = actual.Addr
		}
		ctx = peer.NewContext(ctx, presented)
	}
	return metadata.NewIncomingContext(ctx, fields)
}

// catchUp waits until this member has applied all that was committed before the call. It returns false without a quorum.
func (f *Filter) catchUp(ctx context.Context) bool {
	const timeout = 5 * time.Second
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := f.etcd.LinearizableReadNotify(ctx)
	if err != nil { // A read fails if the leader changes meanwhile, as it does in each rollout.
		err = f.etcd.LinearizableReadNotify(ctx)
	}
	return err == nil
}

// confirmDenial repeats a check that denies access after catching up, because another member may just have granted it.
func (f *Filter) confirmDenial(ctx context.Context, check func() error) error {
	err := check()
	if errors.Is(err, rpctypes.ErrGRPCPermissionDenied) && f.catchUp(ctx) {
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

// checkCredentials limits a caller without a user to the public methods. etcd asks whether a user still exists only for
// keys and administration.
//
// Affects: 3.5, 3.6 and 3.7.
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
