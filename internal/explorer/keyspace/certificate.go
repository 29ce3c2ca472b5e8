package keyspace

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"
)

// ErrCertificate is returned when the members reject the client certificate.
var ErrCertificate = errors.New("the etcd members reject this client certificate")

// checkCertificateExpiry returns an error if a client certificate has expired. A member would only close the connection.
func checkCertificateExpiry(config *tls.Config, now time.Time) error {
	if config == nil {
		return nil
	}
	for _, c := range config.Certificates {
		if c.Leaf != nil && now.After(c.Leaf.NotAfter) {
			return fmt.Errorf("the client certificate of %s expired on %s: renew it and try again",
				c.Leaf.Subject.CommonName, c.Leaf.NotAfter.UTC().Format(time.DateTime))
		}
	}
	return nil
}

// checkCertificateAccepted returns ErrCertificate if the first reachable member rejects the TLS handshake, and nil
// otherwise. gRPC often reports only a closed connection, because it writes before it reads the member's TLS alert.
func checkCertificateAccepted(ctx context.Context, target Target) error {
	if target.TLS == nil {
		return nil
	}
	for _, endpoint := range target.Endpoints {
		if reachable, alertErr := probeHandshake(ctx, target, endpoint); alertErr != nil {
			return fmt.Errorf("%w (%w)", ErrCertificate, alertErr)
		} else if reachable {
			return nil
		}
	}
	return nil
}

// probeHandshake reports whether endpoint is reachable, and returns the TLS alert that the member sent, if any.
func probeHandshake(ctx context.Context, target Target, endpoint string) (reachable bool, alertErr error) {
	endpointURL, err := url.Parse(endpoint)
	if err != nil {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	conn, err := target.dial(ctx, endpointURL.Host)
	if err != nil {
		return false, nil
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(2 * time.Second)) // A member that accepts the certificate waits for the client.
	config := target.TLS.Clone()
	config.NextProtos = []string{"h2"}
	config.ServerName = cmp.Or(config.ServerName, endpointURL.Hostname())
	_, err = tls.Client(conn, config).Read(make([]byte, 1))
	if alert, ok := errors.AsType[*net.OpError](err); ok && alert.Op == "remote error" {
		return true, alert.Err
	}
	return true, nil
}
