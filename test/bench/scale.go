package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// scaleStep is one change of spec.replicas.
type scaleStep struct{ from, to int32 }

func (c scaleStep) isScaleIn() bool { return c.to < c.from }

func (c scaleStep) String() string { return fmt.Sprintf("%d->%d", c.from, c.to) }

var scaleSteps = []scaleStep{{1, 3}, {3, 5}, {5, 3}, {3, 1}}

// settleTime is how long the measurement continues after a change has finished.
const settleTime = time.Second

// scaleStats accumulates the results of all scale steps.
type scaleStats struct {
	scaleOutGap, scaleInGap, idleGap     time.Duration
	controlStartGap                      time.Duration // while control clusters started
	controlStopGap                       time.Duration // while control clusters stopped
	failedWrites, failedAttempts, writes int
	idleFailedWrites, idleFailedAttempts int
	oneToThreeSeconds                    []float64
	writerMemberRemovals                 int // scale-ins that removed the member to which the writer was connected
}

// measureScale scales a cluster out and in under a constant write load. Each step starts a new writer, which can
// connect to any member. In every second round, it connects to a member that the scale-in removes.
func (b *bench) measureScale(ctx context.Context) error {
	if err := b.removeClusters(ctx, quorateCluster{}, bareCluster{}); err != nil {
		return err
	}
	s, err := b.createCluster(ctx, "scale", 1)
	if err != nil {
		return err
	}
	defer s.remove(ctx)
	printNote("gaps: open loop, one put each %v, %v for an attempt, given up after %v; "+
		"from the change of the spec until the cluster is settled, and %v more; then the same at rest, for as long; "+
		"then while as many one-member clusters of plain etcd, which have nothing to do with it, come or go (control)",
		writerInterval, writerAttemptTimeout, writerRetryTimeout, settleTime)
	var stats scaleStats
	for round := range b.options.rounds {
		for _, c := range scaleSteps {
			if err := s.measureScaleStep(ctx, c, round%2 == 0, &stats); err != nil {
				if stats.writes > 0 {
					printNote("incomplete:")
					stats.print()
				}
				return fmt.Errorf("scale %s: %w", c, err)
			}
		}
	}
	stats.print()
	return nil
}

