package filter

import (
	"context"
	"crypto/tls"
	"errors"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// caller is the sender of a request.
type caller struct {
	account
	// commonName is that of the verified client certificate. It is empty for the JSON API.
	commonName string
	// name is the user that etcd takes the caller for. It may not exist.
	name     string
	hasToken bool
	// authenticated is true if authentication is on and name is a user.
	authenticated bool
	// refusal says why the caller has no user although authentication is on. It is etcd's own error, because clients decide
	// by it whether to log in again.
	refusal error
}

// errUnsafeToken is for a token that etcd must never see. To a client, it equals etcd's error.
var errUnsafeToken = unsafeTokenError{rpctypes.ErrGRPCInvalidAuthToken}

type unsafeTokenError struct{ error }

func (e unsafeTokenError) GRPCStatus() *status.Status { return status.Convert(e.error) }

// identify finds the user as etcd does: by the token if there is one, otherwise by the certificate.
func (f *Filter) identify(ctx context.Context, method string) caller {
	commonName, hasCertificate := "", false
	if p, ok := peer.FromContext(ctx); ok {
		if info, ok := p.AuthInfo.(credentials.TLSInfo); ok {
			commonName, hasCertificate = commonNameOf(&info.State)
		}
	}
	c := caller{commonName: commonName, name: commonName}
	if !f.etcd.AuthStore().IsAuthEnabled() {
		c.isRoot = true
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

// tokenOf returns the token that etcd uses for a request.
func tokenOf(ctx context.Context) (string, bool) {
	for _, field := range []string{rpctypes.TokenFieldNameGRPC, rpctypes.TokenFieldNameSwagger} {
		if tokens := metadata.ValueFromIncomingContext(ctx, field); len(tokens) > 0 {
			return strings.TrimPrefix(tokens[0], "Bearer "), true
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

// resolveToken refuses a JWT from before the last change of any user, because its user may have been deleted or may have
// another password.
func (f *Filter) resolveToken(ctx context.Context, token string) (string, account, error) {
	if err := f.screenToken(ctx, token); err != nil {
		return "", account{}, err
	}
	store := f.etcd.AuthStore()
	revision := store.Revision() // A simple token gets the revision of the moment when it is looked up.
	info, err := store.AuthInfoFromCtx(ctx)
	if err != nil || info == nil {
		return "", account{}, rpctypes.ErrGRPCInvalidAuthToken
	}
	if info.Revision > store.Revision() && !f.catchUp(ctx) {
		return "", account{}, rpctypes.ErrGRPCTimeout
	}
	found, err := f.findAccount(info.Username)
	switch {
	case errors.Is(err, rpctypes.ErrGRPCPermissionDenied):
		return "", account{}, rpctypes.ErrGRPCInvalidAuthToken
	case err == nil && info.Revision < revision:
		return "", account{}, rpctypes.ErrGRPCAuthOldRevision
	}
	return info.Username, found, err
}

// screenToken rejects the simple tokens, of the form RANDOM.INDEX, that etcd mishandles:
//
//   - One without its random part. During a rollout between the two kinds of token, a login at a member with JWT makes
//     the other members accept ".INDEX".
//   - One with a raft index that the cluster has not reached, because it is forged or older than a restore. etcd would wait
//     for that index, so the client would never log in again. It would also keep the index in a map that each write scans.
//
// Affects: 3.5, 3.6 and 3.7.
func (f *Filter) screenToken(ctx context.Context, token string) error {
	random, suffix, hasDot := strings.Cut(token, ".")
	if hasDot && random == "" {
		return errUnsafeToken
	}
	if index, err := strconv.ParseUint(suffix, 10, 64); err == nil && index > f.etcd.AppliedIndex() {
		if !f.catchUp(ctx) {
			return rpctypes.ErrGRPCTimeout
		}
		if index > f.etcd.AppliedIndex() {
			return errUnsafeToken
		}
	}
	return nil
}

// catchUp waits until this member has applied all that was committed before the call. It returns false without a quorum.
func (f *Filter) catchUp(ctx context.Context) bool {
	const timeout = 5 * time.Second
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return f.etcd.LinearizableReadNotify(ctx) == nil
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
// keys and administration, and whether a JWT is outdated only for keys.
//
// Affects: 3.5, 3.6 and 3.7.
func (f *Filter) checkCredentials(r *request) error {
	switch refusal := r.caller.refusal; {
	case refusal == nil || audiences[r.method] == everybody:
		return nil
	case r.method == watchMethod && !errors.As(refusal, &unsafeTokenError{}) && status.Code(refusal) != codes.Unavailable:
		return nil // etcd refuses each watch in a response, and clients look there for the reason to log in again.
	default:
		return refusal
	}
}

// limitLogins makes logins take turns, because bcrypt must leave CPU time for raft.
func (f *Filter) limitLogins(r *request) error {
	if r.method != loginMethod || r.caller.commonName == etcd.Root {
		return nil
	}
	if err := f.logins.Acquire(r.ctx, 1); err != nil {
		return status.FromContextError(err).Err()
	}
	r.release = func() { f.logins.Release(1) }
	return nil
}
