package job

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// verifyArchive merges a backup's archive to its end, as a recovery would. No independent copy of that state exists, so it also
// checks that the archive leads from the previous backup to the keys of this one. It returns the number of segments read.
func (r Reader) verifyArchive(ctx context.Context, base candidate, exclude []string) (count int, _ error) {
	if r.Trust.checkTrusted(r.Store, base.Manifest) != nil {
		return 0, nil // A backup from before the store's protection is no base.
	}
	found, err := r.readView(ctx, base.Name.Dir(), exclude)
	if err != nil {
		return 0, err
	}
	hashKeys := func(from candidate, plan mergePlan) (hash string, err error) {
		err = r.withMerge(ctx, from, plan, func(m *merge) error {
			merged, err := m.writeResult(ctx)
			hash = merged.KeysSHA256
			return err
		})
		return hash, err
	}
	later, _ := found.segments.Continue(base.Manifest, exclude)
	if len(later) > 0 {
		if _, err := hashKeys(base, planToEnd(later)); err != nil {
			return 0, &archiveError{err}
		}
	}
	previous, between := found.findPreviousBase(base.Manifest)
	if len(between) == 0 {
		return len(later), nil
	}
	target := archive.Target{Revision: base.Revision, KeysOnly: true} // Retention may have deleted idle segments after the previous backup.
	want, err := hashKeys(base, mergePlan{target: target})
	got := want
	if err == nil {
		got, err = hashKeys(previous, mergePlan{segments: between, target: target})
	}
	switch {
	case errors.Is(err, archive.ErrBaseCompacted), ReasonOf(err) == backupformat.NoBackup, ReasonOf(err) == backupformat.ColdStorage:
		// Retention or a lifecycle rule may have taken the previous backup away.
		return len(later), nil
	case err != nil:
		return 0, &archiveError{err}
	case got != want:
		return 0, &archiveError{backupformat.Damaged.Errorf("it leads from %s to other keys than %s has at revision %d, "+
			"so a moment between the two may be restored wrongly",
			previous.Name.Base(), base.Name.Base(), base.Revision)}
	}
	return len(later) + len(between), nil
}

// archiveError is a failure of verifyArchive, against which an older backup does not help.
type archiveError struct{ error }

// Error implements error.
func (e *archiveError) Error() string {
	return "the verification of the archive failed: " + e.error.Error() +
		". An archiving schedule now makes a backup, from which a recovery works again. This result stays until a later drill succeeds"
}

// Unwrap returns the cause.
func (e *archiveError) Unwrap() error { return e.error }

// findPreviousBase returns the backup before this one, and the segments that lead from it to this one. There are none after a gap.
func (found view) findPreviousBase(base backupformat.Manifest) (candidate, archive.Index) {
	i := slices.IndexFunc(found.backups, func(c candidate) bool {
		return c.problem == nil && c.Timeline.ID == base.Timeline.ID && c.CreatedAt.Before(base.CreatedAt)
	})
	if i < 0 {
		return candidate{}, nil
	}
	connected, _ := found.segments.Continue(found.backups[i].Manifest, found.exclude)
	last := slices.IndexFunc(connected, func(n backupformat.SegmentName) bool { return n.Last >= base.Revision })
	return found.backups[i], connected[:last+1]
}
