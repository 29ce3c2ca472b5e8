package explorer

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"
)

// LocalServer serves the explorer to a single user: on the user's machine, or in a pod behind a port-forward. Only the
// first browser that opens its URL gets access.
type LocalServer struct {
	// Listener must listen on a loopback address.
	Listener net.Listener
	Targets  []ResolvedTarget
	// AllowRegistryWrites allows changes to keys that a Kubernetes API server manages.
	AllowRegistryWrites bool
	// StartRevision makes the link open the first target as of that revision. Zero opens the start page.
	StartRevision int64
	// IdleTimeout is the time without requests after which Serve returns. Zero means no timeout.
	IdleTimeout time.Duration
	// Log receives the audit log, which never contains values. Nil disables logging.
	Log *slog.Logger

	once sync.Once
	// token is valid once, and is exchanged for the session cookie.
	token, cookieName, cookie string
	mu                        sync.Mutex
	tokenUsed                 bool
	idleTimer                 *time.Timer
}

func (l *LocalServer) init() {
	l.once.Do(func() {
		l.token, l.cookie = rand.Text(), rand.Text()
		l.cookieName = "quorate-explorer-" + rand.Text()[:8] // The name is unique, because browsers share cookies between ports.
	})
}

// URL returns the single-use link that opens the explorer in a browser.
func (l *LocalServer) URL() string {
	l.init()
	return "http://" + l.Listener.Addr().String() + "/?token=" + l.token
}

// Serve handles requests until ctx is done or IdleTimeout expires. It fails if Listener is not on a loopback address.
func (l *LocalServer) Serve(ctx context.Context) error {
	l.init()
	if address, ok := l.Listener.Addr().(*net.TCPAddr); !ok || !address.IP.IsLoopback() {
		return errors.New("the explorer would be open to other machines: it has to listen on 127.0.0.1")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if l.IdleTimeout > 0 {
		l.idleTimer = time.AfterFunc(l.IdleTimeout, cancel)
		defer l.idleTimer.Stop()
	}
	s := &Server{Authenticate: l.authenticate, Unauthenticated: http.HandlerFunc(l.redeemToken),
		IsAllowedHost: isLoopback, AllowRegistryWrites: l.AllowRegistryWrites, Log: l.Log}
	return s.Serve(ctx, l.Listener)
}

func isLoopback(host string) bool { return host == "localhost" || host == "127.0.0.1" || host == "::1" }

func (l *LocalServer) authenticate(r *http.Request) (User, error) {
	if cookie, err := r.Cookie(l.cookieName); err != nil || !constantTimeEqual(cookie.Value, l.cookie) {
		return nil, Errorf(CodeUnauthenticated, "Open the link that the explorer printed when it started.")
	}
	if l.idleTimer != nil {
		l.idleTimer.Reset(l.IdleTimeout)
	}
	return localUser(l.Targets), nil
}

func constantTimeEqual(a, b string) bool {
	return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1
}

// redeemToken exchanges the token in the URL for the session cookie.
func (l *LocalServer) redeemToken(w http.ResponseWriter, r *http.Request) {
	if !constantTimeEqual(r.URL.Query().Get("token"), l.token) {
		sendPlainPage(w, http.StatusUnauthorized, "This link is not valid", "Open the link that the explorer printed when it started.")
		return
	}
	l.mu.Lock()
	alreadyUsed := l.tokenUsed
	l.tokenUsed = true
	l.mu.Unlock()
	if alreadyUsed {
		sendPlainPage(w, http.StatusForbidden, "This link was already used",
			"It works in one browser only. Continue in that browser, or restart the explorer to get a new link.")
		return
	}
	http.SetCookie(w, &http.Cookie{Name: l.cookieName, Value: l.cookie, Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode})
	// Use a refresh instead of a redirect: if the link came from another site, browsers would follow a redirect
	// without the cookie.
	start := "/"
	if l.StartRevision != 0 {
		start = fmt.Sprintf("/#%s@%d?folder=", l.Targets[0].ID, l.StartRevision)
	}
	w.Header().Set("Refresh", "0; url="+start)
	sendPlainPage(w, http.StatusOK, "Quorate explorer", "Opening the explorer.")
}
