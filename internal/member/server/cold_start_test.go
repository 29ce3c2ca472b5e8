package server

import (
	"testing"
	"time"
)

// TestWaitsDoNotAddUp verifies that the wait before etcd's start shortens that of the gate, unless it was long ago.
func TestWaitsDoNotAddUp(t *testing.T) {
	for _, c := range []struct{ waited, uptime, want time.Duration }{
		{waited: 0, uptime: time.Second, want: ordinaryWait},
		{waited: maxStartDelay, uptime: time.Second, want: ordinaryWait - maxStartDelay + time.Second},
		{waited: maxStartDelay, uptime: time.Minute, want: ordinaryWait},
	} {
		if got := (ColdStartConfig{Waited: c.waited}).chooseWait(0, c.uptime); got != c.want {
			t.Errorf("%s after a wait of %s, the gate waits %s, want %s", c.uptime, c.waited, got, c.want)
		}
	}
}
