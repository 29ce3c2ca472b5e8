package job

import (
	"context"
	"errors"
	"path"
	"slices"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// verifyArchive merges a backup's archive to its end, as a recovery would. No independent copy of that state exists, so it also
// checks that the archive leads from the previous backup to the keys of this one. It returns the number of segments read.
func (s Selector) verifyArchive(ctx context.Context, st Store, ids stream.Identities, base backupformat.Manifest) (count int, _ error) {
	s.Trust, s.KeepHistory = s.StoreTrust, 0
	if s.checkTrusted(st, base) != nil {
		return 0, nil // A backup from before the store's protection is no base.
	}
	found, err := s.readInventory(ctx, st, base.Cluster)
	if err != nil {
		return 0, err
	}
	hashKeys := func(from backupformat.Manifest, plan mergePlan) (hash string, err error) {
		err = s.withMerge(ctx, SegmentReader{st, s.Trust, ids}, from, plan, func(m *merge) error {
			merged, err := m.writeResult(ctx)
			hash = merged.KeysSHA256
			return err
		})
		return hash, err
	}
	later, _ := found.segments.Continue(base, s.Exclude)
	if len(later) > 0 {
		if _, err := hashKeys(base, planToEnd(later)); err != nil {
			return 0, &archiveError{err}
		}
	}
	previous, between := found.findPreviousBase(base, s.Exclude)
	if len(between) == 0 {
		return len(later), nil
	}
	target := archive.Target{Revision: base.Revision, KeysOnly: true} // Retention may have deleted idle segments after the previous backup.
	want, err := hashKeys(base, mergePlan{target: target})
	got := want
	if err == nil {
		got, err = hashKeys(previous, mergePlan{between, target})
	}
	switch {
	case errors.Is(err, archive.ErrBaseCompacted), ReasonOf(err) == backupformat.NoBackup: // Retention may delete the previous backup.
		return len(later), nil
	case err != nil:
		return 0, &archiveError{err}
	case got != want:
		return 0, &archiveError{backupformat.Damaged.Errorf("it leads from %s to other keys than %s has at revision %d. Do not restore a moment between the two",
			path.Base(previous.Name), path.Base(base.Name), base.Revision)}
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
func (found inventory) findPreviousBase(base backupformat.Manifest, exclude []string) (backupformat.Manifest, archive.Index) {
	i := slices.IndexFunc(found.backups, func(c candidate) bool {
		return c.problem == nil && c.Timeline.ID == base.Timeline.ID && c.CreatedAt.Before(base.CreatedAt)
	})
	if i < 0 {
		return backupformat.Manifest{}, nil
	}
	connected, _ := found.segments.Continue(found.backups[i].Manifest, exclude)
	last := slices.IndexFunc(connected, func(n backupformat.SegmentName) bool { return n.Last >= base.Revision })
	return found.backups[i].Manifest, connected[:last+1]
}
