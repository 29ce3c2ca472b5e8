// Package network puts the faults of a distant, busy store in front of an HTTP handler: latency, throttling, and connections that
// break. It speaks HTTP/1.1 over TLS, as S3 does, and imports only the standard library.
package network

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Latency is that of a bucket in the same region, with which every figure about a store is measured.
const Latency = 30 * time.Millisecond

// Faults describes what a Server does to its clients. The zero value does nothing.
type Faults struct {
	// Latency delays each request, and each TLS handshake.
	Latency time.Duration
	// ThrottledShare of the requests get the answer 503 in their provider's form, and so does each beyond Capacity, unless that is zero.
	ThrottledShare float64
	Capacity       int64
	// RetryAfter is that header of those answers, or empty.
	RetryAfter string
	// ResetShare of the answers to a GET break in the middle of their body.
	ResetShare float64
}

// Counts is what a Server has seen.
type Counts struct {
	// Requests counts by method, except for listings, which have the key LIST.
	Requests                       map[string]int
	Connections, Throttled, Resets int
}

// Server serves a handler with faults. It is safe for concurrent use.
type Server struct {
	// URL has the form https://ADDRESS:PORT.
	URL      string
	next     http.Handler
	server   *http.Server
	inFlight atomic.Int64

	mu     sync.Mutex
	faults Faults
	counts Counts
	random *rand.Rand
}

// Serve serves next on the listener until Close. The certificate and its key are in PEM.
func Serve(listener net.Listener, certificate, key []byte, next http.Handler) (*Server, error) {
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return nil, err
	}

	s := &Server{URL: "https://" + listener.Addr().String(), next: next, random: rand.New(rand.NewPCG(1, 1))}
	s.TakeCounts()
	s.server = &http.Server{Handler: s, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, GetConfigForClient: s.delayHandshake}
	go func() { _ = s.server.Serve(tls.NewListener(listener, config)) }()
	return s, nil
}

// Close ends all connections.
func (s *Server) Close() { _ = s.server.Close() }

// SetFaults applies to the requests from now on.
func (s *Server) SetFaults(f Faults) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = f
}

// TakeCounts returns the counts, and sets them to zero.
func (s *Server) TakeCounts() (counts Counts) {
	s.mu.Lock()
	defer s.mu.Unlock()
	counts, s.counts = s.counts, Counts{Requests: map[string]int{}}
	return counts
}

func (s *Server) delayHandshake(*tls.ClientHelloInfo) (*tls.Config, error) {
	s.mu.Lock()
	s.counts.Connections++
	latency := s.faults.Latency
	s.mu.Unlock()

	time.Sleep(latency)
	return nil, nil
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	faults, isThrottled, isReset := s.admit(r)
	time.Sleep(faults.Latency)

	if isThrottled {
		throttle(w, r, faults.RetryAfter)
		return
	}

	defer s.inFlight.Add(-1)
	if isReset {
		w = breakingWriter{w}
	}
	s.next.ServeHTTP(w, r)
}

// admit counts a request, and draws its fate.
func (s *Server) admit(r *http.Request) (_ Faults, isThrottled, isReset bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	method := r.Method
	if method == http.MethodGet && r.URL.Query().Has("prefix") {
		method = "LIST"
	}
	s.counts.Requests[method]++

	isFull := s.faults.Capacity > 0 && s.inFlight.Load() >= s.faults.Capacity
	if isFull || s.random.Float64() < s.faults.ThrottledShare {
		s.counts.Throttled++
		return s.faults, true, false
	}

	s.inFlight.Add(1)
	if isReset = r.Method == http.MethodGet && s.random.Float64() < s.faults.ResetShare; isReset {
		s.counts.Resets++
	}
	return s.faults, false, isReset
}

func throttle(w http.ResponseWriter, r *http.Request, retryAfter string) {
	_, _ = io.Copy(io.Discard, r.Body)
	if retryAfter != "" {
		w.Header().Set("Retry-After", retryAfter)
	}

	const text = "Please reduce your request rate"
	body := "<Error><Code>SlowDown</Code><Message>" + text + "</Message></Error>"
	switch {
	case r.Header.Get("X-Ms-Version") != "":
		w.Header().Set("X-Ms-Error-Code", "ServerBusy")
		body = strings.Replace(body, "SlowDown", "ServerBusy", 1)
	case strings.Contains(r.URL.Path, "/storage/v1/"):
		body = fmt.Sprintf(`{"error": {"code": 503, "message": %q, "errors": [{"reason": "backendError", "message": %[1]q}]}}`, text)
	}
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = io.WriteString(w, body)
}

// breakingWriter sends half of the first part of a body, and then drops the connection.
type breakingWriter struct{ http.ResponseWriter }

// Write implements io.Writer.
func (w breakingWriter) Write(p []byte) (int, error) {
	_, _ = w.ResponseWriter.Write(p[:len(p)/2])
	_ = http.NewResponseController(w.ResponseWriter).Flush()
	panic(http.ErrAbortHandler)
}
