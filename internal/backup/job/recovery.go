package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// RecoveryOptions describes a recovery that is checked, and not performed.
type RecoveryOptions struct {
	Selector   Selector
	Identities stream.Identities
	// OfflineIdentities is true if the private keys are supplied only for a real recovery.
	OfflineIdentities bool
	// Newest is the newest backup of the running cluster in the store, or nil if none is known.
	Newest *backupformat.Manifest
}

// recoveryRefusals are the reasons that come from the contents of a store, and not from the access to it.
var recoveryRefusals = []backupformat.Reason{backupformat.NotTrusted, backupformat.CompetingTimelines, backupformat.UnknownFormat, backupformat.NotArchived}

// CheckRecovery selects a backup as Send does, and decrypts its header. It does not read the data, which the backup's own Job
// has verified, and reads only a sample of the archive. An error means that the store could not be read.
func CheckRecovery(ctx context.Context, st Store, o RecoveryOptions) (backupformat.Recovery, error) {
	m, plan, err := o.selectAndOpen(ctx, st)
	switch reason := ReasonOf(err); {
	case err == nil:
		return backupformat.Recovery{Backup: m.Name, Problem: o.compareWithNewest(m), Point: plan.point()}, nil
	case errors.Is(err, ErrStoreEmpty) && o.Newest == nil:
		return backupformat.Recovery{}, nil
	case reason.IsUnusableBackup() || slices.Contains(recoveryRefusals, reason):
		return backupformat.Recovery{Problem: err.Error()}, nil
	}
	return backupformat.Recovery{}, err
}

func (o RecoveryOptions) selectAndOpen(ctx context.Context, st Store) (m backupformat.Manifest, plan mergePlan, err error) {
	s := o.Selector
	if s.Name == "" {
		newest, found, err := s.selectNewest(ctx, st)
		if err != nil {
			return m, plan, err
		}
		if newest.problem != nil {
			return m, plan, fmt.Errorf("%w. To skip it, %s", newest.problem, excludeAdvice([]string{path.Base(newest.Name)}))
		}
		if plan, err = s.planMerge(ctx, st, found, newest.Manifest); err != nil {
			return m, plan, err
		}
		s.Name = newest.Name
	}
	if m, err = o.checkBackup(ctx, st, Selector{Name: s.Name, Trust: s.Trust}); err == nil {
		err = addSegmentAdvice(o.checkSegments(ctx, st, m, plan.segments), m, plan.segments, s.hasTarget())
	}
	return m, plan, err
}

// sampledSegments is the number of segments that are checked at each end of a merge. A change of keys shows in one of the two.
const sampledSegments = 2

func (o RecoveryOptions) checkSegments(ctx context.Context, st Store, base backupformat.Manifest, segments archive.Index) error {
	reader := SegmentReader{st, o.Selector.Trust, o.Identities}
	for i, name := range segments {
		if i >= sampledSegments && i < len(segments)-sampledSegments {
			continue
		}
		stored, err := reader.readStored(ctx, name, archive.MaxStoredBytes)
		if err == nil && !o.OfflineIdentities {
			if _, err := stored.Decode(o.Identities); err != nil {
				return &archive.SegmentError{Name: name, Err: err}
			}
		}
		if err = cmp.Or(err, segments.CheckLink(name, stored.Previous, base)); err != nil {
			return err
		}
	}
	return nil
}

func (o RecoveryOptions) checkBackup(ctx context.Context, st Store, s Selector) (backupformat.Manifest, error) {
	if o.OfflineIdentities {
		return Find(ctx, st, s.Name, s.Trust)
	}
	src, fetched, err := Open(ctx, st, s, o.Identities)
	if err != nil {
		return backupformat.Manifest{}, err
	}
	_ = src.Close()
	return *fetched.Manifest, nil
}

// compareWithNewest explains why another backup than the running cluster's newest was selected, or returns "". A later backup of
// the same timeline is no problem: it was completed during the check.
func (o RecoveryOptions) compareWithNewest(selected backupformat.Manifest) string {
	newest, s := o.Newest, o.Selector
	if newest == nil || selected.TimelineID() == newest.TimelineID() && !selected.CreatedAt.Before(newest.CreatedAt) {
		return ""
	}
	problem := fmt.Sprintf("it selects %s instead of %s", candidate{Manifest: selected}.describe(), path.Base(newest.Name))
	switch {
	case s.endsBefore(*newest) && s.Revision != 0:
		return problem + ". Remove revision from spec.bootstrap.restore"
	case s.endsBefore(*newest):
		return problem + ". Remove at from spec.bootstrap.restore"
	case len(candidates{{Manifest: *newest}}.without(s.Exclude)) == 0:
		return problem + ". Remove the latter, or its timeline, from exclude"
	}
	return problem + ". To skip that timeline, " + excludeAdvice([]string{selected.TimelineID().String()})
}
