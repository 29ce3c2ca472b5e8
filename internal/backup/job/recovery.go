package job

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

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
var recoveryRefusals = []backupformat.Reason{backupformat.NotTrusted, backupformat.CompetingTimelines, backupformat.UnknownFormat}

// CheckRecovery selects a backup as Send does, and decrypts its header. It does not read the data, which the backup's own Job
// has verified. An error means that the store could not be read.
func CheckRecovery(ctx context.Context, st Store, o RecoveryOptions) (backupformat.Recovery, error) {
	m, err := o.selectAndOpen(ctx, st)
	switch reason := ReasonOf(err); {
	case err == nil:
		return backupformat.Recovery{Backup: m.Name, Problem: o.compareWithNewest(m)}, nil
	case errors.Is(err, ErrStoreEmpty) && o.Newest == nil:
		return backupformat.Recovery{}, nil
	case reason.IsUnusableBackup() || slices.Contains(recoveryRefusals, reason):
		return backupformat.Recovery{Problem: err.Error()}, nil
	}
	return backupformat.Recovery{}, err
}

func (o RecoveryOptions) selectAndOpen(ctx context.Context, st Store) (backupformat.Manifest, error) {
	s := o.Selector
	if s.Name == "" {
		newest, _, err := s.selectNewest(ctx, st)
		if err != nil {
			return backupformat.Manifest{}, err
		}
		if newest.problem != nil {
			return backupformat.Manifest{}, fmt.Errorf("%w. To skip it, %s", newest.problem, excludeAdvice([]string{path.Base(newest.Name)}))
		}
		s.Name = newest.Name
	}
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
	case !s.NotAfter.IsZero() && newest.CreatedAt.After(s.NotAfter):
		return problem + ". Remove at from spec.bootstrap.restore"
	case len(candidates{{Manifest: *newest}}.without(s.Exclude)) == 0:
		return problem + ". Remove the latter, or its timeline, from exclude"
	}
	return problem + ". To skip that timeline, " + excludeAdvice([]string{selected.TimelineID().String()})
}
