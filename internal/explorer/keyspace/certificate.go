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

// ErrCertificate is returned where members want another certificate than the client has.
var ErrCertificate = errors.New("the etcd members reject this client certificate")

// expired says it of a certificate: members only hang up.
func expired(config *tls.Config, now time.Time) error {
	if config == nil {
		return nil
	}
	for _, c := range config.Certificates {
		if c.Leaf != nil && now.After(c.Leaf.NotAfter) {
			return fmt.Errorf("the client certificate of %s expired on %s: renew it and try again", c.Leaf.Subject.CommonName, c.Leaf.NotAfter.UTC().Format(time.DateTime))
		}
	}
	return nil
}

// refusal looks why no member answers: nil if that is not for the certificate. gRPC often learns only that the
// connection was closed, because it writes before it reads what the member says of it.
func refusal(ctx context.Context, target Target) error {
	if target.TLS == nil {
		return nil
	}
	for _, endpoint := range target.Endpoints {
		if isReached, said := handshake(ctx, target, endpoint); said != nil {
			return fmt.Errorf("%w (%w)", ErrCertificate, said)
		} else if isReached {
			return nil
		}
	}
	return nil
}

// handshake tells whether there was a connection, and what the member says against it.
func handshake(ctx context.Context, target Target, endpoint string) (isReached bool, said error) {
	at, err := url.Parse(endpoint)
	if err != nil {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	conn, err := target.dial(ctx, at.Host)
	if err != nil {
		return false, nil
	}
	defer func() { _ = conn.Close() }()
	_ = conn.SetDeadline(time.Now().Add(2 * time.Second)) // one that is content waits for us
	config := target.TLS.Clone()
	config.NextProtos = []string{"h2"}
	config.ServerName = cmp.Or(config.ServerName, at.Hostname())
	_, err = tls.Client(conn, config).Read(make([]byte, 1))
	if alert, ok := errors.AsType[*net.OpError](err); ok && alert.Op == "remote error" {
		return true, alert.Err
	}
	return true, nil
}
