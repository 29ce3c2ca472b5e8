package member

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"
)

// Any pod can connect to a member, without a certificate. It keeps only so many connections, and others are served.
func TestStrangersAreBounded(t *testing.T) {
	t.Parallel()
	p := formedOne(t)
	l := p.member.Config.Listen
	stranger := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9)}}
	// A connection that ends before the port's own timeout has made room for another.
	for port, timeout := range map[int]time.Duration{l.Probe: headerTimeout, l.Control: headerTimeout, l.Client: time.Minute} {
		dropped := make(chan time.Duration, 300)
		for range cap(dropped) {
			began := time.Now()
			conn, err := stranger.Dial("tcp", l.Address(port))
			must(t, err)
			defer func() { _ = conn.Close() }()
			must(t, conn.SetDeadline(began.Add(time.Minute)))
			go func() {
				if _, err := io.ReadAll(conn); errors.Is(err, os.ErrDeadlineExceeded) {
					dropped <- time.Minute
					return
				}
				dropped <- time.Since(began)
			}()
		}
		if after := <-dropped; after >= timeout {
			t.Errorf("port %d kept all of %d connections for %s", port, cap(dropped), after)
		}
	}
	if !p.ready() || !p.report().Etcd.Ready {
		t.Error("the kubelet or the operator is not served")
	}
	if lines := strings.Count(p.said.String(), "TLS handshake error"); lines > 30 {
		t.Errorf("strangers have made %d lines in the log", lines)
	}
	_, err := p.etcd().Put(t.Context(), "key", "value")
	must(t, err)
}

func TestScrapesAreBounded(t *testing.T) {
	t.Parallel()
	probes := newCluster(t, 1, plain)[0].member.probes()
	gone, leave := context.WithCancel(t.Context())
	leave() // a refusal then does not wait
	began, answered := time.Now(), 0
	// On a slow machine every scrape is within the rate, so the answers are limited too.
	for sent := 0; sent < 500 && answered < 5*scrapesPerSecond; sent++ {
		answer := httptest.NewRecorder()
		probes.ServeHTTP(answer, httptest.NewRequestWithContext(gone, http.MethodGet, "/metrics", nil))
		if answer.Code == http.StatusOK {
			answered++
		}
	}
	if took := time.Since(began); answered < scrapesPerSecond || float64(answered) > scrapesPerSecond*(1+took.Seconds()) {
		t.Errorf("%d scrapes were answered in %s", answered, took)
	}
}
