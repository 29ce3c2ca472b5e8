package server

import (
	"os"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestFactsOfABusyDatabase verifies that the cached values are returned while the database blocks reads.
func TestFactsOfABusyDatabase(t *testing.T) {
	t.Parallel()
	var d factsCache
	readRevision := func(revision int64) func() databaseFacts {
		return func() databaseFacts { return databaseFacts{revision: revision} }
	}
	if got := d.get(readRevision(1)); got.revision != 1 {
		t.Errorf("first read: got %+v", got)
	}
	release := make(chan struct{})
	blockingRead := func() databaseFacts { <-release; return databaseFacts{revision: 3} }
	for range 2 { // the second call starts no read
		if got := d.get(blockingRead); got.revision != 1 {
			t.Errorf("while the read blocks: got %+v", got)
		}
	}
	close(release)
	for deadline := time.Now().Add(time.Minute); d.get(readRevision(3)).revision != 3; {
		if time.Now().After(deadline) {
			t.Fatal("the answer does not come")
		}
	}
	if got := d.get(func() databaseFacts { panic("closed") }); got.revision != 3 {
		t.Errorf("while the database closes: got %+v", got)
	}
	for deadline := time.Now().Add(time.Minute); d.get(readRevision(3)).revision != 3; {
		if time.Now().After(deadline) {
			t.Fatal("the answer does not come")
		}
	}
}

// TestFactsOfADeadEtcd verifies that the cached values are returned immediately after etcd has stopped by itself. A
// read of the closed database could hold its lock forever.
func TestFactsOfADeadEtcd(t *testing.T) {
	t.Parallel()
	s := startSingleMember(t)
	for range 50 {
		_, err := v3client.New(s.Server).Put(t.Context(), "key", "value")
		must(t, err)
	}
	before := s.readFacts()
	s.Server.HardStop()
	for range 3 {
		if got := s.readFacts(); !reflect.DeepEqual(got, before) || before.revision < 50 {
			t.Errorf("got %+v, want %+v", got, before)
		}
	}
	s.database.mu.Lock()
	defer s.database.mu.Unlock()
	if s.database.readDone != nil {
		t.Error("a read is still in progress")
	}
}

// startSingleMember starts a single-member cluster and waits until it serves.
func startSingleMember(t *testing.T) *Server {
	t.Helper()
	const url = "http://127.0.0.1:0"
	config := Config{Name: "a", Dir: t.TempDir(), TLSDir: t.TempDir(), Listen: Listen{Host: "127.0.0.2"}, PeerURL: url, ClientURL: url}
	_, err := transport.SelfCert(zap.NewNop(), config.TLSDir, []string{"127.0.0.1:0"}, 1)
	must(t, err)
	for source, names := range map[string][]string{
		"cert.pem": {"peer.crt", "peer-ca.crt", "server.crt", "client-ca.crt"}, "key.pem": {"peer.key", "server.key", "token.key"},
	} {
		for _, name := range names {
			must(t, os.Link(config.TLSFile(source), config.TLSFile(name)))
		}
	}
	identity, err := volume.DeriveIdentity(config.Name, "token", []memberapi.Peer{{Name: config.Name, PeerURL: url}})
	must(t, err)
	must(t, volume.Layout(config.Dir).WriteBootstrapData(identity, zap.NewNop()))
	s, err := Start(config, zap.NewNop())
	must(t, err)
	t.Cleanup(s.Stop)
	<-s.Server.ReadyNotify()
	return s
}

// TestRefreshOutlastsSlowReads verifies that a report never combines a completed defragmentation with the size from
// before it.
func TestRefreshOutlastsSlowReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d factsCache
		getSlowly := func(size int64) databaseFacts {
			return d.get(func() databaseFacts {
				<-time.After(10 * databaseReadTimeout)
				return databaseFacts{size: size}
			})
		}
		getSlowly(100)
		getSlowly(100) // still in progress when the database shrinks
		d.refresh(func() databaseFacts { return getSlowly(1) }, nil)
		if got := getSlowly(1).size; got != 1 {
			t.Errorf("the size is %d", got)
		}
		d.waitForRead(nil)
	})
}
