package bounds

import (
	"context"
	"errors"
	"net"
	"time"

	"golang.org/x/time/rate"
)

// Dial connects to a pod. The connection ends when it brings more than any answer
// needs.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &metered{c, rate.NewLimiter(perSecond, burst)}, nil
}

var errFlood = errors.New("it sends more than it was asked for")

type metered struct {
	net.Conn
	left *rate.Limiter
}

// Read implements io.Reader.
func (m *metered) Read(p []byte) (int, error) {
	n, err := m.Conn.Read(p)
	if !m.left.AllowN(time.Now(), n) {
		_ = m.Close()
		return 0, errFlood
	}
	return n, err
}
