package undo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/health"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Deleted keys still take their space as history, so a revert needs that space again. If it fills the database, the
// compaction that follows deletes the values that are not written yet.

// recordOverheadBytes is about what etcd stores with each key and value.
const recordOverheadBytes = 64

// checkRoom returns an error if the writes of the plan could fill a member's database. Unknown sizes prevent nothing.
func checkRoom(ctx context.Context, source *keysource.Past, plan *explorer.RevertPlan) error {
	var needed int64
	for _, w := range plan.Writes {
		needed += int64(len(w.Key) + len(w.Value) + recordOverheadBytes)
	}
	needed += needed / 2 // for partly filled pages, and because Quorate compacts before the database is full
	cluster, _ := source.Health(ctx)
	for _, m := range cluster.Members {
		if m.Quota == 0 || m.InUse+needed <= m.Quota {
			continue
		}
		const mebibyte, gibibyte = 1 << 20, 1 << 30
		quota := max(2*m.Quota, 2*(m.InUse+needed)+mebibyte-1) / mebibyte
		return exit.Errorf(exit.Stalled, "nothing was written: these keys need about %s, and only %s of the quota are free. "+
			"Set spec.etcd.quotaBackend to %dMi and spec.storage.size to at least %dGi, and run this command again when the cluster is Ready. "+
			"Or add --force: etcd may then refuse all writes until Quorate has made room, and the command must not be interrupted",
			units.FormatBytes(needed), units.FormatBytes(max(0, m.Quota-m.InUse)), quota, etcdsettings.VolumeBytesForQuota(quota*mebibyte)/gibibyte)
	}
	return nil
}

// applyAcrossAlarms applies the plan. Once the database was full, the plan may have the only copy of the values, so the
// function retries until ctx ends.
func applyAcrossAlarms(ctx context.Context, source *keysource.Past, plan *explorer.RevertPlan) (explorer.RevertOutcome, error) {
	progress := output.NewProgress(source.Session.ErrOut, "Wrote", session.ProgressInterval)
	defer progress.Erase()
	onProgress := func(written int) { progress.Report(int64(written), int64(len(plan.Writes))) }
	outcome, err := plan.Apply(ctx, source.Client, onProgress)
	if !errors.Is(err, rpctypes.ErrNoSpace) {
		return outcome, err
	}
	for reported := ""; err != nil; err = plan.Resume(ctx, source.Client, &outcome, onProgress) {
		if ctx.Err() == nil && reported != err.Error() {
			reported = err.Error()
			progress.Erase()
			fmt.Fprintf(source.Session.ErrOut, "Waiting until etcd accepts writes again (%s). Do not interrupt this command: after a compaction, "+
				"it may have the only copy of the remaining values. See %s\n", reported, output.DocsURL("maintenance.md#recovering-from-a-full-database"))
		}
		if err := waitForNoAlarm(ctx, source); err != nil {
			return outcome, err
		}
	}
	return outcome, nil
}

// waitForNoAlarm does not probe with writes, because etcd logs a write before it rejects it.
func waitForNoAlarm(ctx context.Context, source *keysource.Past) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(session.PollInterval):
		}
		cluster, _ := source.Health(ctx) // Without an answer, the next write finds out.
		if !slices.ContainsFunc(cluster.Alarms, func(a health.Alarm) bool { return a.Name == "NOSPACE" }) {
			return nil
		}
	}
}
