package member

import (
	"testing"

	"github.com/quorate/quorate/internal/lib/cgroup"
)

func TestCollectorSettings(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for name, c := range map[string]struct {
		limit, live int64
		isStarting  bool
		want        collectorSettings
	}{
		"a small heap grows to the floor":          {cgroup.Unlimited, 16 * mib, false, collectorSettings{300, cgroup.Unlimited}},
		"Go's own floor stays at ours":             {1024 * mib, 0, false, collectorSettings{1600, 1024 * mib}},
		"a large heap has Go's default":            {1024 * mib, 100 * mib, false, collectorSettings{100, 1024 * mib}},
		"a small limit lowers the floor":           {256 * mib, 8 * mib, false, collectorSettings{300, 256 * mib}},
		"a start keeps a margin":                   {1024 * mib, 100 * mib, true, collectorSettings{400, 768 * mib}},
		"a start without a limit has nothing more": {cgroup.Unlimited, 100 * mib, true, collectorSettings{100, cgroup.Unlimited}},
	} {
		if got := chooseCollectorSettings(c.limit, c.live, c.isStarting); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
