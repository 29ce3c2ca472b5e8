package explorer

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"
)

// Local is the door on a person's own machine, and of a pod that is reached through a port-forward.
// Whoever opens its URL first is let in, and nobody else.
type Local struct {
	// Listener is on loopback.
	Listener net.Listener
	Places   []Place
	// AllowRegistryWrites lets keys be changed that a Kubernetes API server keeps.
	AllowRegistryWrites bool
	// Idle is how long nobody may ask for anything before Serve ends; 0 is for ever.
	Idle time.Duration
	// Log says who did what, never values; nil for nobody.
	Log *slog.Logger

	once sync.Once
	// token opens the door once; the visitor then has the cookie.
	token, cookieName, cookie string
	mu                        sync.Mutex
	used                      bool
	idle                      *time.Timer
}

func (l *Local) init() {
	l.once.Do(func() {
		l.token, l.cookie = rand.Text(), rand.Text()
		l.cookieName = "quorate-explorer-" + rand.Text()[:8] // cookies are the same for all ports
	})
}

// URL opens the explorer in a browser, once.
func (l *Local) URL() string {
	l.init()
	return "http://" + l.Listener.Addr().String() + "/?token=" + l.token
}

// Serve answers until ctx ends, or until nobody has asked for long.
func (l *Local) Serve(ctx context.Context) error {
	l.init()
	if address, ok := l.Listener.Addr().(*net.TCPAddr); !ok || !address.IP.IsLoopback() {
		return errors.New("the explorer would be open to other machines: it has to listen on 127.0.0.1")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if l.Idle > 0 {
		l.idle = time.AfterFunc(l.Idle, cancel)
		defer l.idle.Stop()
	}
	s := &Server{Authenticate: l.authenticate, Unauthenticated: http.HandlerFunc(l.letIn), IsHost: isLoopback, AllowRegistryWrites: l.AllowRegistryWrites, Log: l.Log}
	return s.Serve(ctx, l.Listener)
}

func isLoopback(host string) bool { return host == "localhost" || host == "127.0.0.1" || host == "::1" }

func (l *Local) authenticate(r *http.Request) (Visitor, error) {
	if cookie, err := r.Cookie(l.cookieName); err != nil || !isSame(cookie.Value, l.cookie) {
		return nil, Refuse(Unknown, "Open the link that the explorer printed when it started.")
	}
	if l.idle != nil {
		l.idle.Reset(l.Idle)
	}
	return localVisitor(l.Places), nil
}

func isSame(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// letIn takes the token of somebody who has no cookie yet.
func (l *Local) letIn(w http.ResponseWriter, r *http.Request) {
	if !isSame(r.URL.Query().Get("token"), l.token) {
		sendPlainPage(w, http.StatusUnauthorized, "This link is not valid", "Open the link that the explorer printed when it started.")
		return
	}
	l.mu.Lock()
	again := l.used
	l.used = true
	l.mu.Unlock()
	if again {
		sendPlainPage(w, http.StatusForbidden, "This link was already used", "It works in one browser only. Continue in that browser, or restart the explorer to get a new link.")
		return
	}
	http.SetCookie(w, &http.Cookie{Name: l.cookieName, Value: l.cookie, Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode})
	// Not a redirect: after a link from another site, browsers would leave the cookie out of that.
	w.Header().Set("Refresh", "0; url=/")
	sendPlainPage(w, http.StatusOK, "Quorate explorer", "Opening the explorer.")
}
