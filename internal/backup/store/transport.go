package store

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bulkconn"
	"github.com/quorate/quorate/internal/lib/tlsprobe"
	"github.com/quorate/quorate/internal/lib/usertext"
)

const (
	// tlsRecordBytes is the most that TLS reads or writes at a time.
	tlsRecordBytes = 16 << 10
	// maxConnections has a reserve, because a download keeps its connection after it has left the limiter.
	maxConnections = MaxParallelRequests + 16
)

// newHTTPClient returns a client without retries. It trusts the system's CAs and the configured ones, and times
// out connections that make no progress.
func newHTTPClient(o Options, creds secretFiles, bytesTransferred *atomic.Int64) (*http.Client, error) {
	roots, err := loadRootCAs(creds[fileCA])
	if err != nil {
		return nil, err
	}
	proxy, err := newProxyFunc(creds.proxyConfig())
	if err != nil {
		return nil, err
	}
	dialer := &net.Dialer{Timeout: min(o.StallTimeout, 10*time.Second), KeepAlive: 15 * time.Second}
	transport := &http.Transport{
		Proxy:                  proxy,
		OnProxyConnectResponse: checkTunnelResponse,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dialer.DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return bulkconn.BufferReads(&stallTimeoutConn{Conn: conn, timeout: o.StallTimeout, bytesTransferred: bytesTransferred}), nil
		},
		TLSClientConfig:     &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots, ClientSessionCache: tls.NewLRUClientSessionCache(0)},
		TLSHandshakeTimeout: min(o.StallTimeout, 10*time.Second),
		IdleConnTimeout:     o.StallTimeout,
		MaxConnsPerHost:     maxConnections,
		MaxIdleConnsPerHost: maxConnections,
		WriteBufferSize:     tlsRecordBytes,
		ReadBufferSize:      tlsRecordBytes,
		// A store that refuses an upload during its body may close the connection, and its response would be lost.
		ExpectContinueTimeout: time.Second,
		// Objects must arrive exactly as they are stored.
		DisableCompression: true,
	}
	return &http.Client{Transport: &guardedTransport{Transport: transport}, CheckRedirect: checkRedirect}, nil
}

// maxErrorBodyBytes limits the body of an error response, which the SDKs read into memory.
const maxErrorBodyBytes = 64 << 10

// needsTLSPattern matches what the servers of Go, nginx and Apache answer to plain HTTP on a port with TLS.
var needsTLSPattern = regexp.MustCompile(`HTTP request to an HTTPS server|HTTP request was sent to HTTPS port|plain HTTP to an SSL-enabled server`)

// guardedTransport prepares error responses for the SDKs.
type guardedTransport struct {
	*http.Transport
	// hasResponded is true once a request has had a response, so that the endpoint's scheme is right.
	hasResponded atomic.Bool
}

// RoundTrip implements http.RoundTripper. It truncates an error response, and removes the request's credentials from
// it. The tokens of a cloud identity are not in the Secret, so they are known only here.
func (t *guardedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.Transport.RoundTrip(r)
	if tunnelErr, ok := errors.AsType[tunnelError](err); ok && tunnelErr.isDenial() {
		// Some SDKs drop the type of an error. They all pass this status on.
		return &http.Response{StatusCode: http.StatusProxyAuthRequired, Header: http.Header{}, Body: http.NoBody, Request: r}, nil
	}
	if err != nil {
		return nil, cmp.Or(t.findWrongScheme(r, err), err)
	}
	if t.hasResponded.Store(true); response.StatusCode < http.StatusMultipleChoices {
		return response, nil
	}

	body, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorBodyBytes)) // the status is useful without the body too
	_ = response.Body.Close()
	if r.URL.Scheme == "http" && response.StatusCode == http.StatusBadRequest && needsTLSPattern.Match(body) {
		return nil, errServerSpeaksTLS
	}

	_, authorization, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	text := newRedactor(append(strings.Fields(authorization), r.Header.Get("X-Amz-Security-Token"))).Replace(string(body))
	response.Body, response.ContentLength = io.NopCloser(strings.NewReader(text)), int64(len(text))
	return response, nil
}

// findWrongScheme returns errServerSpeaksTLS or nil. Some servers with TLS answer plain HTTP only by closing the connection.
func (t *guardedTransport) findWrongScheme(r *http.Request, cause error) error {
	proxy, _ := t.Proxy(r)
	wasCutOff := classifyNetworkError(cause).reason == Interrupted
	if r.URL.Scheme != "http" || proxy != nil || t.hasResponded.Load() || !wasCutOff {
		return nil
	}

	probe := tlsprobe.Client{Dial: func(ctx context.Context, address string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", address)
	}}
	if errors.Is(probe.FindMistake(r.Context(), []string{"http://" + r.URL.Host}), tlsprobe.ErrServerSpeaksTLS) {
		return errServerSpeaksTLS
	}
	return nil
}

// checkRedirect follows only redirects that preserve the method and the body. Any other redirect would turn a write
// into a GET. It never leaves the server, so that a store cannot direct the Job and its credentials elsewhere.
func checkRedirect(r *http.Request, via []*http.Request) error {
	switch r.Response.StatusCode {
	case http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		if len(via) < 4 && r.URL.Scheme == via[0].URL.Scheme && r.URL.Host == via[0].URL.Host {
			return nil
		}
	}
	return http.ErrUseLastResponse
}

// loadRootCAs returns the system's CAs plus those in extraPEM. If that is empty it returns nil, which selects the system's CAs.
func loadRootCAs(extraPEM []byte) (*x509.CertPool, error) {
	if len(extraPEM) == 0 {
		return nil, nil
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	if err := usertext.AddCertificates(pool, extraPEM); err != nil {
		return nil, backupformat.Advise(newLocationError("the store's Secret has an invalid key ca.crt: "+err.Error()), advice.TrustStoreCA)
	}
	return pool, nil
}

// stallTimeoutConn fails if no data moves in either direction within the timeout. Only the time spent in Read and
// Write counts, because the caller may be slow.
type stallTimeoutConn struct {
	net.Conn
	timeout          time.Duration
	bytesTransferred *atomic.Int64
}

// Read implements net.Conn.
func (s *stallTimeoutConn) Read(p []byte) (int, error) {
	if err := s.SetReadDeadline(time.Now().Add(s.timeout)); err != nil {
		return 0, err
	}
	n, err := s.Conn.Read(p)
	s.bytesTransferred.Add(int64(n))
	return n, err
}

// Write implements net.Conn. It writes in chunks, and each chunk also extends the deadline of a Read that is waiting
// for the response.
func (s *stallTimeoutConn) Write(p []byte) (written int, err error) {
	const chunkSize = 64 << 10
	for {
		if err := s.SetDeadline(time.Now().Add(s.timeout)); err != nil {
			return written, err
		}
		n, err := s.Conn.Write(p[:min(chunkSize, len(p))])
		written += n
		s.bytesTransferred.Add(int64(n))
		if p = p[n:]; err != nil || len(p) == 0 {
			// The timeout for the response starts now.
			_ = s.SetReadDeadline(time.Now().Add(s.timeout))
			return written, err
		}
	}
}
