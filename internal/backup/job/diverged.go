package job

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// findDiverged is archive.Index.FindDiverged for this store. Only an outage is an error, because an old object must not stop a recovery.
func (r Reader) findDiverged(ctx context.Context, inv *Inventory) (_ map[string]*backupformat.Point, outage error) {
	diverged := inv.Segments.FindDiverged(inv.Listing().Backups, func(name backupformat.SegmentName) archive.Header {
		stored, err := r.readStored(ctx, name, archive.MaxStoredBytes)
		if ReasonOf(err).IsOutage() {
			outage = err
		}
		return stored.Header
	})
	return diverged, cmp.Or(outage, ctx.Err())
}

// withoutDiverged returns the backups that may be bases of the archive.
func withoutDiverged(backups []backupformat.Manifest, diverged map[string]*backupformat.Point) []backupformat.Manifest {
	return slices.DeleteFunc(slices.Clone(backups), func(m backupformat.Manifest) bool { return diverged[m.Name] != nil })
}

func (c candidate) isDiverged() bool { return c.divergedFrom != nil }

// selectBase returns the newest backup that a selection allows. If that is no base of the archive, and the selected state is in the
// archive, it returns an older one. A bootstrap must name the history instead, because no user confirms its choice.
func (found view) selectBase(s backupformat.Selection) (candidate, error) {
	allowed := filterByMoment(s, found.backups)
	newest, err := allowed.selectNewest()
	if end := newest.divergedFrom; end == nil || newest.problem != nil || s.VerifyArchive || !s.At.IsZero() || s.Revision > end.Revision {
		return newest, err
	}
	base, err := slices.DeleteFunc(allowed, candidate.isDiverged).selectNewest()
	hasBase := err == nil && (base.Timeline.ID == newest.Timeline.ID || base.problem != nil)
	if hasBase && (s.NewCluster == "" || s.HasMoment()) {
		return base, nil
	}
	return candidate{}, backupformat.CompetingTimelines.Errorf("%w", &historiesError{diverged: newest, hasBase: hasBase, newCluster: s.NewCluster})
}

// findOtherHistory returns the name, without its directory, of the newest backup that has left the history of a base, or "".
func (found view) findOtherHistory(base candidate) string {
	for _, c := range found.backups {
		if c.isDiverged() && !base.isDiverged() && c.problem == nil && c.Timeline.ID == base.Timeline.ID && c.CreatedAt.After(base.CreatedAt) {
			return path.Base(c.Name)
		}
	}
	return ""
}

// historiesError means that the user must choose between the two histories of a timeline.
type historiesError struct {
	diverged candidate
	// hasBase is false if only the history of the diverged backup can be restored.
	hasBase bool
	// newCluster is that of the selection. isRunning is true if that cluster still runs on the timeline.
	newCluster string
	isRunning  bool
}

// Error implements error.
func (e *historiesError) Error() string { return strings.TrimSuffix(e.message().String(), ".") }

func (e *historiesError) message() message.Message {
	c, name := e.diverged, path.Base(e.diverged.Name)
	m := message.Newf("timeline %s has two histories, as after a volume was reverted. The archive has one until %s, and the backup %s (revision %d) has the other",
		c.Timeline.ID, describeMoment(c.divergedFrom.Time, c.divergedFrom.Revision), name, c.Revision)
	if !e.hasBase {
		m = m.Note("No older backup of this timeline is left, so the archive cannot be restored")
	}
	switch {
	case e.isRunning:
		m = m.Advise(advice.RestoreArchivedHistory.If(e.hasBase), advice.KeepPresentHistory)
	case e.newCluster != "":
		m = m.Advise(advice.BootstrapArchivedHistory.With("time", backupformat.FormatMoment(c.divergedFrom.Time)).If(e.hasBase),
			advice.BootstrapOtherHistory.With("backup", name))
	default:
		m = m.Advise(advice.RestoreOtherHistory.With("backup", name))
	}
	namespace, cluster, _ := strings.Cut(cmp.Or(e.newCluster, path.Dir(c.Name)), "/")
	return m.In(advice.Scope{Namespace: namespace, Cluster: cluster})
}

// explainContradiction names both histories if only the merge has shown that its base is diverged.
func explainContradiction(err error, base backupformat.Manifest) error {
	name := path.Base(base.Name)
	return fmt.Errorf("%w. For the history of the archive, %s. For that of the backup, set storedName to %s", err, excludeAdvice([]string{name}), name)
}
