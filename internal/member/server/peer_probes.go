package server

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// newProbeTransport returns a transport for the probe ports of other members. It uses no proxy.
func newProbeTransport() *http.Transport {
	return &http.Transport{
		DialContext: (&net.Dialer{Timeout: peerPollTimeout}).DialContext, IdleConnTimeout: 5 * time.Second, MaxResponseHeaderBytes: bounds.MaxHeaderBytes,
	}
}

// ProbeAddress returns HOST:PORT of another member's probe port.
func (s *Server) ProbeAddress(m etcd.Member) (address string, isKnown bool) {
	if s.Server.IsIDRemoved(uint64(m.ID)) {
		return "", false
	}
	return s.config.probeAddress(m)
}

func (c Config) probeAddress(m etcd.Member) (address string, isKnown bool) {
	if len(m.PeerURLs) == 0 {
		return "", false
	}
	peer, err := url.Parse(m.PeerURLs[0])
	if err != nil {
		return "", false
	}
	return net.JoinHostPort(peer.Hostname(), strconv.Itoa(c.Listen.Probe)), true
}

// askPeer sends a request to the probe port of another member. It returns the HTTP status, or 0 if there is no response.
func (s *Server) askPeer(ctx context.Context, m etcd.Member, method, path string) (status int) {
	address, isKnown := s.ProbeAddress(m)
	if !isKnown {
		return 0
	}
	return askProbePort(ctx, s.peers.transport, address, method, path)
}

func askProbePort(ctx context.Context, transport *http.Transport, address, method, path string) (status int) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, nil)
	if err != nil {
		return 0
	}

	response, err := transport.RoundTrip(request) // follows no redirect
	if err != nil {
		return 0
	}
	_ = response.Body.Close()
	return response.StatusCode
}
