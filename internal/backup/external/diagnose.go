package external

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// Diagnose returns why a connection to the first endpoint fails, or nil. etcd's client reports every cause as a timeout.
func Diagnose(ctx context.Context, target etcdclient.Target) error {
	ctx, cancel := context.WithTimeout(ctx, bounds.EtcdReadTimeout)
	defer cancel()
	endpoint, dial := target.Endpoints[0], (&net.Dialer{}).DialContext
	scheme, address, _ := strings.Cut(endpoint, "://")
	if scheme == "https" {
		dial = (&tls.Dialer{Config: target.TLS}).DialContext
	}
	conn, err := dial(ctx, "tcp", address)
	if err == nil {
		defer func() { _ = conn.Close() }()
		// In TLS 1.3, the server rejects a client certificate only after the handshake.
		_ = conn.SetReadDeadline(time.Now().Add(time.Second))
		if _, err = conn.Read(make([]byte, 1)); err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
			return nil
		}
	}
	return fmt.Errorf("%s: %s", endpoint, bounds.SanitizeText(err.Error()))
}
