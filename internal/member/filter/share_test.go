package filter

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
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
			s, start := newShare("test"), time.Now()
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

// TestVictimsAreFoundInTheLog also fails if a release of etcd changes the internals that hasWriteOfOthers reads.
func TestVictimsAreFoundInTheLog(t *testing.T) {
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		f, auth := New(e.Server, Config{Member: healthyMember{}}), pb.NewAuthClient(e.conn)
		_, addErr := auth.UserAdd(t.Context(), &pb.AuthUserAddRequest{Name: "root", Password: "secret"})
		_, grantErr := auth.UserGrantRole(t.Context(), &pb.AuthUserGrantRoleRequest{User: "root", Role: "root"})
		_, enableErr := auth.AuthEnable(t.Context(), &pb.AuthEnableRequest{})
		must(t, errors.Join(addErr, grantErr, enableErr))
		before := e.Server.CommittedIndex()
		_, err := e.Server.Put(AsRoot(t.Context()), &pb.PutRequest{Key: []byte("k")})
		must(t, err)
		if !f.hasWriteOfOthers("blue", before) || f.hasWriteOfOthers("root", before) || f.hasWriteOfOthers("blue", e.Server.CommittedIndex()) {
			t.Error("only a later write of another user is a victim")
		}
	})
}

func TestFailedRehearsalIsNotFree(t *testing.T) {
	if priceRehearsal(time.Microsecond, errDatabaseClosed) <= freeBlockingTime {
		t.Error("a proposal that could not be rehearsed never waits")
	}
}

func TestMeasureCPU(t *testing.T) {
	if idle := measureCPU(func() { time.Sleep(100 * time.Millisecond) }); idle > 50*time.Millisecond {
		t.Errorf("waiting is charged with %s", idle)
	}
}

func TestOnlySlowStreamsAreCharged(t *testing.T) {
	for idle, want := range map[time.Duration]int{0: 10, 20 * time.Millisecond: 0} {
		b, now, charges := backlog{}, time.Now(), 0
		for range 100 {
			start := now.Add(idle)
			if now = start.Add(10 * time.Millisecond); b.addSend(start, now) {
				charges++
			}
		}
		if charges != want {
			t.Errorf("a stream that is idle for %s between sends is charged %d times, want %d", idle, charges, want)
		}
	}
}
