package job

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// errExempt is why pruneOne leaves a backup that the store exempts.
var errExempt = errors.New("the backup is exempt from retention")

// Prune deletes backups, except for those that the store exempts. If the store protects one, as with an object lock, Prune goes on with
// the others, and the warning names the cause.
func Prune(ctx context.Context, st Store, names []backupformat.Name) (result backupformat.PruneResult, warning string, _ error) {
	var mu sync.Mutex
	err := forEach(ctx, names, func(ctx context.Context, i int, name backupformat.Name) error {
		err := pruneOne(ctx, st, name)

		mu.Lock()
		defer mu.Unlock()
		switch reason := ReasonOf(err); {
		case err == nil:
			result.Deleted.Add(i)
		case errors.Is(err, errExempt):
			result.Exempt.Add(i)
		case store.IsRefusal(err), reason == backupformat.DeletionRefused, reason == backupformat.UnknownFormat:
			warning = cmp.Or(warning, err.Error())
		default:
			return err
		}
		return nil
	})
	return result, warning, err
}

// pruneOne deletes a backup only once the store has answered that it has no exemption.
func pruneOne(ctx context.Context, st Store, name backupformat.Name) error {
	switch _, err := st.Stat(ctx, name.ExemptionKey()); {
	case err == nil:
		return errExempt
	case store.ReasonOf(err) != backupformat.NotFound:
		return err
	}
	return Delete(ctx, st, DeleteOptions{Name: name, UID: name.OwnerUID()})
}

// Exempt writes the object that keeps every Prune from deleting a backup. It fails if the backup is already gone.
func Exempt(ctx context.Context, st Store, name backupformat.Name) error {
	if _, err := st.Stat(ctx, name.ManifestKey()); err != nil {
		return err
	}

	err := st.PutBytes(ctx, name.ExemptionKey(), true, []byte("Quorate's retention keeps this backup while this object exists.\n"))
	if store.ReasonOf(err) == backupformat.ObjectExists {
		return nil
	}
	return err
}
