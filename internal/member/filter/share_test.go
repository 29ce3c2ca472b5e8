package filter

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func newTestShare() *share {
	return newShare(prometheus.NewCounter(prometheus.CounterOpts{Name: "test"}))
}

// TestShareOfTime sends 100 requests at once, and measures when the last one passes.
func TestShareOfTime(t *testing.T) {
	for blocking, want := range map[time.Duration]time.Duration{
		100 * time.Microsecond: 0,
		5 * time.Millisecond:   99*25*time.Millisecond - burst,
		100 * time.Millisecond: 99*2*time.Second - burst,
		time.Minute:            99*maxPrice - burst,
	} {
		synctest.Test(t, func(t *testing.T) {
			s, start := newTestShare(), time.Now()
			var senders sync.WaitGroup
			for range 100 {
				senders.Go(func() {
					must(t, s.spend(t.Context(), time.Hour, func() (time.Duration, error) { return blocking, nil }))
				})
			}
			if senders.Wait(); time.Since(start) != want {
				t.Errorf("requests of %s have passed after %s, want %s", blocking, time.Since(start), want)
			}
		})
	}
}

func TestShareHonorsDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, estimates := newTestShare(), 0
		estimate := func() (time.Duration, error) { estimates++; return time.Second, errBlocksTooLong }
		if err := s.spend(t.Context(), 0, estimate); !errors.Is(err, errBlocksTooLong) {
			t.Errorf("the first request has %v", err)
		}
		start := time.Now()
		if err := s.spend(t.Context(), time.Second, estimate); !errors.Is(err, errShareExceeded) {
			t.Errorf("a refused request was not charged: %v", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := s.spend(ctx, time.Hour, estimate); status.Code(err) != codes.DeadlineExceeded || time.Since(start) != 2*time.Second || estimates != 1 {
			t.Errorf("got %v after %s and %d estimates", err, time.Since(start), estimates)
		}
	})
}

// TestProposalsTakeTurns verifies that proposals are priced only after those that can change their price were applied.
func TestProposalsTakeTurns(t *testing.T) {
	for name, c := range map[string]struct {
		work     workload
		parallel int64
	}{
		"a put with a lease":    {workload{parts: 1, leasedPuts: 1}, 64},
		"a lock":                {workload{parts: 5, leasedPuts: 1, ranges: 2}, 16},
		"128 puts":              {workload{parts: 128}, 4},
		"100 puts with a lease": {workload{parts: 100, leasedPuts: 100}, 1},
		"two kept values":       {workload{parts: 2, rewrites: 2}, 1},
	} {
		if got := shareSlots / c.work.slots(); c.work.isSimple() || got != c.parallel {
			t.Errorf("%s: %d run in parallel, want %d", name, got, c.parallel)
		}
	}
}

func TestFailedLeaseLookupIsRepeated(t *testing.T) {
	s := newTestShare()
	countLookups := func(leasedPuts int) (count int) {
		for range 100 {
			if s.isLeaseLookupDue(leasedPuts) {
				count++
			}
		}
		return count
	}
	sampled := countLookups(1)
	s.hasFailedLookup.Store(true)
	if repeated, unleased := countLookups(1), countLookups(0); sampled == 100 || repeated != 100 || unleased != 0 {
		t.Errorf("100 requests cause %d lookups, %d after a failure, and %d without a lease", sampled, repeated, unleased)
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
