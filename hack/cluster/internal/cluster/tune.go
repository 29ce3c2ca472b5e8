package cluster

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// Tuning is a set of CPU scheduling parameters for the processes of a cluster.
type Tuning struct {
	// timerSlack is the time by which the kernel may delay a timer.
	timerSlack  time.Duration
	schedPolicy uint32
	// daemonWeight is the CPU weight of the Kubernetes daemons, as a multiple of the default. Pods retry while they
	// wait for a slow daemon, which costs even more CPU time.
	daemonWeight int
}

// Tunings are the available profiles. "latency" has Linux's defaults, for benchmarks. "throughput" lets many parallel
// tests finish sooner: a busy Go process repeatedly sleeps for 20 µs, and a hundred such processes cause most of the
// host's interrupts.
var Tunings = map[string]Tuning{
	"latency":    {timerSlack: 50 * time.Microsecond, schedPolicy: unix.SCHED_NORMAL, daemonWeight: 1},
	"throughput": {timerSlack: 2 * time.Millisecond, schedPolicy: unix.SCHED_BATCH, daemonWeight: 2},
}

// Tune applies t to all threads of the cluster. New pods inherit the settings.
func Tune(l state.Layout, t Tuning) error {
	c, err := loadWithKubelets(l)
	if err != nil {
		return err
	}
	groups := []string{l.ControlPlaneCgroup()}
	for _, n := range runningNodes(c) {
		groups = append(groups, l.ForNode(n).SystemCgroup())
	}
	for _, group := range groups {
		if err := cgroup.SetCPUWeight(group, t.daemonWeight); err != nil {
			return err
		}
	}
	threads, err := cgroup.ListThreads(l.Cgroup())
	for _, thread := range threads {
		// Errors are ignored: the thread may have exited, and an untuned thread still works.
		_ = unix.SchedSetAttr(thread, &unix.SchedAttr{Policy: t.schedPolicy}, 0)
		_ = os.WriteFile(fmt.Sprintf("/proc/%d/timerslack_ns", thread), fmt.Append(nil, t.timerSlack.Nanoseconds()), 0o644)
	}
	return err
}
