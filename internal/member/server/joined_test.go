package server

import (
	"testing"
	"time"
)

func TestStartsBeforeRetry(t *testing.T) {
	t.Parallel()
	const ms, retry = time.Millisecond, 7 * time.Second
	for _, c := range []struct {
		name             string
		loadTime, uptime time.Duration
		want             bool
	}{
		{"the snapshot was loaded quickly", 600 * ms, 3000 * ms, true},
		{"etcd is about to publish again", 600 * ms, 6500 * ms, false},
		{"the snapshot arrived just after etcd's second attempt", 600 * ms, 7500 * ms, true},
		{"the snapshot is slow to load", 4000 * ms, 7000 * ms, false},
	} {
		if got := startsBeforeRetry(c.loadTime, c.uptime, retry); got != c.want {
			t.Errorf("%s: got %v", c.name, got)
		}
	}
}
