// Command explore searches for traces in which the planner violates an invariant, within a time limit. The same seed
// gives the same random walks.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/operator/plan/sim"
)

func main() {
	minutes := flag.Float64("minutes", 10, "how long to explore")
	seed := flag.Uint64("seed", 0, "of the random walks; 0: by the clock")
	only := flag.String("only", "", "explore only scenarios whose name contains this")
	standard := flag.Bool("standard", false, "explore the standard scenarios and end")
	var options sim.Options
	flag.IntVar(&options.Members, "members", 0, "explore one world of so many members, and end")
	flag.IntVar(&options.MaxReplicas, "limit", 0, "of that world: the largest size that is asked for")
	flag.IntVar(&options.Faults, "faults", 0, "of that world: how many faults may happen")
	flag.IntVar(&options.Changes, "changes", 0, "of that world: how many changes of the spec")
	flag.IntVar(&options.Depth, "depth", 0, "of that world: how many steps are followed; 0: all")
	flag.BoolVar(&options.Idle, "idle", false, "of that world: a database that the leader has sent counts with the next entry")
	flag.BoolVar(&options.Fragmentation, "bloats", false, "of that world: half of a database may become free")
	flag.BoolVar(&options.CARotation, "rotates", false, "of that world: the certificate authorities may be replaced")
	flag.BoolVar(&options.APIRejections, "refuses", false, "of that world: the API server refuses larger volumes for good")
	flag.BoolVar(&options.ForeignVolumes, "copies", false, "of that world: a claim may get a volume that belongs to another pod")
	flag.BoolVar(&options.FalseReports, "lies", false, "of that world: a member may say what is not so")
	flag.BoolVar(&options.LogCorruption, "breaks", false, "of that world: with -survives, logs may become corrupt beside whole databases")
	flag.BoolVar(&options.PVCDeletions, "deletes", false, "of that world: the claims of any number of members may be deleted")
	flag.BoolVar(&options.ByteFlips, "flips", false, "of that world: a byte may flip in a value")
	flag.BoolVar(&options.APIServerRestore, "rewinds", false, "of that world: the API server may be restored from a backup")
	flag.BoolVar(&options.Unformed, "unformed", false, "of that world: the cluster was just applied")
	flag.BoolVar(&options.BootstrapOnly, "forms", false, "of that world: nothing happens but that the cluster forms")
	flag.BoolVar(&options.SurvivorOnly, "survives", false, "of that world: nothing happens but a restore from a survivor")
	flag.BoolVar(&options.RestoreOnly, "restores", false, "of that world: nothing happens but restores of a backup in place")
	flag.IntVar(&options.Configs, "configs", 0, "of that world: how many revisions of what members are started with; the third is bad")
	flag.BoolVar(&options.QuorumLoss, "beyond", false, "of that world: faults may cost the quorum")
	flag.BoolVar(&options.SkipLiveCheck, "no-second-look", false, "of that world: act on the cached view")
	flag.BoolVar(&options.AddAsVoter, "adds-voters", false, "of that world: add voters in place of learners")
	flag.Parse()
	start := time.Now() //nolint:forbidigo // a budget of time needs a clock
	if *seed == 0 {
		*seed = uint64(start.UnixNano())
	}
	e := explorer{nameFilter: *only, stop: func() bool {
		return time.Since(start).Minutes() > *minutes //nolint:forbidigo // as above
	}}
	switch {
	case options.Members > 0:
		e.exploreAll([]sim.Scenario{{Name: "the world that was asked for", Options: options}})
	case *standard:
		e.exploreAll(sim.StandardScenarios())
	default:
		e.exploreAll(sim.StandardScenarios())
		e.exploreAll(sim.LongScenarios())
		e.walkUntilDeadline(*seed)
	}
	fmt.Printf("%d states, no promise broken\n", e.states)
}

type explorer struct {
	nameFilter string
	stop       func() bool
	states     int
}

// exploreAll explores the scenarios exhaustively, until the time limit is reached.
func (e *explorer) exploreAll(scenarios []sim.Scenario) {
	for _, s := range scenarios {
		if !strings.Contains(s.Name, e.nameFilter) || e.stop() {
			continue
		}
		s.Stop = e.stop
		e.printResult(s.Name, sim.Explore(s.Options))
	}
}

// walkUntilDeadline runs random walks until the time limit is reached. Each round has its own seed, so a violation can
// be reproduced without the earlier rounds.
func (e *explorer) walkUntilDeadline(seed uint64) {
	for ; !e.stop(); seed++ {
		for _, s := range sim.WalkScenarios() {
			if strings.Contains(s.Name, e.nameFilter) {
				s.Stop = e.stop
				e.printResult(fmt.Sprintf("%s, seed %d", s.Name, seed), sim.Walk(s.Options, seed, 100, 400))
			}
		}
	}
}

func (e *explorer) printResult(name string, r sim.Result) {
	e.states += r.States
	if r.Counterexample != "" {
		fmt.Printf("%s: after %d states a promise is broken.\n\n%s\nTo keep it as a test: internal/operator/plan/sim/testdata, below `play`:\n\n%s\n",
			name, r.States, r.Counterexample, strings.Join(r.Trace, "\n"))
		os.Exit(1)
	}
	suffix := ""
	if r.Interrupted {
		suffix = " (not to its end: the time is up)"
	}
	fmt.Printf("%9d states, at most %3d steps away: %s%s\n", r.States, r.Depth, name, suffix)
}
