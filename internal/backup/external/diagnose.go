package external

import (
	"cmp"
	"context"
	"fmt"
	"net"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/tlsprobe"
)

// Diagnose returns why a connection to the first endpoint fails, or nil. etcd's client reports every cause as a timeout.
func Diagnose(ctx context.Context, target etcdclient.Target) error {
	var dialErr error
	probe := tlsprobe.Client{TLS: target.TLS, Dial: func(ctx context.Context, address string) (conn net.Conn, _ error) {
		conn, dialErr = (&net.Dialer{}).DialContext(ctx, "tcp", address)
		return conn, dialErr
	}}

	mistake := probe.FindMistake(ctx, target.Endpoints[:1])
	if err := cmp.Or(mistake, dialErr); err != nil {
		return fmt.Errorf("%s: %s", target.Endpoints[0], bounds.SanitizeText(err.Error()))
	}
	return nil
}
