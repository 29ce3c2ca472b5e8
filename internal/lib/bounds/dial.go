package bounds

import (
	"context"
	"errors"
	"net"
	"time"

	"golang.org/x/time/rate"
)

// Dial opens a TCP connection to a pod. The connection is closed if the pod sends data faster than legitimate
// responses require.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	c, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &rateLimitedConn{c, rate.NewLimiter(bytesPerSecond, burstBytes)}, nil
}

var errFlood = errors.New("it sends more than it was asked for")

type rateLimitedConn struct {
	net.Conn
	limiter *rate.Limiter
}

// Read implements io.Reader.
func (m *rateLimitedConn) Read(p []byte) (int, error) {
	n, err := m.Conn.Read(p)
	if !m.limiter.AllowN(time.Now(), n) {
		_ = m.Close()
		return 0, errFlood
	}
	return n, err
}
