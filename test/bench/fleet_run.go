package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/test/fleet"
)

// fleetRun is the measurement of one operator process.
type fleetRun struct {
	*fleetBench
	operator *fleet.Operator
	// prefix begins the names of the baseline's figures, which have no goals.
	prefix string
	// startup is the time from acquiring the Lease, or else from the start, until all clusters were observed.
	startup time.Duration
}

func (r *fleetRun) printResult(name string, value float64, unit string, g goal) {
	if r.prefix != "" {
		g = goal{}
	}
	printResult(r.prefix+name, value, unit, g)
}

func (r *fleetRun) printSized(name string, value float64, unit string, g goal) {
	r.printResult(fmt.Sprintf("%s.%d", name, len(r.clusters)), value, unit, g)
}

func (r *fleetRun) printPeakMemory(name string) error {
	usage, err := r.operator.ReadUsage()
	if err == nil {
		r.printSized(name, usage.PeakRSSMiB, "MiB", atMost(fleetMemoryLimitMiB))
	}
	return err
}

// restart starts an operator on a Ready fleet, and waits until it has observed all clusters. The agents of every tenth
// cluster take 2.5 seconds to respond, until the cluster was observed or reported as not Ready.
func (b *fleetBench) restart(ctx context.Context, options fleet.OperatorOptions, prefix string) (r *fleetRun, err error) {
	if err := b.settle(ctx); err != nil {
		return nil, err
	}
	printProgress("starting %s; its log is %s", options.Binary, options.LogFile)
	fleet.ResetStats(b.clusters...)
	for i := 9; i < len(b.clusters); i += 10 {
		b.clusters[i].SetAgentDelay(2500 * time.Millisecond)
	}
	start := time.Now()
	r = &fleetRun{fleetBench: b, prefix: prefix}
	if r.operator, err = b.StartOperator(options); err != nil {
		return nil, err
	}
	err = b.AwaitAll(ctx, "the first observation", fleet.Timeout(b.clusters), b.clusters, func(c *fleet.Cluster) bool {
		if !c.WasObserved() && !c.WasUnready() {
			return false
		}
		c.SetAgentDelay(0)
		return true
	})
	if err != nil {
		r.operator.Stop()
		return nil, err
	}
	if renewals := r.operator.Traffic().LeaseRenewals; len(renewals) > 0 {
		start = renewals[0]
	}
	r.startup = time.Since(start)
	return r, nil
}

// restSamples describes an operator while nothing happens to the fleet.
type restSamples struct {
	last               fleet.Usage
	anonymousMiB       []float64
	cores, requestRate float64
	writes             []fleet.Write
}

// awaitQuiet waits until the operator has not written for a few seconds, or else for two minutes.
func (r *fleetRun) awaitQuiet(ctx context.Context) {
	writes, since := 0, time.Now()
	err := r.Await(ctx, "the end of the operator's writes", 2*time.Minute, func() error {
		if n := len(r.operator.Traffic().Writes); n > writes {
			writes, since = n, time.Now()
		}
		if time.Since(since) < 3*time.Second {
			return fmt.Errorf("%d so far", writes)
		}
		return nil
	})
	if err != nil {
		printNote("the fleet is not at rest: %v", err)
	}
}

func (r *fleetRun) sampleRest(ctx context.Context, duration time.Duration) (s restSamples, err error) {
	r.awaitQuiet(ctx)
	first, err := r.operator.ReadUsage()
	if err != nil {
		return s, err
	}
	start, before := time.Now(), r.operator.Traffic()
	for i := 0; i == 0 || time.Since(start) < duration; i++ {
		select {
		case <-ctx.Done():
			return s, ctx.Err()
		case <-time.After(time.Second):
		}
		if s.last, err = r.operator.ReadUsage(); err != nil {
			return s, err
		}
		s.anonymousMiB, s.cores = append(s.anonymousMiB, s.last.AnonymousMiB), (s.last.CPUSeconds-first.CPUSeconds)/time.Since(start).Seconds()
		if i%30 == 0 {
			printProgress("at rest for %s of %s: %.0f MiB, %.3f cores", time.Since(start).Round(time.Second), duration, s.last.AnonymousMiB, s.cores)
			if _, err := r.operator.ScrapeMetrics(ctx); err != nil {
				printNote("%v", err)
			}
		}
	}
	after := r.operator.Traffic()
	s.requestRate, s.writes = float64(after.Requests-before.Requests)/time.Since(start).Seconds(), after.Writes[len(before.Writes):]
	if len(s.writes) > 0 {
		printNote("the first of %d writes at rest: %v", len(s.writes), s.writes[0])
	}
	return s, nil
}

func (r *fleetRun) measureRest(ctx context.Context, duration time.Duration) (restSamples, error) {
	s, err := r.sampleRest(ctx, duration)
	if err != nil {
		return s, err
	}
	r.printSized("fleet.anon.mib", slices.Max(s.anonymousMiB), "MiB", atMost(200))
	r.printSized("fleet.anon.median.mib", median(s.anonymousMiB), "MiB", goal{})
	r.printSized("fleet.cpu.cores", s.cores, "cores", goal{})
	r.printSized("fleet.files", float64(s.last.OpenFiles), "files", goal{})
	r.printSized("fleet.requests", s.requestRate, "/s", goal{})
	return s, nil
}

// measureFaults measures how soon a hanging member is reported: alone, and while 30 % of the clusters have one too.
func (r *fleetRun) measureFaults(ctx context.Context) error {
	storm := r.clusters[:max(1, len(r.clusters)*3/10)]
	others := r.clusters[len(storm):]
	if err := r.measureNotice(ctx, "fleet.notice.seconds", others[:min(3, len(others))], atMost(5)); err != nil {
		return err
	}
	printProgress("a member hangs in each of %d clusters", len(storm))
	start := time.Now()
	for _, c := range storm {
		c.SetBehavior(fleet.Hanging, 0)
		defer c.SetBehavior(fleet.Healthy, 0)
	}
	if err := r.AwaitAll(ctx, "the reports", fleet.Timeout(storm), storm, func(c *fleet.Cluster) bool { return !c.IsReady() }); err != nil {
		return err
	}
	r.printResult("fleet.storm.seconds", time.Since(start).Seconds(), "s", goal{})
	return r.measureNotice(ctx, "fleet.notice.storm.seconds", others[max(0, len(others)-3):], atMost(15))
}

// measureNotice prints the longest time among the clusters, which fail one after the other.
func (r *fleetRun) measureNotice(ctx context.Context, name string, clusters []*fleet.Cluster, g goal) error {
	var longest time.Duration
	for _, c := range clusters {
		notice, err := c.MeasureNotice(ctx, time.Minute)
		if err != nil {
			return err
		}
		longest = max(longest, notice)
	}
	r.printResult(name, longest.Seconds(), "s", g)
	return nil
}
