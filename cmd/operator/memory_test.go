package main

import (
	"runtime/debug"
	"testing"

	"github.com/quorate/quorate/internal/lib/cgroup"
)

func TestApplyMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	const none, gib = cgroup.Unlimited, 1 << 30
	for _, c := range []struct {
		env                                   string
		goLimit, container, wantGo, wantLimit int64
	}{
		{"", none, 8 * gib, 7 * gib, 8 * gib},
		{"", none, none, none, gib / 2},
		{"off", none, gib, none, gib},
		{"2GiB", 2 * gib, none, 2 * gib, 2 * gib},
		{"2GiB", 2 * gib, gib, 2 * gib, gib},
	} {
		t.Setenv("GOMEMLIMIT", c.env)
		debug.SetMemoryLimit(c.goLimit)
		if limit, goLimit := applyMemoryLimit(c.container), debug.SetMemoryLimit(-1); limit != c.wantLimit || goLimit != c.wantGo {
			t.Errorf("%+v: the limit is %d, and Go's is %d", c, limit, goLimit)
		}
	}
}
