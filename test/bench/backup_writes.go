package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// calm is how long writes are watched before a backup.
const calm = 20 * time.Second

// measureWrites tells the median of several turns: one stall of the disk decides a single one.
func (d *database) measureWrites(ctx context.Context) error {
	var rest, during, paced, unpaced, etcdctl []float64
	for turn := range d.b.options.rounds {
		w, err := d.writesAround(ctx, turn)
		if err != nil {
			return err
		}
		if disturbed(w.rest) {
			note("this turn does not count: writes were already slow before the backup")
			continue
		}
		before := p99(w.rest)
		rest, during, paced = append(rest, before), append(during, p99(w.paced)), append(paced, p99(w.paced)/before)
		unpaced, etcdctl = append(unpaced, p99(w.unpaced)/before), append(etcdctl, p99(w.etcdctl)/before)
	}
	if len(rest) == 0 {
		note("writes.p99.ratio was not measured: no turn counts. Stop other work on this machine, or raise BENCH_ROUNDS")
		return nil
	}
	figure("writes.p99.ms", median(rest), "ms", goal{})
	figure("writes.backup.p99.ms", median(during), "ms", goal{})
	figure("writes.p99.ratio", median(paced), "ratio", atMost(1.2))
	figure("writes.unbounded.p99.ratio", median(unpaced), "ratio", goal{})
	figure("writes.etcdctl.p99.ratio", median(etcdctl), "ratio", goal{})
	return nil
}

// disturbed reports whether writes stalled without a backup. Compared with them, every backup
// would meet its goal. On a quiet machine the 99th percentile is two to four times the median.
func disturbed(sorted []time.Duration) bool {
	return quantile(sorted, 0.99) > 5*quantile(sorted, 0.5)
}

func p99(sorted []time.Duration) float64 { return milliseconds(quantile(sorted, 0.99)) }

// writeTimes are how long writes took in each part of a turn, sorted.
type writeTimes struct{ rest, paced, unpaced, etcdctl []time.Duration }

// writesAround watches writes before an EtcdBackup and while one is made at the pace that is
// Quorate's default, reading back included; and, on the same cluster, while one is made as fast
// as it goes, and while etcdctl saves: what a snapshot costs on this machine whoever takes it.
func (d *database) writesAround(ctx context.Context, turn int) (none writeTimes, _ error) {
	if err := d.discard(ctx); err != nil {
		return none, err
	}
	w, err := d.b.write(ctx, d.cluster.name())
	if err != nil {
		return none, err
	}
	defer w.remove(ctx)
	before := window{time.Now().Add(2 * tail), time.Now().Add(2*tail + calm)}
	if err := pause(ctx, time.Until(before.to)); err != nil {
		return none, err
	}
	fast, err := d.backup(ctx, fmt.Sprint("fast-under-load-", turn), unbounded)
	if err != nil {
		return none, err
	}
	if err := pause(ctx, 2*tail); err != nil {
		return none, err
	}
	ours, err := d.backup(ctx, fmt.Sprint("under-load-", turn), "")
	if err != nil {
		return none, err
	}
	if err := pause(ctx, 2*tail); err != nil {
		return none, err
	}
	theirs, err := d.b.runPeer(ctx, d.savePod("etcdctl", d.store.Name, peerFolder+"/etcdctl.db"))
	if err != nil {
		return none, err
	}
	h, err := w.stop(ctx)
	if err != nil {
		return none, err
	}
	t := writeTimes{h.latencies(before), h.latencies(ours.window()), h.latencies(fast.window()), h.latencies(theirs.window())}
	if min(len(t.rest), len(t.paced), len(t.unpaced), len(t.etcdctl)) == 0 {
		return none, errors.New("nothing was written in one of the windows")
	}
	note("writes, one put each %v: before %s; during an EtcdBackup of %.1f s %s; of one without a bound of %.1f s %s; while etcdctl saves for %.1f s %s", writerInterval,
		spread(t.rest), ours.Duration().Seconds(), spread(t.paced), fast.Duration().Seconds(), spread(t.unpaced), theirs.duration().Seconds(), spread(t.etcdctl))
	for _, p := range ours.phases() {
		note("of it, while it %s for %.1f s: %s", p.what, p.to.Sub(p.from).Seconds(), spread(h.latencies(p.window)))
	}
	return t, nil
}

// phase is a part of a backup.
type phase struct {
	what string
	window
}

// phases are the parts in which a backup was made: hashing, saving and reading
// back come one after the other, and the manifest, which is small, is written last.
func (s saved) phases() []phase {
	end := s.window().to
	reading := end.Add(-s.ReadBack())
	saving := reading.Add(-s.Saved())
	return []phase{
		{"chooses a member and has it hash its keys", window{s.CreatedAt, saving}},
		{"saves", window{saving, reading}},
		{"reads back", window{reading, end}},
	}
}

// spread tells how long writes took.
func spread(sorted []time.Duration) string {
	return fmt.Sprintf("median %.1f ms, p99 %.1f ms, at most %.1f ms of %d", milliseconds(quantile(sorted, 0.5)),
		milliseconds(quantile(sorted, 0.99)), milliseconds(quantile(sorted, 1)), len(sorted))
}
