package volume

import (
	"testing"
	"time"
)

// TestCountEmptyStart verifies that a second start confirms an empty volume only between maxMountDelay and maxEmptyAge
// after the first.
func TestCountEmptyStart(t *testing.T) {
	t.Parallel()
	first := Uptime{Boot: "b1", Seconds: 100}
	for elapsed, want := range map[time.Duration]int{time.Second: 1, maxMountDelay: 2, maxEmptyAge: 2, 2 * maxEmptyAge: 1} {
		var v Record
		v.countEmptyStart(first)
		later := Uptime{Boot: "b1", Seconds: first.Seconds + int64(elapsed.Seconds())}
		if got := v.RestartWouldCount(later); got != (elapsed >= maxMountDelay) {
			t.Errorf("after %s: a restart would count: %t", elapsed, got)
		}
		if v.countEmptyStart(later); v.EmptyStarts != want {
			t.Errorf("after %s: %d starts", elapsed, v.EmptyStarts)
		}
		// After a reboot, the clock may jump and the disk may be mounted late again.
		if v.countEmptyStart(Uptime{Boot: "b2", Seconds: later.Seconds + 100}); v.EmptyStarts != 1 {
			t.Errorf("after another boot: %d starts", v.EmptyStarts)
		}
	}
	// If each pod has its own kernel, the wall clock is used.
	v := Record{EmptyStarts: 1, FirstSeenEmpty: Uptime{Boot: "p1", Seconds: 1, Clock: 1_800_000_000}}
	if v.countEmptyStart(Uptime{Boot: "p2", Seconds: 1, Clock: 1_800_000_090}); v.EmptyStarts != 2 {
		t.Errorf("in another pod's own kernel: %d starts", v.EmptyStarts)
	}
	if now := CurrentUptime(); now.Boot == "" || now.Seconds == 0 {
		t.Errorf("the current uptime is %+v", now)
	}
}
