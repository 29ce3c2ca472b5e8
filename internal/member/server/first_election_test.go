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

// Its peers accept connections and never vote. Asked on, raft would depose whoever wins next.
// It is not parallel: raft's status is that of the last etcd that was started.
func TestStandsOnlyUntilAnElectionHasBegun(t *testing.T) {
	own := []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	c := embed.NewConfig()
	c.Name, c.Dir, c.ZapLoggerBuilder = "self", t.TempDir(), embed.NewZapLoggerBuilder(zap.NewNop())
	c.ListenPeerUrls, c.AdvertisePeerUrls, c.ListenClientUrls, c.AdvertiseClientUrls = own, own, nil, nil
	c.InitialCluster, c.ElectionMs, c.InitialElectionTickAdvance = "self="+own[0].String(), 50_000, false
	for i := range 2 {
		peer, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		t.Cleanup(func() { _ = peer.Close() })
		go hangUp(peer)
		c.InitialCluster += fmt.Sprintf(",peer-%d=http://%s", i, peer.Addr())
	}
	started, err := embed.StartEtcd(c)
	must(t, err)
	t.Cleanup(started.Close)
	s := &Server{Etcd: started}
	for started.Server.AppliedIndex() < 3 { // one entry for each founding member
		<-time.After(time.Millisecond)
	}

	first := s.election()
	core, logged := observer.New(zap.InfoLevel)
	s.StandForElection(t.Context(), zap.New(core), true)
	if now := s.election(); now != (election{term: first.term + 1}) || logged.FilterMessage("an election has begun").Len() != 1 {
		t.Errorf("raft went from %+v to %+v, and the member logged %v", first, now, logged.All())
	}
}

func hangUp(listener net.Listener) {
	for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
		_ = conn.Close()
	}
}
