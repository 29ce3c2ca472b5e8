package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/auth"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

const (
	// maxAnonymousRequests limits the concurrent requests of a connection that has not shown a valid token yet.
	maxAnonymousRequests = 16
	// maxLoginBytes fits a user name and a password.
	maxLoginBytes = 4 << 10
	// maxLoginTime is how long a login counts as running. Its client may never read the response.
	maxLoginTime = time.Second
)

var (
	loginPaths = []string{"/etcdserverpb.Auth/Authenticate", "/v3/auth/authenticate", "/v3beta/auth/authenticate"}

	errAuthOff = status.Error(codes.FailedPrecondition,
		"etcdserver: authentication is off, so clients need a certificate; present one, or set spec.auth.enabled to true")
)

// passwordGate checks every gRPC and HTTP request of a client without a certificate, before its body is read. It
// allows only logins and /version without a valid token, because the calls that etcd serves to anonymous clients differ
// between releases. See docs/decisions/0072-tls-settings-and-tokens.md.
type passwordGate struct {
	users  auth.AuthStore
	screen func(context.Context) error
	logins *semaphore.Weighted // bcrypt must leave CPU time for raft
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
		writeRefusal(w, r, errAuthOff)
	case r.Method == http.MethodGet && r.URL.Path == "/version": // JSON clients choose their API by it.
		g.next.ServeHTTP(w, r)
	case r.Method == http.MethodPost && slices.Contains(loginPaths, r.URL.Path):
		g.serveLogin(w, r)
	default:
		err := g.checkToken(r)
		if err == nil {
			conn.markLoggedIn()
			return true
		}
		writeRefusal(w, r, err)
	}
	_ = http.NewResponseController(w).Flush() // The request counts until the client has taken its response.
	return false
}

func (g passwordGate) serveLogin(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxLoginBytes))
	if err != nil {
		writeRefusal(w, r, rpctypes.ErrGRPCRequestTooLarge)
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

// checkToken returns etcd's own errors, because they make clients log in again.
func (g passwordGate) checkToken(r *http.Request) error {
	_, webSocketToken, _ := strings.Cut(r.Header.Get("Sec-WebSocket-Protocol"), "Bearer,")
	token := cmp.Or(r.Header.Get("Token"), r.Header.Get("Grpc-Metadata-Token"), r.Header.Get("Authorization"), strings.TrimSpace(webSocketToken))
	if token == "" {
		return rpctypes.ErrGRPCUserEmpty
	}
	ctx := metadata.NewIncomingContext(r.Context(), metadata.Pairs(rpctypes.TokenFieldNameGRPC, token))
	if err := g.screen(ctx); err != nil {
		return err
	}
	user, err := g.users.AuthInfoFromCtx(ctx)
	if err != nil || user == nil {
		return rpctypes.ErrGRPCInvalidAuthToken
	}
	if user.Revision < g.users.Revision() { // A JWT outlives its user.
		if _, err := g.users.UserGet(&etcdserverpb.AuthUserGetRequest{Name: user.Username}); err != nil {
			return rpctypes.ErrGRPCInvalidAuthToken
		}
	}
	return nil
}

// writeRefusal responds with a gRPC status, in the protocol of the request.
func writeRefusal(w http.ResponseWriter, r *http.Request, err error) {
	s := status.Convert(err)
	if isGRPCRequest(r) {
		w.Header().Set("Content-Type", "application/grpc")
		w.WriteHeader(http.StatusOK)
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", strconv.Itoa(int(s.Code())))
		w.Header().Set(http.TrailerPrefix+"Grpc-Message", s.Message())
		return
	}
	httpCodes := map[codes.Code]int{codes.Unauthenticated: http.StatusUnauthorized, codes.Unavailable: http.StatusServiceUnavailable}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(cmp.Or(httpCodes[s.Code()], http.StatusBadRequest))
	_ = json.NewEncoder(w).Encode(map[string]any{"code": int(s.Code()), "error": s.Message(), "message": s.Message()})
}
