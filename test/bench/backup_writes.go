package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// baselineDuration is how long write latency is measured before a backup.
const baselineDuration = 20 * time.Second

// measureWrites reports the effect of a backup on write latency if the store shares the members' disk.
// It uses the median of several rounds, because one disk stall can dominate a single round.
func (d *backupBench) measureWrites(ctx context.Context) error {
	var baselineP99s, backupP99s, throttledRatios, unthrottledRatios, etcdctlRatios []float64
	for round := range d.b.options.rounds {
		w, err := d.measureWriteRound(ctx, round)
		if err != nil {
			return err
		}
		if hasStalls(w.baseline) {
			printNote("this turn does not count: writes were already slow before the backup")
			continue
		}
		baseline := p99(w.baseline)
		baselineP99s, backupP99s = append(baselineP99s, baseline), append(backupP99s, p99(w.throttled))
		throttledRatios = append(throttledRatios, p99(w.throttled)/baseline)
		unthrottledRatios, etcdctlRatios = append(unthrottledRatios, p99(w.unthrottled)/baseline), append(etcdctlRatios, p99(w.etcdctl)/baseline)
	}
	if len(baselineP99s) == 0 {
		printNote("writes.shared.p99.ratio was not measured: no turn counts. Stop other work on this machine, or raise BENCH_ROUNDS")
		return nil
	}
	printResult("writes.shared.p99.ms", median(baselineP99s), "ms", goal{})
	printResult("writes.shared.backup.p99.ms", median(backupP99s), "ms", goal{})
	printResult("writes.shared.p99.ratio", median(throttledRatios), "ratio", goal{})
	printResult("writes.shared.unbounded.p99.ratio", median(unthrottledRatios), "ratio", goal{})
	printResult("writes.shared.etcdctl.p99.ratio", median(etcdctlRatios), "ratio", goal{})
	return nil
}

// hasStalls reports whether the baseline writes stalled. Compared with such a baseline, every backup would meet its
// goal. On a quiet machine, the 99th percentile is two to four times the median.
func hasStalls(sorted []time.Duration) bool {
	return quantile(sorted, 0.99) > 5*quantile(sorted, 0.5)
}

func p99(sorted []time.Duration) float64 { return milliseconds(quantile(sorted, 0.99)) }

// writeLatencies holds the sorted write latencies for each part of a round.
type writeLatencies struct{ baseline, throttled, unthrottled, etcdctl []time.Duration }

// measureWriteRound measures write latency without a backup, during an unthrottled EtcdBackup, during a default
// one (including its read-back), and during an etcdctl snapshot. The unthrottled and etcdctl results show the
// cost of any snapshot on this machine.
func (d *backupBench) measureWriteRound(ctx context.Context, round int) (zero writeLatencies, _ error) {
	if err := d.clearStore(ctx); err != nil {
		return zero, err
	}
	w, err := d.b.startWriter(ctx, d.cluster.name())
	if err != nil {
		return zero, err
	}
	defer w.remove(ctx)
	baselineWindow := window{time.Now().Add(2 * settleTime), time.Now().Add(2*settleTime + baselineDuration)}
	if err := sleep(ctx, time.Until(baselineWindow.to)); err != nil {
		return zero, err
	}
	unthrottled, err := d.runBackup(ctx, fmt.Sprint("fast-under-load-", round), unlimitedRate)
	if err != nil {
		return zero, err
	}
	if err := sleep(ctx, 2*settleTime); err != nil {
		return zero, err
	}
	throttled, err := d.runBackup(ctx, fmt.Sprint("under-load-", round), "")
	if err != nil {
		return zero, err
	}
	if err := sleep(ctx, 2*settleTime); err != nil {
		return zero, err
	}
	etcdctl, err := d.b.runToolPod(ctx, d.newEtcdctlSavePod("etcdctl", d.store.Name, toolDataDir+"/etcdctl.db"))
	if err != nil {
		return zero, err
	}
	h, err := w.stop(ctx)
	if err != nil {
		return zero, err
	}
	t := writeLatencies{h.latencies(baselineWindow), h.latencies(throttled.window()), h.latencies(unthrottled.window()), h.latencies(etcdctl.window())}
	if min(len(t.baseline), len(t.throttled), len(t.unthrottled), len(t.etcdctl)) == 0 {
		return zero, errors.New("nothing was written in one of the windows")
	}
	printNote("writes, one put each %v: before %s; during an EtcdBackup of %.1f s %s; of one without a bound of %.1f s %s; while etcdctl saves for %.1f s %s",
		writerInterval,
		formatLatencies(t.baseline), throttled.Duration().Seconds(), formatLatencies(t.throttled),
		unthrottled.Duration().Seconds(), formatLatencies(t.unthrottled), etcdctl.duration().Seconds(), formatLatencies(t.etcdctl))
	for _, p := range throttled.phases() {
		printNote("of it, while it %s for %.1f s: %s", p.description, p.to.Sub(p.from).Seconds(), formatLatencies(h.latencies(p.window)))
	}
	return t, nil
}

// phase is a part of a backup.
type phase struct {
	description string
	window
}

// phases splits the backup's duration into hashing, saving and reading back, which run in that order. The time to
// write the small manifest at the end is ignored.
func (s backupResult) phases() []phase {
	end := s.window().to
	readBackStart := end.Add(-s.ReadBackDuration())
	saveStart := readBackStart.Add(-s.SaveDuration())
	return []phase{
		{"chooses a member and has it hash its keys", window{s.CreatedAt, saveStart}},
		{"saves", window{saveStart, readBackStart}},
		{"reads back", window{readBackStart, end}},
	}
}

// formatLatencies summarizes sorted latencies for the output.
func formatLatencies(sorted []time.Duration) string {
	return fmt.Sprintf("median %.1f ms, p99 %.1f ms, at most %.1f ms of %d", milliseconds(quantile(sorted, 0.5)),
		milliseconds(quantile(sorted, 0.99)), milliseconds(quantile(sorted, 1)), len(sorted))
}
