// Package tlsprobe finds the mistakes in a client's TLS settings for which etcd's client reports only a timeout or a closed connection.
package tlsprobe

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// These are the mistakes. Waiting cures none of them.
var (
	ErrClientCertificate = errors.New("the etcd members reject this client certificate")
	ErrServerCertificate = errors.New("the certificate of the etcd members cannot be verified")
	ErrServerSpeaksTLS   = errors.New("the endpoint has http://, but etcd speaks TLS")
	ErrServerLacksTLS    = errors.New("the endpoint has https://, but etcd does not speak TLS")
)

// timeout limits each connection. A member that accepts the settings waits for the client, so a probe can take that long.
const timeout = 2 * time.Second

// Client has the settings to check.
type Client struct {
	// TLS applies to https:// endpoints.
	TLS *tls.Config
	// Dial opens a TCP connection. It must not be nil.
	Dial func(ctx context.Context, address string) (net.Conn, error)
}

// FindMistake asks the first endpoint that accepts a connection. It returns one of the errors above, possibly wrapped, or nil.
func (c Client) FindMistake(ctx context.Context, endpoints []string) error {
	for _, text := range endpoints {
		endpoint, err := url.Parse(text)
		if err != nil {
			continue
		}
		conn, err := c.connect(ctx, endpoint)
		if err != nil {
			continue
		}

		err = c.probe(ctx, conn, endpoint)
		_ = conn.Close()
		return err
	}
	return nil
}

func (c Client) connect(ctx context.Context, endpoint *url.URL) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	conn, err := c.Dial(ctx, endpoint.Host)
	if err == nil {
		_ = conn.SetDeadline(time.Now().Add(timeout)) // It fails only for a closed connection, and then so does the probe.
	}
	return conn, err
}

func (c Client) probe(ctx context.Context, conn net.Conn, endpoint *url.URL) error {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	wantsTLS := endpoint.Scheme == "https"
	if wantsTLS && c.TLS != nil {
		config = c.TLS.Clone()
	}
	config.NextProtos, config.ServerName = []string{"h2"}, cmp.Or(config.ServerName, endpoint.Hostname())

	// In TLS 1.3, the server rejects a client certificate only after the handshake.
	client := tls.Client(conn, config)
	_, err := client.Read(make([]byte, 1))
	unverified, isUnverified := errors.AsType[*tls.CertificateVerificationError](err)
	alert, isNetError := errors.AsType[*net.OpError](err)
	isAlert := isNetError && alert.Op == "remote error"
	serverSpeaksTLS := isUnverified || isAlert || client.ConnectionState().HandshakeComplete
	wasCutOff := !serverSpeaksTLS && !errors.Is(err, os.ErrDeadlineExceeded)

	switch {
	case !wantsTLS && serverSpeaksTLS:
		return ErrServerSpeaksTLS
	case isUnverified:
		return fmt.Errorf("%w (%s)", ErrServerCertificate, bounds.SanitizeText(unverified.Err.Error()))
	case isAlert:
		return fmt.Errorf("%w (%w)", ErrClientCertificate, alert.Err)
	case wantsTLS && wasCutOff && c.answersPlainHTTP(ctx, endpoint):
		return ErrServerLacksTLS
	}
	return nil
}

// answersPlainHTTP tells a member without TLS from a port-forward to a stopped member. Both close the connection during the handshake.
func (c Client) answersPlainHTTP(ctx context.Context, endpoint *url.URL) bool {
	conn, err := c.connect(ctx, endpoint)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()

	if _, err := io.WriteString(conn, "GET /version HTTP/1.0\r\n\r\n"); err != nil {
		return false
	}
	const success = "HTTP/1.0 200"
	answer := make([]byte, len(success))
	_, err = io.ReadFull(conn, answer)
	return err == nil && string(answer) == success
}
