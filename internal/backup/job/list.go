package job

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// List reads the manifests in a store, newest first, and finds the data without
// one that the store got before a time: an attempt that still runs has younger
// ones. With a series it is of the backups of one schedule alone.
func List(ctx context.Context, st Store, of backupformat.Series, orphansBefore time.Time) (backupformat.Listing, error) {
	var listing backupformat.Listing
	var names, oldData []string
	owned := map[string]bool{}
	broken := func(name string) {
		listing.Broken = append(listing.Broken, name)
		for _, key := range backupformat.DataNames(name) { // whose data are its own nobody can say: none is an orphan
			owned[key] = true
		}
	}
	err := st.List(ctx, string(of), func(o store.Object) bool {
		switch is := backupformat.ParseObject(o.Key); {
		case !of.Has(is.Name):
		case is.Kind == backupformat.KindManifest && o.Size > backupformat.MaxManifestSize:
			broken(is.Name)
		case is.Kind == backupformat.KindManifest:
			names = append(names, is.Name)
		case is.Kind == backupformat.KindData && o.ModTime.Before(orphansBefore):
			oldData = append(oldData, o.Key)
		}
		return true
	})
	if err != nil {
		return listing, err
	}
	for _, name := range names {
		m, err := Manifest(ctx, st, name)
		switch ReasonOf(err) {
		case backupformat.BrokenManifest:
			broken(name)
			continue
		case backupformat.NoBackup: // deleted meanwhile
			continue
		}
		if err != nil {
			return listing, err
		}
		owned[m.Data()] = true
		listing.Backups = append(listing.Backups, m)
	}
	listing.Orphans = slices.DeleteFunc(oldData, func(key string) bool { return owned[key] })
	listing.Sort()
	return listing, nil
}

// Clean deletes the orphans that List finds, unless a manifest has come since,
// and ends the uploads that were begun before the same time. It says how many of both.
func Clean(ctx context.Context, st Store, of backupformat.Series, before time.Time) (int, error) {
	listing, err := List(ctx, st, of, before)
	if err != nil {
		return 0, err
	}
	cleaned := 0
	for _, orphan := range listing.Orphans {
		if m, err := Manifest(ctx, st, backupformat.ParseObject(orphan).Name); err == nil && m.Data() == orphan {
			continue
		} else if err != nil && ReasonOf(err) != backupformat.NoBackup {
			return cleaned, err
		}
		if err := st.Delete(ctx, orphan); err != nil {
			return cleaned, err
		}
		cleaned++
	}
	swept, err := st.Sweep(ctx, of.Folder(), before)
	return cleaned + swept, err
}

// Missing says which of some backups are not in the store any more, by their places: the
// manifest is gone, or the data that it names. One whose manifest cannot be read is
// there.
func Missing(ctx context.Context, st Store, names []string) ([]int, error) {
	var missing []int
	for i, name := range names {
		m, err := Manifest(ctx, st, name)
		if err == nil {
			_, err = st.Stat(ctx, m.Data())
		}
		if err == nil {
			continue
		}
		switch ReasonOf(err) {
		case backupformat.NoBackup, backupformat.NotFound:
			missing = append(missing, i)
		case backupformat.BrokenManifest:
		default:
			if o, gone := st.Stat(ctx, backupformat.ManifestName(name)); gone == nil && o.Size > backupformat.MaxManifestSize {
				continue // it is there, and broken
			}
			return nil, err
		}
	}
	return missing, nil
}
