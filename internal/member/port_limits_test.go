package member

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

// openSilentConnection connects from a stranger's address, and sends nothing. It reports how long the connection stays open, up to a minute.
func openSilentConnection(t *testing.T, address string, lifetimes chan<- time.Duration) error {
	dialer, startTime := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9)}}, time.Now()
	conn, err := dialer.Dial("tcp", address)
	if err != nil {
		return err
	}
	t.Cleanup(func() { _ = conn.Close() })

	go func() {
		_, _ = io.Copy(io.Discard, conn)
		lifetimes <- time.Since(startTime)
	}()
	return conn.SetDeadline(startTime.Add(time.Minute))
}

// TestUnauthenticatedConnectionsAreLimited verifies that a member limits the connections without a certificate, which
// any pod can open, and still serves legitimate clients.
func TestUnauthenticatedConnectionsAreLimited(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	l := p.member.Config.Listen
	// A connection that closes before the port's timeout was evicted for a newer one. They all open at once, so that the
	// limit is reached before the first one times out.
	for port, timeout := range map[int]time.Duration{l.Probe: headerTimeout, l.Control: headerTimeout, l.Client: time.Minute} {
		lifetimes := make(chan time.Duration, 300)
		var dialers errgroup.Group
		for range cap(lifetimes) {
			dialers.Go(func() error { return openSilentConnection(t, l.Address(port), lifetimes) })
		}
		must(t, dialers.Wait())

		if lifetime := <-lifetimes; lifetime >= timeout {
			t.Errorf("port %d kept all of %d connections for %s", port, cap(lifetimes), lifetime)
		}
	}

	if !p.isReady() || !p.report().Etcd.Ready {
		t.Error("the kubelet or the operator is not served")
	}
	_, err := p.etcd().Put(t.Context(), "key", "value")
	must(t, err)
}

func TestScrapesAreBounded(t *testing.T) {
	t.Parallel()
	probes := newCluster(t, 1)[0].member.probeHandler()
	canceledCtx, cancel := context.WithCancel(t.Context())
	cancel() // rejected requests then return without delay
	startTime, answered := time.Now(), 0
	// On a slow machine every scrape is within the rate, so the loop also limits the successful ones.
	for sent := 0; sent < 500 && answered < 5*costlyRequestsPerSecond; sent++ {
		response := httptest.NewRecorder()
		probes.ServeHTTP(response, httptest.NewRequestWithContext(canceledCtx, http.MethodGet, "/metrics", nil))
		if response.Code == http.StatusOK {
			answered++
		}
	}
	if elapsed := time.Since(startTime); answered < costlyRequestsPerSecond || float64(answered) > costlyRequestsPerSecond*(1+elapsed.Seconds()) {
		t.Errorf("%d scrapes were answered in %s", answered, elapsed)
	}
}
