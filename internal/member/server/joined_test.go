package server

import (
	"testing"
	"time"
)

func TestStartsBeforeRetry(t *testing.T) {
	t.Parallel()
	const ms, retry = time.Millisecond, 7 * time.Second
	for _, c := range []struct {
		what          string
		load, running time.Duration
		want          bool
	}{
		{"it came and was loaded quickly", 600 * ms, 3000 * ms, true},
		{"etcd is about to publish again", 600 * ms, 6500 * ms, false},
		{"it came just after etcd's second attempt", 600 * ms, 7500 * ms, true},
		{"it is slow to load", 4000 * ms, 7000 * ms, false},
	} {
		if got := startsBeforeRetry(c.load, c.running, retry); got != c.want {
			t.Errorf("%s: starts again is %v", c.what, got)
		}
	}
}
