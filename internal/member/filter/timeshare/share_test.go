package timeshare

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/test/bareetcd"
)

// TestShareNeedsVictim passes 100 requests of 100 ms, and measures their pauses.
func TestShareNeedsVictim(t *testing.T) {
	const blocking = 100 * time.Millisecond
	for name, c := range map[string]struct{ victimFor, patience, want time.Duration }{
		"no victim":           {0, time.Hour, 0},
		"a victim":            {time.Hour, time.Hour, 99*2*blocking - shareWindow},
		"a victim that stops": {time.Second, time.Hour, 6*2*blocking - shareWindow},
		"a deadline":          {time.Hour, time.Second, time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, start := NewShare(prometheus.NewCounter(prometheus.CounterOpts{Name: "test"})), time.Now()
			for range 100 {
				must(t, s.payDebt(t.Context(), start.Add(c.patience), func() bool { return time.Since(start) < c.victimFor }))
				s.charge(blocking)
			}
			if time.Since(start) != c.want {
				t.Errorf("%s: the requests have passed after %s, want %s", name, time.Since(start), c.want)
			}
		})
	}
}

func TestFailedRehearsalIsNotFree(t *testing.T) {
	if priceRehearsal(time.Microsecond, context.Canceled) <= freeBlockingTime {
		t.Error("a proposal that could not be rehearsed never waits")
	}
}

func TestMeasureCPU(t *testing.T) {
	if idle := measureCPU(func() { time.Sleep(100 * time.Millisecond) }); idle > 50*time.Millisecond {
		t.Errorf("waiting is charged with %s", idle)
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestVictimsAreFoundInTheLog also fails if a release of etcd changes the internals that hasWriteOfOthers reads.
func TestVictimsAreFoundInTheLog(t *testing.T) {
	e, _ := bareetcd.Start(t, t.TempDir())
	defer e.Close()
	bareetcd.EnableAuth(t, e)

	before := e.Server.CommittedIndex()
	_, err := e.Server.Put(authn.AsRoot(t.Context()), &pb.PutRequest{Key: []byte("k")})
	must(t, err)

	if !hasWriteOfOthers(e.Server, "blue", before) || hasWriteOfOthers(e.Server, "root", before) || hasWriteOfOthers(e.Server, "blue", e.Server.CommittedIndex()) {
		t.Error("only a later write of another user is a victim")
	}
}
