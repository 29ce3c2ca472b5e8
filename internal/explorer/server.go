package explorer

import (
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
	"github.com/quorate/quorate/internal/lib/version"
)

// Server serves the page and its API. The caller supplies authentication and authorization.
type Server struct {
	// Authenticate returns the user who sent a request, or an *Error if authentication fails.
	Authenticate func(*http.Request) (User, error)
	// Unauthenticated handles requests for the page that failed authentication.
	Unauthenticated http.Handler
	// IsAllowedHost reports whether name is a host name of this server. Other names are rejected, because they would
	// let another site send requests through DNS rebinding.
	IsAllowedHost func(name string) bool
	// Shared is true if any pod can connect. Connections, headers and memory are then limited, and very long keys
	// cannot be opened.
	Shared bool
	// AllowRegistryWrites allows changes to keys that a Kubernetes API server manages.
	AllowRegistryWrites bool
	// Log receives the audit log, which never contains values. Nil disables logging.
	Log *slog.Logger

	initOnce    sync.Once
	connections connectionPool
	limits      limits
}

const (
	// maxHeaderBytes fits the largest key that etcd accepts, which is sent in the URL as base64url.
	maxHeaderBytes = 9 << 18
	// maxSharedConnections also applies to authenticated clients, because every pod has a token. A header with many
	// short lines uses 400 KiB of memory.
	maxSharedConnections = 128
)

// Serve handles requests until ctx is done.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	defer s.connections.close()
	handler := s.Handler()
	// BaseContext cancels running requests with ctx, because watches never finish on their own.
	server := &http.Server{Handler: handler, MaxHeaderBytes: maxHeaderBytes,
		ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute, IdleTimeout: 2 * time.Minute,
		BaseContext: func(net.Listener) context.Context { return ctx }, ErrorLog: slog.NewLogLogger(s.Log.Handler(), slog.LevelWarn)}
	if s.Shared {
		server = bounds.LimitServerTo(maxSharedConnections, server)
	}
	stop := context.AfterFunc(ctx, func() {
		shutdownCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
		defer cancel()
		if server.Shutdown(shutdownCtx) != nil {
			_ = server.Close()
		}
	})
	defer stop()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve the explorer on %s: %w", listener.Addr(), err)
	}
	return nil
}

// Handler returns the handler for the page and its API.
func (s *Server) Handler() http.Handler {
	s.initOnce.Do(func() {
		s.Log = cmp.Or(s.Log, slog.New(slog.DiscardHandler))
		s.limits.init()
		s.connections = connectionPool{log: s.Log, metered: s.Shared, byTarget: map[string]*connection{}, open: map[*connection]bool{}}
	})
	mux := http.NewServeMux()
	mux.Handle("/api/v1/", s.newAPIHandler())
	mux.HandleFunc("/", s.servePage)
	csrfProtected := http.NewCrossOriginProtection().Handler(mux)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", contentSecurityPolicy("'self'"))
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Cache-Control", "no-store")
		header.Set("Cross-Origin-Resource-Policy", "same-origin")
		header.Set("Cross-Origin-Opener-Policy", "same-origin")
		if !s.IsAllowedHost(stripPort(r.Host)) {
			sendPlainPage(w, http.StatusMisdirectedRequest, "The explorer does not accept this host name", "Open it at the address that it was started with.")
			return
		}
		csrfProtected.ServeHTTP(w, r)
	})
}

// stripPort returns a Host header without its port.
func stripPort(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		return name
	}
	return strings.Trim(host, "[]")
}

// contentSecurityPolicy allows only the page's own files, so that the content of a key or value can never load or run.
func contentSecurityPolicy(styleSources string) string {
	return "default-src 'none'; script-src 'self'; style-src " + styleSources + "; connect-src 'self'; img-src 'self' data:; " +
		"base-uri 'none'; form-action 'none'; " +
		"frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"
}

// servePage serves the page's static files.
func (s *Server) servePage(w http.ResponseWriter, r *http.Request) {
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
		sendPlainPage(w, http.StatusInternalServerError, "The explorer was built without its page", "Build it again with `make page`.")
		return
	}
	nonce := rand.Text() // The nonce allows the styles that the editor generates.
	w.Header().Set("Content-Security-Policy", contentSecurityPolicy("'self' 'nonce-"+nonce+"'"))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = strings.NewReplacer("{{.Nonce}}", nonce, "{{.Docs}}", version.FileURL("docs/")).WriteString(w, string(index))
}

// sendPlainPage responds with a minimal HTML page that shows a message.
func sendPlainPage(w http.ResponseWriter, status int, title, text string) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><title>%[1]s</title></head>"+
		"<body><h1>%[1]s</h1><p>%[2]s</p></body></html>\n",
		html.EscapeString(title), html.EscapeString(text))
}
