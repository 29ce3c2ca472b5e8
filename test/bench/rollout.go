package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// rolloutStats accumulates the results of all rollouts of one contender.
type rolloutStats struct {
	gap                                  time.Duration
	failedWrites, failedAttempts, writes int
	seconds                              []float64
	leaderChanges                        int // maximum in a single rollout
	idleGap                              time.Duration
	idleFailedWrites, idleFailedAttempts int
}

// measureRollout restarts all members under a constant write load. It alternates between a Quorate rollout after a
// setting change, and a RollingUpdate of the bare StatefulSet after a template change.
func (b *bench) measureRollout(ctx context.Context) error {
	if err := b.recreateClusters(ctx, []contender{bareCluster{}}); err != nil {
		return err
	}
	defer func() {
		if err := b.removeClusters(context.WithoutCancel(ctx), bareCluster{}); err != nil {
			printNote("the bare StatefulSet is left behind: %v", err)
		}
	}()
	s, err := b.createCluster(ctx, "rollout", replicas)
	if err != nil {
		return err
	}
	defer s.remove(ctx)
	printNote("rollouts: open loop, one put each %v, %v for an attempt, given up after %v; from the change until the last member is Ready, and %v more",
		writerInterval, writerAttemptTimeout, writerRetryTimeout, settleTime)
	var quorateStats, bareStats rolloutStats
	for round := range b.options.rounds {
		if err := b.runRollout(ctx, s.name(), &quorateStats, func(ctx context.Context) (int, error) {
			return s.restartAll(ctx, round)
		}); err != nil {
			return fmt.Errorf("roll out: %w", err)
		}
		if err := b.runRollout(ctx, bareCluster{}.name(), &bareStats, func(ctx context.Context) (int, error) {
			return 0, b.restartBare(ctx, round)
		}); err != nil {
			return fmt.Errorf("roll the bare StatefulSet out: %w", err)
		}
	}
	quorateStats.print()
	printResult("rollout.bare.gap.ms", milliseconds(bareStats.gap), "ms", goal{})
	printResult("rollout.bare.failed.writes", float64(bareStats.failedWrites), "writes", goal{})
	printResult("rollout.bare.seconds", median(bareStats.seconds), "seconds", goal{})
	printResult("rollout.ratio", median(quorateStats.seconds)/median(bareStats.seconds), "ratio", atMost(1.6))
	printNote("of the bare StatefulSet's %d writes %d attempts failed", bareStats.writes, bareStats.failedAttempts)
	next := b.options.rounds
	if err := b.measureBusyRollouts(ctx, s.name(), "rollout", atMost(0), atMost(500), func(round int) error {
		_, err := s.restartAll(ctx, next+round)
		return err
	}); err != nil {
		return err
	}
	return b.measureBusyRollouts(ctx, bareCluster{}.name(), "rollout.bare", goal{}, goal{}, func(round int) error { return b.restartBare(ctx, next+round) })
}

// busyPace is an application with 64 clients, which wait longer for a write than etcd does.
var busyPace = writerPace{interval: 1200 * time.Microsecond, attemptTimeout: 15 * time.Second, retryTimeout: 15 * time.Second, connections: 64}

// measureBusyRollouts counts the writes of a busy application that hang. A single writer seldom has one in flight when the leader changes.
func (b *bench) measureBusyRollouts(ctx context.Context, cluster, prefix string, slowGoal, longestGoal goal, restart func(round int) error) error {
	var slowWrites int
	var longestWrite time.Duration
	for round := range b.options.rounds {
		w, err := b.startPacedWriter(ctx, cluster, busyPace)
		if err != nil {
			return err
		}
		defer w.remove(ctx)
		if err := sleep(ctx, 2*settleTime); err != nil {
			return err
		}
		start := time.Now()
		if err := errors.Join(restart(round), sleep(ctx, settleTime)); err != nil {
			return err
		}
		rollout := window{start, time.Now()}
		h, err := w.stop(ctx)
		if err != nil {
			return err
		}
		stats := h.summarize(rollout)
		slow, longest := h.slowWrites(rollout, time.Second)
		slowWrites, longestWrite = slowWrites+slow, max(longestWrite, longest)
		printNote("busy rollout of %s: %d of %d writes above a second, longest %.0f ms, failed attempts %s; load %s",
			cluster, slow, stats.writes, milliseconds(longest), stats.formatErrors(), readFirstFields("/proc/loadavg", 1))
	}
	printResult(prefix+".slow.writes", float64(slowWrites), "writes", slowGoal)
	printResult(prefix+".longest.ms", milliseconds(longestWrite), "ms", longestGoal)
	return nil
}

