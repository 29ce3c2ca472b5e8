package member

import (
	"cmp"
	"context"
	"maps"
	"net"
	"net/netip"
	"time"

	"github.com/quorate/quorate/internal/member/peeraddress"
	"github.com/quorate/quorate/internal/member/peerstatus"
)

// peerSyncInterval is how often the member list is compared with the directory. A pod takes longer to be evicted.
const peerSyncInterval = 500 * time.Millisecond

// ResolvePeers makes the resolver find a restarted peer before DNS does, until ctx is done. It must be called before Run.
func (m *Member) ResolvePeers(ctx context.Context, resolver *net.Resolver) {
	lookUp := peeraddress.Install(resolver, func(name string) (netip.Addr, bool) { return m.peers.Find(name) })
	m.peers = peeraddress.New(ctx, peeraddress.Config{
		Host: peerstatus.HostOf(m.Config.PeerURL), Port: m.Config.Listen.Probe, Sign: m.Config.SignPeerRequest, LookUp: lookUp, Log: m.Log,
	})
}

// syncPeers tells the directory who the members are, and keeps their addresses for the next start. It begins while etcd starts.
func (m *Member) syncPeers() {
	stored := m.Layout.ReadPeerAddresses()
	for host, address := range stored {
		m.peers.Add(host, address)
	}

	for tick := time.Tick(peerSyncInterval); ; {
		select {
		case <-m.quit:
			return
		case <-tick:
		}

		s := m.View().Server
		if s == nil {
			continue
		}

		known, current := m.peers.Addresses(), map[string]netip.Addr{}
		for _, member := range s.Members() {
			for _, peerURL := range member.PeerURLs {
				host := peerstatus.HostOf(peerURL)
				m.peers.Add(host, netip.Addr{})
				if address := cmp.Or(known[host], stored[host]); address.IsValid() {
					current[host] = address
				}
			}
		}

		if !maps.Equal(current, stored) {
			if stored = current; m.Layout.WritePeerAddresses(current) != nil {
				m.Log.Warn("failed to store the addresses of the peers; the next start may wait for DNS")
			}
		}
	}
}
