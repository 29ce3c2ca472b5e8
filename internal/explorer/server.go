package explorer

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"html"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/explorer/page"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// Server serves the page and its API behind a door.
type Server struct {
	// Authenticate tells who sends a request; an *Error, if that is not known.
	Authenticate func(*http.Request) (Visitor, error)
	// Unauthenticated answers somebody without a name who wants to see the page.
	Unauthenticated http.Handler
	// IsHost reports whether this server is known by that name: under another one, a page from elsewhere
	// could speak to it.
	IsHost func(name string) bool
	// Shared says that any pod can connect. Connections, headers and memory are then bounded, and very long keys cannot be opened.
	Shared bool
	// AllowRegistryWrites lets keys be changed that a Kubernetes API server keeps.
	AllowRegistryWrites bool
	// Log says who did what, never values; nil for nobody.
	Log *slog.Logger

	begin       sync.Once
	connections connections
	limits      limits
}

const (
	// maxHeader has room for the largest key that etcd takes: it is in the URL, in base64url.
	maxHeader = 9 << 18
	// sharedConnections counts those who have signed in too: every pod has a token. A header of many short lines takes 400 KiB.
	sharedConnections = 128
)

// Serve answers until ctx ends.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	defer s.connections.close()
	handler := s.Handler()
	// What was begun ends with ctx too: watches never do by themselves.
	server := &http.Server{Handler: handler, MaxHeaderBytes: maxHeader, ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute, IdleTimeout: 2 * time.Minute,
		BaseContext: func(net.Listener) context.Context { return ctx }, ErrorLog: slog.NewLogLogger(s.Log.Handler(), slog.LevelWarn)}
	if s.Shared {
		server = bounds.ServerFor(sharedConnections, server)
	}
	stop := context.AfterFunc(ctx, func() {
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
		defer cancel()
		if server.Shutdown(last) != nil {
			_ = server.Close()
		}
	})
	defer stop()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve the explorer on %s: %w", listener.Addr(), err)
	}
	return nil
}

// Handler is the page and its API.
func (s *Server) Handler() http.Handler {
	s.begin.Do(func() {
		s.Log = cmp.Or(s.Log, slog.New(slog.DiscardHandler))
		s.limits.init()
		s.connections = connections{log: s.Log, metered: s.Shared, all: map[string]*connection{}, open: map[*connection]bool{}}
	})
	all := http.NewServeMux()
	all.Handle("/api/v1/", s.api())
	all.HandleFunc("/", s.page)
	guarded := http.NewCrossOriginProtection().Handler(all)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy("'self'"))
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Cache-Control", "no-store")
		header.Set("Cross-Origin-Resource-Policy", "same-origin")
		header.Set("Cross-Origin-Opener-Policy", "same-origin")
		if !s.IsHost(hostOf(r.Host)) {
			sendPlainPage(w, http.StatusMisdirectedRequest, "The explorer does not accept this host name", "Open it at the address that it was started with.")
			return
		}
		guarded.ServeHTTP(w, r)
	})
}

// hostOf is a Host header without its port.
func hostOf(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		return name
	}
	return strings.Trim(host, "[]")
}

// policy lets a page have its own files only, and nothing of what a key or a value may say.
func policy(styles string) string {
	return "default-src 'none'; script-src 'self'; style-src " + styles + "; connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; " +
		"frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"
}

// page gives the page's files.
func (s *Server) page(w http.ResponseWriter, r *http.Request) {
	if _, err := s.Authenticate(r); err != nil {
		s.Unauthenticated.ServeHTTP(w, r)
		return
	}
	if r.Method != http.MethodGet {
		http.Error(w, "Only GET is served here.", http.StatusMethodNotAllowed)
		return
	}
	if r.URL.Path != "/" {
		http.FileServerFS(page.Files).ServeHTTP(w, r)
		return
	}
	index, err := fs.ReadFile(page.Files, "index.html")
	if err != nil {
		sendPlainPage(w, http.StatusInternalServerError, "The explorer was built without its page", "Build it again with `make generate`.")
		return
	}
	nonce := rand.Text() // for the styles that the editor makes
	w.Header().Set("Content-Security-Policy", policy("'self' 'nonce-"+nonce+"'"))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(bytes.ReplaceAll(index, []byte("{{.}}"), []byte(nonce)))
}

// sendPlainPage answers with a page for people who cannot have the real one.
func sendPlainPage(w http.ResponseWriter, status int, title, text string) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><title>%[1]s</title></head><body><h1>%[1]s</h1><p>%[2]s</p></body></html>\n",
		html.EscapeString(title), html.EscapeString(text))
}