func (r rolloutStats) print() {
	printResult("rollout.gap.ms", milliseconds(r.gap), "ms", atMost(100))
	printResult("rollout.failed.writes", float64(r.failedWrites), "writes", atMost(0))
	printResult("rollout.failed.attempts", float64(r.failedAttempts), "attempts", goal{})
	printResult("rollout.leader.changes", float64(r.leaderChanges), "changes", atMost(1))
	printResult("rollout.seconds", median(r.seconds), "seconds", goal{})
	printResult("rollout.rest.gap.ms", milliseconds(r.idleGap), "ms", goal{})
	printNote("of %d writes; at rest, over the same time: %d writes and %d attempts failed", r.writes, r.idleFailedWrites, r.idleFailedAttempts)
}

// runRollout writes through a cluster's Service while all members restart, and then for the same duration in steady
// state. It adds the results to stats.
func (b *bench) runRollout(ctx context.Context, cluster string, stats *rolloutStats, restart func(context.Context) (leaderChanges int, err error)) error {
	w, err := b.startWriter(ctx, cluster)
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	if err := sleep(ctx, 2*settleTime); err != nil {
		return err
	}
	start := time.Now()
	leaderChanges, err := restart(ctx)
	if err != nil {
		return err
	}
	elapsed := time.Since(start)
	rolloutWindow := window{start, time.Now().Add(settleTime)}
	idleWindow := window{rolloutWindow.to, rolloutWindow.to.Add(rolloutWindow.to.Sub(start))}
	if err := sleep(ctx, time.Until(idleWindow.to)); err != nil {
		return err
	}
	h, err := w.stop(ctx)
	if err != nil {
		return err
	}
	rollout, idle := h.summarize(rolloutWindow), h.summarize(idleWindow)
	stats.gap, stats.idleGap = max(stats.gap, rollout.gap), max(stats.idleGap, idle.gap)
	stats.failedWrites += rollout.failedWrites
	stats.failedAttempts += rollout.failedAttempts()
	stats.writes += rollout.writes
	stats.idleFailedWrites, stats.idleFailedAttempts = stats.idleFailedWrites+idle.failedWrites, stats.idleFailedAttempts+idle.failedAttempts()
	stats.leaderChanges, stats.seconds = max(stats.leaderChanges, leaderChanges), append(stats.seconds, elapsed.Seconds())
	printNote("rollout of %s: gap %.1f ms at %s (at rest %.1f ms), failed writes %d, failed attempts %s of %d writes; "+
		"%d changes of leader seen; %.2f s; load %s",
		cluster, milliseconds(rollout.gap), rollout.gapStart.UTC().Format("15:04:05.000"), milliseconds(idle.gap),
		rollout.failedWrites, rollout.formatErrors(), rollout.writes,
		leaderChanges, elapsed.Seconds(), readFirstFields("/proc/loadavg", 1))
	return nil
}

// restartAll changes a setting and waits until all members run with it. It returns the number of leader changes that
// it saw in the status.
func (s *benchCluster) restartAll(ctx context.Context, round int) (leaderChanges int, err error) {
	base := s.object.DeepCopy()
	count := int64(20_000 + round)
	s.object.Spec.Etcd.SnapshotCount = &count
	if err := s.b.Patch(ctx, s.object, client.MergeFrom(base)); err != nil {
		return 0, err
	}
	leader := base.Status.Leader
	err = waitUntil(ctx, s.name()+" has rolled out", func() (bool, error) {
		ready, err := s.isReady(ctx)
		if current := s.object.Status.Leader; current != "" && current != leader {
			leader = current
			leaderChanges++
		}
		return ready, err
	})
	if err != nil {
		return leaderChanges, fmt.Errorf("%w; status: %s", err, s.describeStatus())
	}
	return leaderChanges, nil
}

// restartBare changes the template and waits for the RollingUpdate.
func (b *bench) restartBare(ctx context.Context, round int) error {
	set := &appsv1.StatefulSet{ObjectMeta: bareMeta(bareCluster{}.name(), bareCluster{}.name())}
	key := client.ObjectKeyFromObject(set)
	if err := b.Get(ctx, key, set); err != nil {
		return err
	}
	base := set.DeepCopy()
	set.Spec.Template.Annotations = map[string]string{"round": fmt.Sprint(round)}
	if err := b.Patch(ctx, set, client.MergeFrom(base)); err != nil {
		return err
	}
	return waitUntil(ctx, "the bare StatefulSet has rolled out", func() (bool, error) {
		err := b.Get(ctx, key, set)
		done := set.Status.ObservedGeneration == set.Generation && set.Status.UpdatedReplicas == replicas &&
			set.Status.ReadyReplicas == replicas && set.Status.CurrentRevision == set.Status.UpdateRevision
		return done, err
	})
}
