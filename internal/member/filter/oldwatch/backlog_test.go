package oldwatch

import (
	"testing"
	"time"
)

func TestOnlySlowStreamsAreCharged(t *testing.T) {
	for idle, want := range map[time.Duration]int{0: 10, 20 * time.Millisecond: 0} {
		b, now, charges := Backlog{}, time.Now(), 0
		for range 100 {
			start := now.Add(idle)
			if now = start.Add(10 * time.Millisecond); b.AddSend(start, now) {
				charges++
			}
		}
		if charges != want {
			t.Errorf("a stream that is idle for %s between sends is charged %d times, want %d", idle, charges, want)
		}
	}
}
