// Command explore searches for traces in which the planner violates an invariant, within a time limit. The same seed
// gives the same random walks.
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/operator/plan/sim"
)

func main() {
	minutes := flag.Float64("minutes", 10, "time limit in minutes")
	seed := flag.Uint64("seed", 0, "seed of the random walks; 0 uses the current time")
	only := flag.String("only", "", "explore only the scenarios whose name contains this text")
	standard := flag.Bool("standard", false, "explore only the standard scenarios, then exit")
	var options sim.Options
	addScenarioFlags(&options)
	flag.Parse()
	start := time.Now() //nolint:forbidigo // a budget of time needs a clock
	if *seed == 0 {
		*seed = uint64(start.UnixNano())
	}
	exhaustive, walks := selectScenarios(options, *standard, *only)
	if len(exhaustive)+len(walks) == 0 {
		fmt.Fprintf(os.Stderr, "explore: -only %q matches no scenario\n", *only)
		os.Exit(2)
	}
	e := explorer{stop: func() bool {
		return time.Since(start).Minutes() > *minutes //nolint:forbidigo // as above
	}}
	e.exploreAll(exhaustive)
	e.walkUntilDeadline(walks, *seed)
	fmt.Printf("%d states, no promise broken\n", e.states)
}

// addScenarioFlags adds the flags that describe a custom scenario.
func addScenarioFlags(options *sim.Options) {
	flag.IntVar(&options.Members, "members", 0, "explore one custom scenario with this number of members, then exit")
	flag.IntVar(&options.MaxReplicas, "limit", 0, "with -members: largest spec.replicas that a user can set")
	flag.IntVar(&options.Faults, "faults", 0, "with -members: maximum number of faults in a trace")
	flag.IntVar(&options.Changes, "changes", 0, "with -members: maximum number of spec changes in a trace")
	flag.IntVar(&options.Depth, "depth", 0, "with -members: maximum number of steps in a trace; 0 means no limit")
	flag.BoolVar(&options.Idle, "idle", false, "with -members: no client writes, so a snapshot from the leader counts as applied only after the next entry")
	flag.BoolVar(&options.Fragmentation, "bloats", false, "with -members: a database may become fragmented (half of it is free space)")
	flag.BoolVar(&options.CARotation, "rotates", false, "with -members: a user may request a CA rotation")
	flag.BoolVar(&options.APIRejections, "refuses", false, "with -members: the API server permanently rejects volume expansions and template updates")
	flag.BoolVar(&options.IneffectiveApply, "overrides", false, "with -members: applying the PodDisruptionBudget succeeds and changes nothing")
	flag.BoolVar(&options.ForeignVolumes, "copies", false, "with -members: a PVC may get the volume of another pod, or lose its annotations")
	flag.BoolVar(&options.FalseReports, "lies", false, "with -members: a member may report a healthy peer as corrupt")
	flag.BoolVar(&options.LogCorruption, "breaks", false, "with -members and -survives: a log may become corrupt while its database stays readable")
	flag.BoolVar(&options.PVCDeletions, "deletes", false, "with -members: a user may delete the PVCs of any number of members")
	flag.BoolVar(&options.ByteFlips, "flips", false, "with -members: a byte may flip in a stored value")
	flag.BoolVar(&options.Drains, "drains", false, "with -members and -flips: the node of a local volume may be drained")
	flag.BoolVar(&options.JoinOnly, "joins", false, "with -members and -drains: start with a member to add; the only other faults are the operator's")
	flag.BoolVar(&options.APIServerRestore, "rewinds", false, "with -members: the API server may be restored from a backup")
	flag.BoolVar(&options.Unformed, "unformed", false, "with -members: start from a newly created cluster")
	flag.BoolVar(&options.BootstrapOnly, "forms", false, "with -members: explore only the bootstrap")
	flag.BoolVar(&options.SurvivorOnly, "survives", false, "with -members: explore only a restore from a survivor")
	flag.BoolVar(&options.RestoreOnly, "restores", false, "with -members: explore only in-place restores from a backup")
	flag.BoolVar(&options.RestoredVolumes, "reverts", false, "with -members: explore only cold starts and restored volumes; -changes counts writes and snapshots")
	flag.BoolVar(&options.Store, "archives", false, "with -reverts: the cluster has a store")
	flag.BoolVar(&options.Migration, "migrates", false, "with -reverts: the cluster may hibernate, and wake on copies of its volumes")
	flag.BoolVar(&options.FromBackup, "from-backup", false, "with -forms: the cluster is bootstrapped from a backup")
	flag.BoolVar(&options.Move, "moves", false, "with -forms: the cluster is the target of a move")
	flag.BoolVar(&options.StatusLoss, "forgets", false, "with -survives or -restores: the status or the EtcdCluster may be lost at any step")
	flag.IntVar(&options.Configs, "configs", 0, "with -members: number of member configurations to choose from; etcd does not start with the third")
	flag.BoolVar(&options.QuorumLoss, "beyond", false, "with -members: faults may cause a loss of quorum")
	flag.BoolVar(&options.SkipLiveCheck, "no-second-look", false, "with -members: the operator acts on its cache without a live read")
	flag.BoolVar(&options.AddAsVoter, "adds-voters", false, "with -members: the operator adds voters instead of learners")
	flag.BoolVar(&options.SkipStatus, "skip-status", false, "with -members: do not check that the status is consistent")
}

// selectScenarios returns the scenarios to explore exhaustively and those for random walks. It omits scenarios whose
// name does not contain nameFilter.
func selectScenarios(custom sim.Options, standardOnly bool, nameFilter string) (exhaustive, walks []sim.Scenario) {
	switch {
	case custom.Members > 0:
		exhaustive = []sim.Scenario{{Name: "custom scenario", Options: custom}}
	case standardOnly:
		exhaustive = sim.StandardScenarios()
	default:
		exhaustive, walks = slices.Concat(sim.StandardScenarios(), sim.LongScenarios()), sim.WalkScenarios()
	}
	isExcluded := func(s sim.Scenario) bool { return !strings.Contains(s.Name, nameFilter) }
	return slices.DeleteFunc(exhaustive, isExcluded), slices.DeleteFunc(walks, isExcluded)
}

type explorer struct {
	stop   func() bool
	states int
}

// exploreAll explores the scenarios exhaustively, until the time limit is reached.
func (e *explorer) exploreAll(scenarios []sim.Scenario) {
	for _, s := range scenarios {
		if e.stop() {
			return
		}
		s.Stop = e.stop
		e.printResult(s.Name, sim.Explore(s.Options))
	}
}

// walkUntilDeadline runs random walks until the time limit is reached. Each round has its own seed, so a violation can
// be reproduced without the earlier rounds.
func (e *explorer) walkUntilDeadline(scenarios []sim.Scenario, seed uint64) {
	for ; len(scenarios) > 0 && !e.stop(); seed++ {
		for _, s := range scenarios {
			s.Stop = e.stop
			e.printResult(fmt.Sprintf("%s, seed %d", s.Name, seed), sim.Walk(s.Options, seed, 100, 400))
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
		suffix = " (incomplete: the time limit was reached)"
	}
	fmt.Printf("%9d states, at most %3d steps away: %s%s\n", r.States, r.Depth, name, suffix)
}
