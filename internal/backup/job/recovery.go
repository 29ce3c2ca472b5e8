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

// recoveryRefusals are the reasons that come from the contents of a store, and not from the access to it.
var recoveryRefusals = []backupformat.Reason{backupformat.NotTrusted, backupformat.CompetingTimelines, backupformat.UnknownFormat, backupformat.NotArchived}

// CheckRecovery selects a state as Send does, and decrypts the header of its backup. It does not read the data, which the backup's
// own Job has verified, and reads only a sample of the archive. newest is the newest backup of the running cluster in the store, or
// nil. An error means that the store could not be read.
func (r Reader) CheckRecovery(ctx context.Context, selection backupformat.Selection, newest *backupformat.Manifest) (backupformat.Recovery, error) {
	if r = r.withInventories(selection.Exclude); newest != nil {
		r.running = newest.TimelineID()
	}
	s, err := r.resolve(ctx, selection)
	if competition, ok := errors.AsType[*competitionError](err); ok {
		err = competition.withAdvice(r.running)
	}

	switch histories, _ := errors.AsType[*historiesError](err); {
	case histories != nil:
		histories.isRunning = newest != nil && newest.Timeline.ID == histories.diverged.Timeline.ID
		return newRecovery(histories.withAdvice()), nil
	case err != nil:
	case s.File != "":
		return r.checkFile(ctx, s.File)
	case s.base.problem != nil:
		err = offerExclude(s.base.problem, "skips it", s.base.Name.Base())
	default:
		err = cmp.Or(r.checkSample(ctx, s), r.checkNoSegmentExcluded(ctx, selection, s.base))
	}
	switch reason := ReasonOf(err); {
	case err == nil:
		recovery := newRecovery(compareWithNewest(selection, s.base, newest))
		recovery.Backup, recovery.Point = s.base.Name, s.plan.point()
		if t := s.base.Timeline; s.base.fork != nil {
			recovery.Fork = &backupformat.ForkPeriod{Timeline: t.ID, Revision: t.ForkRevision, Period: archive.PeriodOf(s.base.Manifest, s.plan.segments)}
		}
		return recovery, nil
	case errors.Is(err, ErrStoreEmpty) && newest == nil:
		return backupformat.Recovery{}, nil
	case reason.IsUnusableBackup() || slices.Contains(recoveryRefusals, reason):
		return newRecovery(err), nil
	}
	return backupformat.Recovery{}, err
}

// checkNoSegmentExcluded returns an error if exclude ends the archive of the running timeline, so that a recovery would lose all
// later writes although it starts from the newest backup.
func (r Reader) checkNoSegmentExcluded(ctx context.Context, s backupformat.Selection, base candidate) error {
	if len(s.Exclude) == 0 || r.running == 0 || base.TimelineID() != r.running {
		return nil
	}
	inv, err := r.ReadInventory(ctx, base.Name.Dir())
	if err != nil {
		return err
	}

	for _, segment := range inv.Segments {
		if archive.Follows(segment, base.Manifest) && slices.Contains(s.Exclude, segment.Base()) {
			return backupformat.NotArchived.Errorf("exclude has the segment %s, so all writes after revision %d would be lost. A new backup covers them",
				segment.Base(), max(segment.After, base.Revision))
		}
	}
	return nil
}

// checkFile is CheckRecovery for a file, which it only opens.
func (r Reader) checkFile(ctx context.Context, key string) (backupformat.Recovery, error) {
	src, _, err := openFile(ctx, r.Store, key)
	if err != nil {
		return newRecovery(err), onlyOutage(ctx, err)
	}
	return backupformat.Recovery{File: key}, src.Close()
}

// newRecovery returns a Recovery with this problem, which may be nil.
func newRecovery(problem error) backupformat.Recovery {
	if problem == nil {
		return backupformat.Recovery{}
	}
	return backupformat.Recovery{
		Problem: problem.Error(), Reason: ReasonOf(problem),
		Advice: backupformat.AdviceOf(problem), Histories: HistoriesOf(problem), Choice: backupformat.ChoiceOf(problem),
	}
}

// Preview describes the state that Read would restore, and checks only the sample that CheckRecovery does. The selection must name
// no file. Plain is zero for a merge.
func (r Reader) Preview(ctx context.Context, selection backupformat.Selection) (FetchResult, error) {
	r = r.withInventories(selection.Exclude)
	r.OfflineIdentities = false // The restore will need them.
	return r.withSelected(ctx, selection, func(s selected) (FetchResult, error) {
		fetched := s.describe()
		if fetched.Point != nil {
			fetched.Plain = backupformat.Content{}
		}
		return fetched, r.checkSample(ctx, s)
	})
}

// sampledSegments is the number of segments that are checked at each end of a merge. A change of keys shows in one of the two.
const sampledSegments = 2

func (r Reader) checkSample(ctx context.Context, s selected) error {
	src, err := openBackup(ctx, r.Store, s.base.storedBackup(), r.Identities)
	if err == nil {
		_ = src.Close()
	} else if !r.OfflineIdentities || ReasonOf(err) != backupformat.WrongKey {
		return err
	}
	return addSegmentAdvice(r.checkSegments(ctx, s.base.Manifest, s.plan.segments), s.base.Manifest, s.plan.segments, s.HasMoment())
}

func (r Reader) checkSegments(ctx context.Context, base backupformat.Manifest, segments archive.Index) error {
	for i, name := range segments {
		if i >= sampledSegments && i < len(segments)-sampledSegments {
			continue
		}
		stored, err := r.readStored(ctx, name)
		if err == nil && !r.OfflineIdentities {
			if _, err := stored.Decode(r.Identities); err != nil {
				return &archive.SegmentError{Name: name, Err: err}
			}
		}
		if err = cmp.Or(err, segments.CheckLink(name, stored.Previous, base)); err != nil {
			return err
		}
	}
	return nil
}

// compareWithNewest explains why another backup than the running cluster's newest was selected, or returns nil. A later backup of
// the same timeline is no problem: it was completed during the check.
func compareWithNewest(s backupformat.Selection, selected candidate, newest *backupformat.Manifest) error {
	if newest == nil || selected.TimelineID() == newest.TimelineID() && !selected.CreatedAt.Before(newest.CreatedAt) {
		return nil
	}
	problem := fmt.Errorf("it selects %s instead of %s", selected.describe(), newest.Name.Base())
	switch {
	case endsBefore(s, *newest):
		return backupformat.Advise(fmt.Errorf("%w, because spec.bootstrap.restore has at or revision", problem), advice.SelectOwnNewest)
	case len(candidates{{Manifest: *newest}}.without(s.Exclude)) == 0:
		return backupformat.Advise(fmt.Errorf("%w, because exclude has the latter or its timeline", problem), advice.CorrectExclude)
	}
	return offerExclude(problem, "skips that timeline", selected.TimelineID().String())
}
