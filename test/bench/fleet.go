package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/fleet"
)

const (
	fleetMeasurement = "fleet"
	fleetLogDir      = "dist/logs/fleet"
	// fleetMemoryLimitMiB is the operator's default limit. The operator has no cgroup here, so it gets the GOMEMLIMIT
	// that it would derive from that limit, and its peak RSS is compared with the limit.
	fleetMemoryLimitMiB = 512
	fleetGoMemoryLimit  = "GOMEMLIMIT=448MiB"
)

// fleetOptions holds the flags of the fleet measurement.
type fleetOptions struct {
	operator, baseline, sizes string
	rest, shortRest           time.Duration
	backups                   int
}

func (o *fleetOptions) bindFlags() {
	flag.StringVar(&o.operator, "fleet-operator", "", "the operator's binary")
	flag.StringVar(&o.baseline, "fleet-baseline", "", "another operator binary to measure on the largest fleet")
	flag.StringVar(&o.sizes, "fleet-clusters", "1000", "comma-separated numbers of simulated clusters; the goals are meant for 1000")
	flag.DurationVar(&o.rest, "fleet-rest", 10*time.Minute, "how long the largest fleet is measured at rest")
	flag.DurationVar(&o.shortRest, "fleet-short-rest", time.Minute, "the same for smaller fleets, the baseline, and the fleet with backups")
	flag.IntVar(&o.backups, "fleet-backups", 10, "backups for each cluster in the last measurement; 0 skips it")
}

// parseSizes returns the sizes in ascending order. The first is always 1.
func (o fleetOptions) parseSizes() ([]int, error) {
	sizes := []int{1}
	for text := range strings.SplitSeq(o.sizes, ",") {
		size, err := strconv.Atoi(text)
		if err != nil || size < 2 || size > 10_000 {
			return nil, fmt.Errorf("--fleet-clusters has %q, which is not a number from 2 to 10000", text)
		}
		sizes = append(sizes, size)
	}
	slices.Sort(sizes)
	return slices.Compact(sizes), nil
}

// fleetBench measures operator processes, one at a time, on a growing fleet.
type fleetBench struct {
	fleetOptions
	*fleet.Fleet
	clusters []*fleet.Cluster
}

func (o fleetOptions) measure(ctx context.Context) error {
	sizes, err := o.parseSizes()
	if o.baseline != "" && err == nil {
		_, err = os.Stat(o.baseline)
	}
	// The simulation and the API server share the processors with the operator, so they collect garbage rarely.
	defer debug.SetGCPercent(debug.SetGCPercent(300))
	if err := errors.Join(err, os.MkdirAll(fleetLogDir, 0o755), os.Setenv("GOGC", "300"), os.Setenv("GOMEMLIMIT", "5GiB")); err != nil {
		return err
	}
	f, err := fleet.Start(ctx, ".", printProgress)
	if err != nil {
		return err
	}
	defer f.Stop()
	b := &fleetBench{fleetOptions: o, Fleet: f}
	for i, size := range sizes {
		if err := b.grow(ctx, size); err != nil {
			return err
		}
		if i < len(sizes)-1 {
			if err := b.measureSmallFleet(ctx); err != nil {
				return err
			}
		}
	}
	return b.measureLargestFleet(ctx)
}

