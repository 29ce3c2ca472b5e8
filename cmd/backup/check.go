package main

import (
	"context"
	"slices"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
)

// runCheck tests the access to a store.
func runCheck(ctx context.Context, o *options, result *backupformat.Result) error {
	return o.withStore(ctx, result, func(st *store.Store) (err error) {
		if err = st.Check(ctx); err == nil && o.probeDir != "" {
			result.Message, err = job.Probe(ctx, st, o.probeDir)
		}
		return err
	})
}

// checkRecovery returns what a recovery with o.selector would restore, or nil if the flags select nothing.
func (o *options) checkRecovery(ctx context.Context, st *store.Store, listing backupformat.Listing) (*backupformat.Recovery, error) {
	if o.selector.Name == "" && o.selector.Cluster.Name == "" {
		return nil, nil
	}
	identities, err := o.loadReadKeys()
	if err != nil {
		return &backupformat.Recovery{Problem: err.Error()}, nil //nolint:nilerr // A recovery would stop with this error.
	}
	options := job.RecoveryOptions{Selector: o.selector, Identities: identities, OfflineIdentities: o.offlineIdentities}
	if i := slices.IndexFunc(listing.Backups, func(m backupformat.Manifest) bool { return o.timeline.ID != 0 && m.Timeline.ID == o.timeline.ID }); i >= 0 {
		options.Newest = &listing.Backups[i]
	}
	recovery, err := job.CheckRecovery(ctx, st, options)
	return &recovery, err
}

// countUnreadable counts the encrypted backups for which there is no identity, as after a rotation that dropped the former key.
func (o *options) countUnreadable(listing backupformat.Listing) (count int) {
	_, identities, _ := o.loadAgeKeys(false) // Invalid identities decrypt nothing.
	for _, m := range listing.Backups {
		if m.Encryption != nil && !o.offlineIdentities && !identities.Match(m.Encryption.Recipients) {
			count++
		}
	}
	return count
}
