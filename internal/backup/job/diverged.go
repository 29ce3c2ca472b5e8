package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

// findDiverged is archive.Index.FindDiverged for this store. Only an outage is an error, because an old object must not stop a recovery.
func (r Reader) findDiverged(ctx context.Context, inv *Inventory) (_ map[backupformat.Name]*backupformat.Point, outage error) {
	diverged := inv.Segments.FindDiverged(inv.Listing().Backups, func(name backupformat.SegmentName) archive.Header {
		stored, err := r.readStored(ctx, name)
		if ReasonOf(err).IsOutage() {
			outage = err
		}
		return stored.Header
	})
	return diverged, cmp.Or(outage, ctx.Err())
}

// withoutDiverged returns the backups that may be bases of the archive.
func withoutDiverged(backups []backupformat.Manifest, diverged map[backupformat.Name]*backupformat.Point) []backupformat.Manifest {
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
	return candidate{}, (&historiesError{diverged: newest, hasBase: hasBase, newCluster: s.NewCluster}).withAdvice()
}

// findOtherHistory returns the name, without its directory, of the newest backup that has left the history of a base, or "".
func (found view) findOtherHistory(base candidate) string {
	for _, c := range found.backups {
		if c.isDiverged() && !base.isDiverged() && c.problem == nil && c.Timeline.ID == base.Timeline.ID && c.CreatedAt.After(base.CreatedAt) {
			return c.Name.Base()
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
func (e *historiesError) Error() string {
	c := e.diverged
	text := fmt.Sprintf("timeline %s has two histories, as after a volume was reverted. "+
		"The archive has one until %s, and the backup %s (revision %d) has the other",
		c.Timeline.ID, describeMoment(c.divergedFrom.Time, c.divergedFrom.Revision), c.Name.Base(), c.Revision)
	if !e.hasBase {
		text += ". No older backup of this timeline is left, so the archive cannot be restored"
	}
	return text
}

// HistoriesOf returns the value of Result.Histories for an error.
func HistoriesOf(err error) *backupformat.Point {
	if e, ok := errors.AsType[*historiesError](err); ok {
		return &backupformat.Point{Time: e.diverged.divergedFrom.Time, OtherHistory: e.diverged.Name.Base()}
	}
	return nil
}

// withAdvice returns the error with its reason, and with an advice for each history that can be restored.
func (e *historiesError) withAdvice() error {
	err := backupformat.CompetingTimelines.Errorf("%w", e)
	switch {
	case e.isRunning:
		return backupformat.Advise(err, advice.RestoreArchivedHistory.If(e.hasBase), advice.KeepPresentHistory)
	case e.newCluster != "" && e.diverged.Revision > e.diverged.divergedFrom.Revision: // The history with more writes comes first.
		return backupformat.Advise(err, advice.BootstrapOtherHistory, advice.BootstrapArchivedHistory.If(e.hasBase))
	case e.newCluster != "":
		return backupformat.Advise(err, advice.BootstrapArchivedHistory.If(e.hasBase), advice.BootstrapOtherHistory)
	}
	return backupformat.Advise(err, advice.RestoreOtherHistory)
}

// explainContradiction names both histories if only the merge has shown that its base is diverged.
func explainContradiction(err error, base backupformat.Manifest, isBootstrap bool) error {
	name := base.Name.Base()
	err = offerExclude(err, "selects the history of the archive, and storedName: "+name+" that of the backup", name)
	return backupformat.Advise(err, cmp.Or(advice.BootstrapOtherHistory.If(isBootstrap), advice.RestoreOtherHistory))
}
