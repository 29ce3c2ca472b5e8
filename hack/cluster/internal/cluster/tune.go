package cluster

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// Tuning is how the programs of a cluster share the processors.
type Tuning struct {
	// slack is how late a timer may fire.
	slack  time.Duration
	policy uint32
	// daemons is the weight of Kubernetes' own programs. Pods that wait for these retry meanwhile, which takes time too.
	daemons int
}

// Tunings has Linux's defaults, for measuring, and what lets many tests end sooner. A busy Go program sleeps for 20 µs
// again and again: with a hundred of them, that makes most of the machine's interrupts.
var Tunings = map[string]Tuning{
	"latency":    {slack: 50 * time.Microsecond, policy: unix.SCHED_NORMAL, daemons: 1},
	"throughput": {slack: 2 * time.Millisecond, policy: unix.SCHED_BATCH, daemons: 2},
}

// Tune changes all that runs in the cluster. New pods inherit it.
func Tune(l state.Layout, t Tuning) error {
	c, err := loadWithKubelets(l)
	if err != nil {
		return err
	}
	groups := []string{l.ControlPlaneCgroup()}
	for _, n := range running(c) {
		groups = append(groups, l.Of(n).SystemCgroup())
	}
	for _, group := range groups {
		if err := cgroup.Prefer(group, t.daemons); err != nil {
			return err
		}
	}
	threads, err := cgroup.Threads(l.Cgroup())
	for _, thread := range threads {
		// A thread may have ended, and one that cannot be changed works as before.
		_ = unix.SchedSetAttr(thread, &unix.SchedAttr{Policy: t.policy}, 0)
		_ = os.WriteFile(fmt.Sprintf("/proc/%d/timerslack_ns", thread), fmt.Append(nil, t.slack.Nanoseconds()), 0o644)
	}
	return err
}