func (s scaleStats) print() {
	printResult("scaleout.gap.ms", milliseconds(s.scaleOutGap), "ms", atMost(100))
	printResult("scalein.leader.gap.ms", milliseconds(s.scaleInGap), "ms", atMost(100))
	printResult("scaleout.control.gap.ms", milliseconds(s.controlStartGap), "ms", goal{})
	printResult("scalein.control.gap.ms", milliseconds(s.controlStopGap), "ms", goal{})
	printResult("scale.rest.gap.ms", milliseconds(s.idleGap), "ms", goal{})
	printResult("scale.failed.writes", float64(s.failedWrites), "writes", goal{})
	printResult("scale.failed.attempts", float64(s.failedAttempts), "attempts", goal{})
	printNote("of %d writes; at rest, over the same time: %d writes and %d attempts failed; "+
		"in %d scale-ins the writer's connection went to a member that left",
		s.writes, s.idleFailedWrites, s.idleFailedAttempts, s.writerMemberRemovals)
	printResult("scaleout.1to3.seconds", median(s.oneToThreeSeconds), "seconds", goal{})
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// measureScaleStep performs one step and adds its results to stats.
func (s *benchCluster) measureScaleStep(ctx context.Context, step scaleStep, useLeavingMember bool, stats *scaleStats) error {
	w, target, err := s.startWriterForStep(ctx, step, useLeavingMember)
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	if step.isScaleIn() {
		if err := s.moveLeader(ctx, s.memberName(int(step.from)-1)); err != nil {
			return err
		}
	}
	machine := recordMachine(ctx)
	defer machine.stop()
	beforeScaling := s.readDiskHistograms(ctx)
	// Exclude the load of starting and deleting the setup pods from the measurement.
	if err := sleep(ctx, 2*settleTime); err != nil {
		return err
	}
	if err := w.waitForWrites(ctx, 100); err != nil {
		return err
	}
	start := time.Now()
	if err := s.resize(ctx, step.to); err != nil {
		return err
	}
	readyAt, err := s.waitForSteadyState(ctx)
	if err != nil {
		return err
	}
	scaleWindow := window{start, time.Now().Add(settleTime)}
	if err := sleep(ctx, settleTime); err != nil {
		return err
	}
	afterScaling := s.readDiskHistograms(ctx)
	idleStart := time.Now().Add(settleTime)
	idleWindow := window{idleStart, idleStart.Add(scaleWindow.duration())}
	if err := sleep(ctx, time.Until(idleWindow.to)); err != nil {
		return err
	}
	beforeControl := s.readDiskHistograms(ctx)
	if err := sleep(ctx, settleTime); err != nil {
		return err
	}
	controlWindow, err := s.b.runControl(ctx, step)
	if err != nil {
		return fmt.Errorf("run the control clusters: %w", err)
	}
	afterControl := s.readDiskHistograms(ctx)
	h, err := w.stop(ctx)
	if err != nil {
		return err
	}
	elapsed := readyAt.Sub(start).Seconds()
	stats.add(step, target, elapsed, h.summarize(scaleWindow), h.summarize(idleWindow), h.summarize(controlWindow))
	if !step.isScaleIn() {
		s.explainScaleOut(ctx, h, scaleWindow, machine)
		afterScaling.printSince(beforeScaling, "scale-out")
		beforeControl.printSince(afterScaling, "at rest")
		afterControl.printSince(beforeControl, "control, with its removal")
		gap, gapStart := h.longestGap(controlWindow)
		printNote("  during the control's longest gap: %s", machine.usage(window{gapStart, gapStart.Add(gap)}))
	}
	return nil
}

func (s *scaleStats) add(step scaleStep, target writerTarget, seconds float64, scaling, idle, control writeStats) {
	kind, maxGap, maxControlGap := "scaleout", &s.scaleOutGap, &s.controlStartGap
	if step.isScaleIn() {
		kind, maxGap, maxControlGap = "scalein.leader", &s.scaleInGap, &s.controlStopGap
	}
	*maxGap, *maxControlGap, s.idleGap = max(*maxGap, scaling.gap), max(*maxControlGap, control.gap), max(s.idleGap, idle.gap)
	s.failedWrites, s.failedAttempts, s.writes = s.failedWrites+scaling.failedWrites, s.failedAttempts+scaling.failedAttempts(), s.writes+scaling.writes
	s.idleFailedWrites, s.idleFailedAttempts = s.idleFailedWrites+idle.failedWrites, s.idleFailedAttempts+idle.failedAttempts()
	if target.isLeaving {
		s.writerMemberRemovals++
	}
	if step == scaleSteps[0] {
		s.oneToThreeSeconds = append(s.oneToThreeSeconds, seconds)
	}
	printNote("%s %s, written through %s: gap %.1f ms at %s (at rest %.1f ms, control %.1f ms), "+
		"failed writes %d, failed attempts %s of %d writes (at rest %d and %s); Ready after %.2f s; load %s",
		kind, step, target, milliseconds(scaling.gap), scaling.gapStart.UTC().Format("15:04:05.000"),
		milliseconds(idle.gap), milliseconds(control.gap), scaling.failedWrites, scaling.formatErrors(),
		scaling.writes, idle.failedWrites, idle.formatErrors(), seconds, readFirstFields("/proc/loadavg", 1))
}

// formatErrors returns the number of failed attempts, followed by the count for each error.
func (t writeStats) formatErrors() string {
	if len(t.attemptsByError) == 0 {
		return "0"
	}
	var causes []string
	for _, cause := range slices.Sorted(maps.Keys(t.attemptsByError)) {
		causes = append(causes, fmt.Sprintf("%d %s", t.attemptsByError[cause], cause))
	}
	return fmt.Sprintf("%d (%s)", t.failedAttempts(), strings.Join(causes, ", "))
}

// writerTarget is the member to which a writer is connected.
type writerTarget struct {
	member    string
	isLeaving bool
}

func (t writerTarget) String() string {
	if t.isLeaving {
		return t.member + ", which leaves"
	}
	return t.member
}

// startWriterForStep starts a writer. For a scale-in, it reconnects the writer until the Service routes it to a
// leaving or a remaining member, as useLeavingMember requests.
func (s *benchCluster) startWriterForStep(ctx context.Context, step scaleStep, useLeavingMember bool) (*writer, writerTarget, error) {
	w, err := s.b.startWriter(ctx, s.name())
	if err != nil {
		return nil, writerTarget{}, err
	}
	for range 100 {
		target, err := s.findWriterTarget(ctx, w, step)
		if err == nil && (!step.isScaleIn() || target.isLeaving == useLeavingMember) {
			return w, target, nil
		}
		if err == nil {
			err = w.redial(ctx)
		}
		if err != nil {
			w.remove(ctx)
			return nil, writerTarget{}, err
		}
	}
	w.remove(ctx)
	return nil, writerTarget{}, errors.New("the Service never gave the writer the wanted kind of member")
}

// findWriterTarget returns the member to which the writer is connected.
func (s *benchCluster) findWriterTarget(ctx context.Context, w *writer, step scaleStep) (writerTarget, error) {
	id, err := w.lastMemberID(ctx)
	if err != nil {
		return writerTarget{}, err
	}
	ids := s.memberIDs()
	for ordinal := range int(step.from) {
		if name := s.memberName(ordinal); ids[name] == id {
			return writerTarget{name, ordinal >= int(step.to)}, nil
		}
	}
	return writerTarget{}, fmt.Errorf("the writer's member %q is none of %v", id, ids)
}

// remove deletes the cluster and waits until its pods and volumes are deleted.
func (s *benchCluster) remove(ctx context.Context) {
	ctx = context.WithoutCancel(ctx)
	err := s.b.Delete(ctx, s.object)
	if err == nil {
		err = s.b.waitForDeletion(ctx, s.name())
	}
	if err != nil {
		printNote("the cluster %s is left behind: %v", s.name(), err)
	}
}
