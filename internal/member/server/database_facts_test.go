package server

import (
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// While the database answers nobody, what it said last is told.
func TestFactsOfABusyDatabase(t *testing.T) {
	t.Parallel()
	var d inDatabase
	say := func(revision int64) func() databaseFacts {
		return func() databaseFacts { return databaseFacts{revision: revision} }
	}
	if got := d.ask(say(1)); got.revision != 1 {
		t.Errorf("first it says %+v", got)
	}
	release := make(chan struct{})
	hang := func() databaseFacts { <-release; return databaseFacts{revision: 3} }
	for range 2 { // the second is not even asked
		if got := d.ask(hang); got.revision != 1 {
			t.Errorf("while it hangs it says %+v", got)
		}
	}
	close(release)
	for deadline := time.Now().Add(time.Minute); d.ask(say(3)).revision != 3; {
		if time.Now().After(deadline) {
			t.Fatal("the answer does not come")
		}
	}
	if got := d.ask(func() databaseFacts { panic("closed") }); got.revision != 3 {
		t.Errorf("while it closes it says %+v", got)
	}
	for deadline := time.Now().Add(time.Minute); d.ask(say(3)).revision != 3; {
		if time.Now().After(deadline) {
			t.Fatal("the answer does not come")
		}
	}
}

// Who reads a database that etcd has closed may keep its lock for ever. So nobody asks one of an
// etcd that has ended by itself: what it said last is told at once.
func TestFactsOfADeadEtcd(t *testing.T) {
	t.Parallel()
	s := alone(t)
	for range 50 {
		_, err := v3client.New(s.Server).Put(t.Context(), "key", "value")
		must(t, err)
	}
	before := s.facts()
	s.Server.HardStop()
	for range 3 {
		if got := s.facts(); !reflect.DeepEqual(got, before) || before.revision < 50 {
			t.Errorf("it says %+v, and said %+v", got, before)
		}
	}
	s.database.mu.Lock()
	defer s.database.mu.Unlock()
	if s.database.asking != nil {
		t.Error("somebody still waits for its answer")
	}
}

// alone starts the only member of a cluster, in plain text, and waits until it serves.
func alone(t *testing.T) *Server {
	t.Helper()
	const url = "http://127.0.0.1:0"
	config := Config{Name: "a", Dir: t.TempDir(), TLSDir: t.TempDir(), Listen: Listen{Host: "127.0.0.2"}, PeerURL: url, ClientURL: url}
	identity, err := volume.Identity(config.Name, "token", []memberapi.Peer{{Name: config.Name, PeerURL: url}})
	must(t, err)
	must(t, volume.Layout(config.Dir).WriteFounder(identity, zap.NewNop()))
	s, err := Start(config, zap.NewNop())
	must(t, err)
	t.Cleanup(s.End)
	<-s.Server.ReadyNotify()
	return s
}

// A report once told the end of a defragmentation with the size from before it.
func TestRefreshOutlastsSlowReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d inDatabase
		ask := func(size int64) databaseFacts {
			return d.ask(func() databaseFacts {
				<-time.After(10 * databasePatience)
				return databaseFacts{size: size}
			})
		}
		ask(100)
		ask(100) // still under way when the database shrinks
		d.refresh(func() databaseFacts { return ask(1) }, nil)
		if got := ask(1).size; got != 1 {
			t.Errorf("the size is %d", got)
		}
		d.awaitAnswer(nil)
	})
}
