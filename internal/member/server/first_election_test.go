package server

import (
	"fmt"
	"net"
	"net/url"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"
)

// TestCampaignStopsOnceElectionStarts verifies that a member campaigns only once, because another campaign would
// depose the winner. Its peers accept connections and never vote. The test is not parallel, because raft's status
// belongs to the etcd that was started last.
func TestCampaignStopsOnceElectionStarts(t *testing.T) {
	peerURLs := []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	c := embed.NewConfig()
	c.Name, c.Dir, c.ZapLoggerBuilder = "self", t.TempDir(), embed.NewZapLoggerBuilder(zap.NewNop())
	c.ListenPeerUrls, c.AdvertisePeerUrls, c.ListenClientUrls, c.AdvertiseClientUrls = peerURLs, peerURLs, nil, nil
	c.InitialCluster, c.ElectionMs, c.InitialElectionTickAdvance = "self="+peerURLs[0].String(), 50_000, false
	for i := range 2 {
		peer, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		t.Cleanup(func() { _ = peer.Close() })
		go acceptAndClose(peer)
		c.InitialCluster += fmt.Sprintf(",peer-%d=http://%s", i, peer.Addr())
	}
	embedded, err := embed.StartEtcd(c)
	must(t, err)
	t.Cleanup(embedded.Close)
	s := &Server{Etcd: embedded}
	for embedded.Server.AppliedIndex() < 3 { // one entry for each initial member
		<-time.After(time.Millisecond)
	}

	initial := s.currentElection()
	core, logs := observer.New(zap.InfoLevel)
	s.Campaign(t.Context(), zap.New(core), true)
	if now := s.currentElection(); now != (election{term: initial.term + 1}) || logs.FilterMessage("an election has begun").Len() != 1 {
		t.Errorf("raft went from %+v to %+v, and the member logged %v", initial, now, logs.All())
	}
}

func acceptAndClose(listener net.Listener) {
	for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
		_ = conn.Close()
	}
}
