package server

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/auth"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter"
)

const (
	// maxAnonymousRequests limits the concurrent requests of a connection that has not shown a valid token yet.
	maxAnonymousRequests = 16
	// maxLoginTime is how long a login counts as running. Its client may never read the response.
	maxLoginTime = time.Second
)

var (
	loginPaths = []string{"/etcdserverpb.Auth/Authenticate", "/v3/auth/authenticate", "/v3beta/auth/authenticate"}

	errAuthOff = status.Error(codes.FailedPrecondition,
		"etcdserver: authentication is off, so clients need a certificate; present one, or set spec.auth.mode to Enabled")
)

// passwordGate checks every gRPC and HTTP request of a client without a certificate, before its body is read. It
// allows only logins and /version without a valid token, because the calls that etcd serves to anonymous clients differ
// between releases. See docs/decisions/0072-tls-settings-and-tokens.md.
type passwordGate struct {
	users  auth.AuthStore
	filter *filter.Filter
	logins *semaphore.Weighted // keeps these logins from filling the filter's queue, which all clients share
	next   http.Handler
}

func (g passwordGate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if g.admit(w, r) {
		g.next.ServeHTTP(w, r)
	}
}

// admit returns true if the request has a valid token. Otherwise it has responded.
func (g passwordGate) admit(w http.ResponseWriter, r *http.Request) bool {
	conn := r.Context().Value(passwordConnKey{}).(*passwordConn)
	defer conn.anonymousRequests.Add(-1)
	if conn.anonymousRequests.Add(1) > maxAnonymousRequests && !conn.loggedIn.Load() {
		panic(http.ErrAbortHandler) // Unlike a response, this does not wait for the client.
	}
	switch {
	case !g.users.IsAuthEnabled():
		filter.WriteRefusal(w, r, errAuthOff)
	case r.Method == http.MethodGet && r.URL.Path == "/version": // JSON clients choose their API by it.
		g.next.ServeHTTP(w, r)
	case r.Method == http.MethodPost && slices.Contains(loginPaths, r.URL.Path):
		g.serveLogin(w, r)
	default:
		err := g.filter.CheckToken(r)
		if err == nil {
			conn.markLoggedIn()
			return true
		}
		filter.WriteRefusal(w, r, err)
	}
	_ = http.NewResponseController(w).Flush() // The request counts until the client has taken its response.
	return false
}

func (g passwordGate) serveLogin(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, filter.MaxAnonymousBytes))
	if err != nil {
		filter.WriteRefusal(w, r, rpctypes.ErrGRPCRequestTooLarge)
		return
	}
	if g.logins.Acquire(r.Context(), 1) != nil {
		return
	}
	release := sync.OnceFunc(func() { g.logins.Release(1) })
	defer release()
	defer time.AfterFunc(maxLoginTime, release).Stop()
	login := r.WithContext(context.WithoutCancel(r.Context())) // bcrypt goes on if the client cancels.
	login.Header.Del("Grpc-Timeout")
	login.Body = io.NopCloser(bytes.NewReader(body))
	g.next.ServeHTTP(w, login)
}
