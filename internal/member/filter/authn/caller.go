package authn

import (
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
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// Identity is what a request shows to prove its user.
type Identity struct {
	Conn *clientconn.Conn
	// CommonName is that of the verified client certificate. As in etcd, the JSON API ignores the certificate.
	CommonName, Token        string
	HasCertificate, HasToken bool
	// received decides whether the token has expired, so that a request does not fail because it has waited.
	received time.Time
}

// IdentityOf returns the Identity of a connection, without a token.
func IdentityOf(conn *clientconn.Conn) Identity {
	return Identity{Conn: conn, CommonName: conn.CommonName(), HasCertificate: conn.HasCertificate()}
}

// Caller is the sender of a request, as of one State.
type Caller struct {
	Identity
	Account
	State State
	// Name is the user that etcd takes the caller for. It may not exist.
	Name string
	// Authenticated is true if authentication is on and Name is a user.
	Authenticated bool
	// Refusal is nil unless the caller is a stranger. While authentication is on, it is etcd's own error, because clients decide
	// by it whether to log in again.
	Refusal error
}

// ErrAuthOff refuses a client without a certificate.
var ErrAuthOff = status.Error(codes.FailedPrecondition,
	"etcdserver: authentication is off, so clients need a certificate; present one, or set spec.auth.mode to Enabled")

// The headers in which etcd looks for a token, in its order. The JSON gateway removes the prefix Grpc-Metadata.
var (
	GRPCTokenHeaders = []string{rpctypes.TokenFieldNameGRPC, rpctypes.TokenFieldNameSwagger}
	HTTPTokenHeaders = []string{"Grpc-Metadata-Token", "Authorization", "Grpc-Metadata-Authorization"}
)

// TakeIdentity removes the token from the headers of a request, because etcd cannot verify it.
func TakeIdentity(conn *clientconn.Conn, method string, tokenHeaders []string, get func(string) []string, remove func(string)) Identity {
	id := IdentityOf(conn)
	for _, name := range tokenHeaders {
		if tokens := get(name); len(tokens) > 0 && !id.HasToken && method != etcdrpc.LoginMethod { // A login may carry the token that it replaces.
			id.Token, id.HasToken, id.received = strings.TrimPrefix(tokens[0], "Bearer "), true, time.Now()
		}
		remove(name)
	}
	return id
}

// FindCaller finds the user as etcd does: by the token if there is one, otherwise by the certificate. It never waits for other members.
func (a *Authenticator) FindCaller(id Identity) Caller {
	c := Caller{Identity: id, State: a.State(), Name: id.CommonName}
	switch {
	case !c.State.Enabled:
		if c.IsRoot = c.Conn.MayOmitLogin(); !c.IsRoot { // The request may have been read while authentication was still on.
			c.Refusal = ErrAuthOff
		}
	case c.HasToken:
		c.Name, c.Account, c.Refusal = a.verifyToken(id, *c.State.tokenKey)
	case !c.HasCertificate:
		c.Refusal = rpctypes.ErrGRPCUserEmpty
	case c.Name == etcd.Root: // This user always has its role, so the operator never waits for the database.
		c.IsRoot = true
	default:
		c.Account, c.Refusal = a.findAccount(c.Name)
	}
	c.Authenticated = c.State.Enabled && c.Refusal == nil
	return c
}

// Refresh returns the caller as it is now.
func (a *Authenticator) Refresh(c Caller) Caller {
	if c.State == a.State() {
		return c
	}
	return a.FindCaller(c.Identity)
}

// Confirm is Refresh. Before it refuses a caller that another member may know, it catches up.
func (a *Authenticator) Confirm(ctx context.Context, c Caller) Caller {
	c = a.Refresh(c)
	hasUnknownName := c.Name != "" && errors.Is(c.Refusal, rpctypes.ErrGRPCPermissionDenied)
	if !hasUnknownName && !errors.Is(c.Refusal, ErrTokenAhead) {
		return c
	}

	refusal := rpctypes.ErrGRPCTimeout
	if a.CatchUp(ctx, maxCatchUp) {
		refusal = rpctypes.ErrGRPCInvalidAuthToken // A restore lowers the auth revision.
	}
	if c = a.Refresh(c); errors.Is(c.Refusal, ErrTokenAhead) {
		c.Refusal = refusal
	}
	return c
}

// PresentCaller presents the user of a token to etcd by its name, as a certificate would. So a stream or a Lock keeps its user, and
// etcd checks that user's current permissions for each step.
func PresentCaller(ctx context.Context, c *Caller) context.Context {
	if !c.HasToken || !c.Authenticated {
		return ctx
	}
	return presentUser(ctx, c.Name, c.Conn.RemoteAddr())
}

func presentUser(ctx context.Context, name string, address net.Addr) context.Context {
	state := tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{Subject: pkix.Name{CommonName: name}}}}}
	return peer.NewContext(ctx, &peer.Peer{Addr: address, AuthInfo: credentials.TLSInfo{State: state}})
}

// AsRoot returns a context for the member's own requests to etcd. etcd's AuthStore.WithRoot would store a new token for each of them.
func AsRoot(ctx context.Context) context.Context {
	return presentUser(metadata.NewIncomingContext(ctx, metadata.MD{}), etcd.Root, nil)
}
