package job

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// Check carries out a request with that operation. keysErr is why the Reader lacks the store's keys, or nil. A store that refuses
// to delete causes only a warning, because leftovers cost nothing but space. With an error, the result has the findings so far.
func (r Reader) Check(ctx context.Context, request backupformat.Request, keysErr error) (result backupformat.CheckResult, warning string, err error) {
	check, inv := request.Check, &Inventory{dir: request.Check.Series.Dir()}
	if r.Inventories = new(Inventories); check.ExpireArchiveOf == "" && request.Selection.IsEmpty() {
		err = inv.readBackups(ctx, r.Store, nil) // The archive of another schedule can take minutes to list.
	} else {
		inv, err = r.ReadInventory(ctx, inv.dir)
	}
	if err != nil {
		return result, "", err
	}
	listing := inv.Listing()
	result.Lineages = listing.Lineages(request.Timeline, !request.Selection.IsEmpty())
	result.UnknownFormat, result.Unreadable = r.countUnreadable(inv)
	if result.Recovery, err = r.checkOwnRecovery(ctx, request, keysErr, listing); err != nil {
		return result, "", err
	}
	if result.Missing, err = inv.findMissing(ctx, r.Store, check.Expected); err != nil {
		return result, "", err
	}
	var cleanErr error
	if check.CleanOlderThan > 0 {
		result.Cleaned, cleanErr = inv.clean(ctx, r.Store, check.Series, time.Now().Add(-check.CleanOlderThan))
	}
	if check.ExpireArchiveOf != "" {
		retention := archive.Retention{ScheduleUID: check.ExpireArchiveOf, Series: check.Series, Timeline: request.Timeline, KeepFor: check.KeepArchiveFor}
		var diverged map[backupformat.Name]*backupformat.Point
		if diverged, err = r.findDiverged(ctx, inv); err != nil {
			return result, "", err
		}
		listing.Backups = withoutDiverged(listing.Backups, diverged)
		result.ExpiredSegments, result.UnknownSegments, err = expireSegments(ctx, r.Store, retention.SelectExpired(inv.Segments, listing, time.Now()))
	}
	if err = cmp.Or(err, cleanErr); store.IsRefusal(err) {
		return result, err.Error(), nil
	}
	return result, "", err
}

// checkOwnRecovery returns what a recovery of the running cluster would restore, or nil if the request selects nothing.
func (r Reader) checkOwnRecovery(ctx context.Context, request backupformat.Request, keysErr error, l backupformat.Listing) (*backupformat.Recovery, error) {
	switch {
	case request.Selection.IsEmpty():
		return nil, nil
	case keysErr != nil:
		return new(newRecovery(keysErr)), nil // A recovery would stop with this error.
	}
	var newest *backupformat.Manifest
	if i := slices.IndexFunc(l.Backups, func(m backupformat.Manifest) bool { return m.Timeline.ID != 0 && m.Timeline.ID == request.Timeline.ID }); i >= 0 {
		newest = &l.Backups[i]
	}
	recovery, err := r.CheckRecovery(ctx, request.Selection, newest)
	return &recovery, err
}

// countUnreadable counts the backups of an unknown format, and those without an identity, as after a rotation that dropped the former key.
func (r Reader) countUnreadable(inv *Inventory) (unknownFormat, withoutIdentity int) {
	for _, c := range inv.backups {
		if ReasonOf(c.problem) == backupformat.UnknownFormat {
			unknownFormat++
		} else if c.Encryption != nil && !r.OfflineIdentities && !r.Identities.Match(c.Encryption.Recipients) {
			withoutIdentity++
		}
	}
	return unknownFormat, withoutIdentity
}

// findMissing returns the indexes in names of the backups whose manifest or data is no longer in the store. A backup whose
// manifest cannot be read is not missing. The store must confirm each loss, because a listing may be incomplete.
func (inv *Inventory) findMissing(ctx context.Context, st Store, names []backupformat.Name) (missing []int, _ error) {
	for i, name := range names {
		key := name.ManifestKey()
		if j := slices.IndexFunc(inv.backups, func(c candidate) bool { return c.Name == name }); j >= 0 {
			if key = inv.backups[j].DataKey(); inv.backups[j].problem != nil || inv.data[key].Key != "" {
				continue
			}
		}
		if _, err := st.Stat(ctx, key); store.ReasonOf(err) == backupformat.NotFound {
			missing = append(missing, i)
		} else if err != nil {
			return nil, err
		}
	}
	return missing, nil
}

// findOrphans returns the keys of a series' data that has no manifest, and was written before a time. Newer data may belong to a
// running attempt.
func (inv *Inventory) findOrphans(series backupformat.Series, before time.Time) (orphans []string) {
	for key, o := range inv.data {
		name := backupformat.ParseObject(key).Name
		mayOwn := func(c candidate) bool { return c.Name == name && (c.problem != nil || c.DataKey() == key) }
		if series.Has(name) && o.ModTime.Before(before) && !slices.ContainsFunc(inv.backups, mayOwn) {
			orphans = append(orphans, key)
		}
	}
	slices.Sort(orphans)
	return orphans
}

// clean deletes the orphans, unless their manifest has appeared since. It also aborts unfinished uploads that started before the
// same time. It returns the total number of both.
func (inv *Inventory) clean(ctx context.Context, st Store, series backupformat.Series, before time.Time) (cleaned int, _ error) {
	var deleteErr error
	for _, orphan := range inv.findOrphans(series, before) {
		if m, err := ReadManifest(ctx, st, backupformat.ParseObject(orphan).Name); err == nil && m.DataKey() == orphan {
			continue
		} else if err != nil && ReasonOf(err) != backupformat.NoBackup {
			return cleaned, err
		}
		if deleteErr = st.Delete(ctx, orphan); deleteErr != nil {
			break // uploads can be aborted even if objects are locked
		}
		cleaned++
	}
	aborted, err := st.AbortUploads(ctx, series.Dir(), before)
	return cleaned + aborted, cmp.Or(deleteErr, err)
}
