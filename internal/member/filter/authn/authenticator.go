// Package authn finds the user of a request as etcd would, answers logins with tokens of its own, and asks etcd for that user's
// permissions. It keeps a copy of the users, so that a request takes no lock of the database.
package authn

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Authenticator knows the users of one running etcd. It is safe for concurrent use.
type Authenticator struct {
	etcd     *etcdserver.EtcdServer
	tokenKey atomic.Pointer[[]byte]
	tokenTTL time.Duration
	cache    accountCache
}

// New returns an Authenticator for an etcd that accepts certificates as users. All members of a cluster have the same tokenKey.
// With a tokenTTL of zero, a token is valid as long as its password.
func New(server *etcdserver.EtcdServer, tokenKey []byte, tokenTTL time.Duration) *Authenticator {
	a := &Authenticator{etcd: server, tokenTTL: tokenTTL}
	a.SetTokenKey(tokenKey)
	return a
}

// State changes whenever the user of an Identity may change.
type State struct {
	etcd.AuthVersion
	tokenKey *[]byte
}

// State returns the current one.
func (a *Authenticator) State() State { return State{a.AuthVersion(), a.tokenKey.Load()} }

// AuthVersion returns the version of the users as this member has applied it.
func (a *Authenticator) AuthVersion() etcd.AuthVersion {
	store := a.etcd.AuthStore()
	return etcd.AuthVersion{Enabled: store.IsAuthEnabled(), Revision: store.Revision()}
}

// SetTokenKey sets the key that signs tokens. If it differs from the previous one, all tokens and their streams end.
func (a *Authenticator) SetTokenKey(key []byte) {
	if previous := a.tokenKey.Load(); previous == nil || !bytes.Equal(*previous, key) {
		a.tokenKey.Store(&key)
	}
}

// SignPeerRequest returns an HMAC of a request that only the members of a cluster can compute. Its key is derived from
// that of the tokens, so that a signature is never a valid token.
func SignPeerRequest(tokenKey []byte, request string) string {
	return hex.EncodeToString(signatureOf([]byte(request), signatureOf([]byte("peer request"), tokenKey)))
}

// SignPeerRequest signs with the current key.
func (a *Authenticator) SignPeerRequest(request string) string {
	return SignPeerRequest(*a.tokenKey.Load(), request)
}

// maxCatchUp is how long a request waits for a quorum to confirm its user.
const maxCatchUp = 5 * time.Second

// CatchUp waits until this member has applied all that was committed before the call. It returns false without a quorum.
func (a *Authenticator) CatchUp(ctx context.Context, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := a.etcd.LinearizableReadNotify(ctx)
	if err != nil { // A read fails if the leader changes meanwhile, as it does in each rollout.
		err = a.etcd.LinearizableReadNotify(ctx)
	}
	return err == nil
}

// RequireCatchUp is CatchUp with the error for the client.
func (a *Authenticator) RequireCatchUp(ctx context.Context) error {
	if a.CatchUp(ctx, maxCatchUp) {
		return nil
	}
	return cmp.Or(status.FromContextError(ctx.Err()).Err(), rpctypes.ErrGRPCTimeout)
}

// ConfirmDenial repeats a check that denies access after catching up, because another member may just have granted it.
func (a *Authenticator) ConfirmDenial(ctx context.Context, check func() error) error {
	err := check()
	if errors.Is(err, rpctypes.ErrGRPCPermissionDenied) && a.CatchUp(ctx, maxCatchUp) {
		return check()
	}
	return err
}
