package main

import (
	"cmp"
	"context"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/version"
)

// withStore opens the store, records its URL in result, calls fn and closes the store.
func (o *options) withStore(ctx context.Context, result *backupformat.Result, fn func(*store.Store) error) error {
	st, err := store.Open(ctx, o.store)
	if err != nil {
		return err
	}
	defer func() { _ = st.Close() }()
	result.Location = st.URL("")
	return fn(st)
}

func runSave(ctx context.Context, o *options, result *backupformat.Result) error {
	recipients, identities, err := o.loadAgeKeys(true)
	if err != nil {
		return err
	}
	if o.save.Signer, err = o.loadSigningKey(); err != nil {
		return err
	}
	if o.offlineIdentities && !identities.Match(recipients.PublicKeys()) { // The Secret has only the identities of older backups.
		identities = stream.Identities{}
	}
	o.save.Stream.Recipients, o.save.Identities = recipients, identities
	o.save.Log, o.save.ToolVersion, o.save.Timeline = o.log, version.Version, o.timeline
	return o.withSource(ctx, func(source job.Source) error { return o.saveFrom(ctx, source, result) })
}

func (o *options) saveFrom(ctx context.Context, source job.Source, result *backupformat.Result) error {
	return o.withStore(ctx, result, func(st *store.Store) error {
		saved, err := job.Save(ctx, source, st, o.save)
		if err == nil && o.save.SnapshotPath != "" {
			saved, err = job.CommitWhenApproved(ctx, st, saved, o.draftPath)
		}
		if err != nil {
			return err
		}
		result.Manifest, result.Existing, result.Location = &saved.Manifest, saved.Existing, st.URL(saved.Manifest.DataKey())
		if result.NameReused, err = job.IsNameReused(ctx, st, o.save.Name); err != nil { // the backup is complete nevertheless
			o.log.Warn("cannot look for earlier backups of this name", "error", err.Error())
		}
		return nil
	})
}

func runRead(ctx context.Context, o *options, result *backupformat.Result) error {
	return o.readBackup(ctx, result, func(st *store.Store, identities stream.Identities) (job.FetchResult, error) {
		return job.Read(ctx, st, o.selector, identities)
	})
}

func runFetch(ctx context.Context, o *options, result *backupformat.Result) error {
	return o.readBackup(ctx, result, func(st *store.Store, identities stream.Identities) (job.FetchResult, error) {
		return job.Fetch(ctx, st, o.selector, identities, o.outputPath)
	})
}

// readBackup calls readFn with the store and the age identities, and records the backup that was read in result.
func (o *options) readBackup(ctx context.Context, result *backupformat.Result, readFn func(*store.Store, stream.Identities) (job.FetchResult, error)) error {
	identities, err := o.loadReadKeys()
	if err != nil {
		return err
	}
	return o.withStore(ctx, result, func(st *store.Store) error {
		fetched, err := readFn(st, identities)
		if err != nil {
			return err
		}
		result.Manifest, result.Key, result.Plain, result.Location = fetched.Manifest, fetched.Key, &fetched.Plain, st.URL(fetched.Key)
		result.Point, result.MergeMillis, result.VerifiedSegments = fetched.Point, fetched.MergeDuration.Milliseconds(), fetched.VerifiedSegments
		return nil
	})
}

func runDelete(ctx context.Context, o *options, result *backupformat.Result) error {
	return o.withStore(ctx, result, func(st *store.Store) error {
		result.Location = st.URL(o.selector.Name)
		return job.Delete(ctx, st, o.deleteOptions)
	})
}

func runList(ctx context.Context, o *options, result *backupformat.Result) error {
	return o.withStore(ctx, result, func(st *store.Store) error {
		listing, err := job.List(ctx, st, o.series, time.Now().Add(-o.orphansOlderThan))
		if err != nil {
			return err
		}
		result.AddListing(listing)
		if listing, err = job.List(ctx, st, backupformat.Series(o.series.Dir()), time.Time{}); err != nil {
			return err
		}
		result.UnknownFormat = len(listing.UnknownFormat) // Those outside the series also stop a restore of the newest backup.
		result.Lineages, result.Unreadable = listing.Lineages(o.timeline, o.selector.Cluster.Name != ""), o.countUnreadable(listing)
		if result.Recovery, err = o.checkRecovery(ctx, st, listing); err != nil {
			return err
		}
		if result.Missing, err = job.FindMissing(ctx, st, o.expectedBackups); err != nil {
			return err
		}
		if o.cleanOlderThan > 0 {
			result.Cleaned, err = job.Clean(ctx, st, o.series, time.Now().Add(-o.cleanOlderThan))
		}
		if o.retention.ScheduleUID != "" {
			var expiryErr error
			o.retention.Series, o.retention.Timeline = o.series, o.timeline
			result.ExpiredSegments, result.UnknownSegments, expiryErr = job.ExpireSegments(ctx, st, o.retention, listing)
			err = cmp.Or(expiryErr, err)
		}
		if store.IsRefusal(err) { // leftovers only cost space, and the result of the check is valid
			result.Message = err.Error()
			return nil
		}
		return err
	})
}
