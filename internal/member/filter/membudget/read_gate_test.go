package membudget

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

const mib = 1 << 20

// reserveLater returns a channel for the reservation, or for nil after an error.
func reserveLater(ctx context.Context, g *ReadGate, bytes int64) chan *Reservation {
	result := make(chan *Reservation, 1)
	go func() {
		r, _ := g.Reserve(ctx, bytes)
		result <- r
	}()
	synctest.Wait()
	return result
}

func TestReadsWaitOnlyWhileMemoryIsShort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewReadGate(10 * mib)
		small, huge := reserveLater(t.Context(), g, mib), reserveLater(t.Context(), g, 100*mib)
		ctx, giveUp := context.WithCancel(t.Context())
		impatient, patient := reserveLater(ctx, g, 100*mib), reserveLater(t.Context(), g, mib)
		if len(small) != 1 || len(huge) != 1 || len(impatient) != 0 || len(patient) != 0 {
			t.Fatal("exactly the first two reads must run")
		}

		giveUp()
		synctest.Wait()
		if <-impatient != nil || len(patient) != 0 {
			t.Fatal("a read that gives up has freed memory")
		}

		call := &Call{}
		g.HoldUntilSent(<-huge, call, 2*mib) // The estimate was too high.
		(<-patient).Release()
		(<-small).Release()
		if call.End(); g.main.used != 0 || len(g.sending) != 0 {
			t.Errorf("%d bytes are left", g.main.used)
		}
	})
}

func TestLightReadsPassLargeOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewReadGate(32 * mib)
		huge, large := reserveLater(t.Context(), g, 100*mib), reserveLater(t.Context(), g, 100*mib)
		for range 4 {
			if len(reserveLater(t.Context(), g, mib)) == 0 {
				t.Fatal("a light read waits for a large one")
			}
		}

		fifth := reserveLater(t.Context(), g, mib)
		if len(fifth) != 0 {
			t.Fatal("light reads take more than an eighth of the capacity")
		}

		if g.TryReserve(mib) != nil || g.TryReserve(mib/8) == nil {
			t.Fatal("exactly a small read must pass the light ones")
		}

		(<-huge).Release()
		if synctest.Wait(); len(fifth) != 1 || len(large) != 1 {
			t.Error("a read waits although the memory is free")
		}
	})
}

func TestResponseToCanceledCallHoldsNothing(t *testing.T) {
	g, call := NewReadGate(10*mib), &Call{}
	call.End()
	if g.HoldUntilSent(nil, call, 20*mib); g.main.used != 0 {
		t.Errorf("%d bytes are held", g.main.used)
	}
}

type closeCounter int

func (c *closeCounter) Close() error { *c++; return nil }

func TestOnlyStalledResponsesAreEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, slow, stalled := NewReadGate(10*mib), &Call{}, &Call{}
		closed := map[*Call]*closeCounter{slow: new(closeCounter), stalled: new(closeCounter)}
		for call, conn := range closed {
			g.HoldUntilSent(nil, call, 20*mib)
			call.response.Load().conn = conn
		}

		time.Sleep(StallTimeout)
		slow.Sent(1)
		if ended, _ := g.EndStalled(); ended != 0 {
			t.Error("a response was ended although no read waits")
		}

		reserveLater(t.Context(), g, mib)
		if g.EndStalled(); *closed[slow] != 0 || *closed[stalled] != 1 {
			t.Errorf("the slow one was closed %d times, and the stalled one %d", *closed[slow], *closed[stalled])
		}
	})
}