func printProgress(format string, args ...any) {
	printNote("%s %s", time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

func (b *fleetBench) grow(ctx context.Context, size int) error {
	printProgress("growing the fleet to %d", size)
	added := b.NewClusters(size-len(b.clusters), "")
	b.clusters = append(b.clusters, added...)
	return b.Seed(ctx, added)
}

// optionsFor returns the options for one run of the measured operator.
func (b *fleetBench) optionsFor(run string) fleet.OperatorOptions {
	return fleet.OperatorOptions{
		Binary: b.operator, Env: []string{fleetGoMemoryLimit}, LogFile: filepath.Join(fleetLogDir, fmt.Sprintf("%s-%d.log", run, len(b.clusters))),
	}
}

// settle ends all faults, and runs an operator until all clusters are Ready.
func (b *fleetBench) settle(ctx context.Context) error {
	for _, c := range b.clusters {
		c.SetBehavior(fleet.Healthy, 0, 1, 2)
		c.SetAgentDelay(0)
	}
	operator, err := b.StartOperator(b.optionsFor("settle"))
	if err != nil {
		return err
	}
	defer operator.Stop()
	return b.AwaitAll(ctx, "Ready", fleet.Timeout(b.clusters), b.clusters, (*fleet.Cluster).IsReady)
}

func (b *fleetBench) measureSmallFleet(ctx context.Context) error {
	r, err := b.restart(ctx, b.optionsFor("operator"), "")
	if err != nil {
		return err
	}
	defer r.operator.Stop()
	if len(b.clusters) > 1 {
		_, err := r.measureRest(ctx, b.shortRest)
		return err
	}
	rest, err := r.sampleRest(ctx, min(b.shortRest, 30*time.Second))
	if err == nil {
		printResult("operator.rss.mib", rest.last.RSSMiB, "MiB", atMost(68))
	}
	return err
}

// measureLargestFleet continues after a failed measurement, because the fleet took long to create.
func (b *fleetBench) measureLargestFleet(ctx context.Context) error {
	cores, err := b.measureOperator(ctx, b.optionsFor("operator"), "", b.rest)
	if err != nil {
		printNote("the operator failed: %v", err)
	}
	if b.baseline != "" {
		options := b.optionsFor("baseline")
		// The baseline may overload the machine. A memory limit would then add CPU time, and a lost Lease would end the run.
		options.Binary, options.Env, options.Args = b.baseline, nil, []string{"--leader-elect=false"}
		baselineCores, err := b.measureOperator(ctx, options, "baseline.", b.shortRest)
		if err != nil {
			printNote("the baseline failed: %v", err)
		}
		if cores > 0 && baselineCores > 0 {
			printResult(fmt.Sprintf("fleet.cpu.ratio.%d", len(b.clusters)), cores/baselineCores, "times", atMost(0.333))
		}
	}
	if b.backups > 0 {
		err = errors.Join(err, b.measureWithBackups(ctx))
	}
	return err
}

// measureOperator prints all figures of one binary, and returns its CPU usage at rest if it got that far.
func (b *fleetBench) measureOperator(ctx context.Context, options fleet.OperatorOptions, prefix string, duration time.Duration) (cores float64, err error) {
	r, err := b.restart(ctx, options, prefix)
	if err != nil {
		return 0, err
	}
	defer r.operator.Stop()
	r.printResult("fleet.restart.seconds", r.startup.Seconds(), "s", atMost(120))
	rest, err := r.measureRest(ctx, duration)
	if err != nil {
		return 0, err
	}
	r.printResult("fleet.writes.rest", float64(len(rest.writes)), "writes", atMost(0))
	flapped := slices.DeleteFunc(slices.Clone(b.clusters), func(c *fleet.Cluster) bool { return !c.WasUnready() })
	r.printResult("fleet.flaps", float64(len(flapped)), "clusters", atMost(0))
	err = r.measureFaults(ctx)
	return rest.cores, errors.Join(err, r.printPeakMemory("fleet.peak.rss.mib"))
}

func (b *fleetBench) measureWithBackups(ctx context.Context) error {
	printProgress("adding a schedule and %d backups to each cluster", b.backups)
	err := b.ForEach(ctx, "creating backups", b.clusters, func(c *fleet.Cluster, ctx context.Context) error { return c.SeedBackups(ctx, b.backups) })
	if err != nil {
		return err
	}
	operator, err := b.StartOperator(b.optionsFor("backups"))
	if err != nil {
		return err
	}
	defer operator.Stop()
	err = b.AwaitAll(ctx, "BackupHealthy", fleet.Timeout(b.clusters), b.clusters, func(c *fleet.Cluster) bool {
		return c.IsReady() && meta.IsStatusConditionTrue(c.Object().Status.Conditions, v1alpha1.ConditionBackupHealthy)
	})
	if err != nil {
		return err
	}
	r := &fleetRun{fleetBench: b, operator: operator}
	rest, err := r.sampleRest(ctx, b.shortRest)
	if err != nil {
		return err
	}
	r.printSized("fleet.backups.anon.mib", slices.Max(rest.anonymousMiB), "MiB", goal{})
	r.printSized("fleet.backups.cpu.cores", rest.cores, "cores", goal{})
	r.printSized("fleet.backups.requests", rest.requestRate, "/s", goal{})
	return r.printPeakMemory("fleet.backups.peak.rss.mib")
}
