package authn

import (
	"context"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/auth"
	"go.uber.org/zap"
	"golang.org/x/crypto/bcrypt"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/member/clientconn"
)

// maxLoggedNameBytes limits the name in a failed login, which a stranger chooses.
const maxLoggedNameBytes = 128

// LogIn checks a password as etcd does, but without a proposal. It returns a token, and makes its user that of the connection.
func (a *Authenticator) LogIn(ctx context.Context, conn *clientconn.Conn, user, password string) (token string, _ error) {
	if err := a.RequireCatchUp(ctx); err != nil {
		return "", err
	}

	verified, err := a.checkPassword(user, password)
	if errors.Is(err, rpctypes.ErrGRPCAuthFailed) || errors.Is(err, auth.ErrNoPasswordUser) {
		a.etcd.Logger().Warn("a login has failed", zap.String("user", bounds.Truncate(user, maxLoggedNameBytes)), zap.Stringer("address", conn.IP()))
	}
	if err != nil {
		return "", err
	}

	conn.SetUser(verified.user)
	return verified.sign(*a.tokenKey.Load()), nil
}

// checkPassword returns the claims for a user's token. The errors are those of etcd.
func (a *Authenticator) checkPassword(user, password string) (claims, error) {
	if !a.etcd.AuthStore().IsAuthEnabled() {
		return claims{}, rpctypes.ErrGRPCAuthNotEnabled
	}
	all, err := a.CurrentAccounts()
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

// ErrTokenAhead is for a token from a login that this member may not have caught up with.
var ErrTokenAhead = errors.New("the token is newer than the users")

// verifyToken returns etcd's "invalid auth token" unless the token's user exists and still has the password of the login. If it cannot
// decide, it returns the user's name and ErrTokenAhead.
func (a *Authenticator) verifyToken(id Identity, key []byte) (string, Account, error) {
	c, isSigned := parseToken(id.Token, key)
	if !isSigned || a.tokenTTL > 0 && id.received.Sub(c.issued) > a.tokenTTL {
		return "", Account{}, rpctypes.ErrGRPCInvalidAuthToken
	}
	all, err := a.CurrentAccounts()
	if err != nil {
		return "", Account{}, err
	}
	switch found := all.byName[c.user]; {
	case found.password == c.password && c.password != passwordID{}:
		return c.user, found, nil
	case c.revision > all.revision:
		return c.user, Account{}, ErrTokenAhead
	default:
		return "", Account{}, rpctypes.ErrGRPCInvalidAuthToken
	}
}
