package job

import (
	"context"
	"strings"
	"sync"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// Find returns the manifest of a named backup if it is trusted, and its data has the right size. It neither
// reads the data nor writes. The reason is NoBackup only if the store answers.
func (r Reader) Find(ctx context.Context, s backupformat.Selection) (backupformat.Manifest, error) {
	if err := r.Store.Check(ctx); err != nil {
		return backupformat.Manifest{}, err
	}
	return r.findInCheckedStore(ctx, s)
}

// Confirm compares many backups with what is claimed about them. It fails only if the store does.
func (r Reader) Confirm(ctx context.Context, claims []backupformat.Claim) (result backupformat.ConfirmResult, _ error) {
	if err := r.Store.Check(ctx); err != nil {
		return result, err
	}

	var mu sync.Mutex
	err := forEach(ctx, claims, func(ctx context.Context, i int, claim backupformat.Claim) error {
		m, err := r.findInCheckedStore(ctx, backupformat.Selection{Name: claim.Name})

		mu.Lock()
		defer mu.Unlock()
		switch reason := ReasonOf(err); {
		case err == nil && claim.IsTrueOf(m):
			result.Confirmed.Add(i)
		case reason == backupformat.NoBackup:
			result.Missing.Add(i)
		case isStoreError(err) && reason != backupformat.ColdStorage:
			return err
		}
		return nil
	})
	return result, err
}

func (r Reader) findInCheckedStore(ctx context.Context, s backupformat.Selection) (backupformat.Manifest, error) {
	st := r.Store
	m, err := r.findManifest(ctx, s.Name, s.SHA256)
	if err != nil {
		return m, err
	}
	data, err := st.Stat(ctx, m.DataKey())
	if store.ReasonOf(err) == backupformat.NotFound {
		return m, backupformat.NoBackup.Errorf("backup %s has a manifest and no data", st.URL(string(m.Name)))
	}
	if err != nil {
		return m, err
	}
	return m, checkStoredSize(st, m, data)
}

// IsNameReused reports whether the store has a backup whose name differs from name only by the UID of its EtcdBackup.
func IsNameReused(ctx context.Context, st Store, name backupformat.Name) (reused bool, _ error) {
	uid := name.OwnerUID()
	if uid == "" {
		return false, nil
	}
	err := st.List(ctx, strings.TrimSuffix(string(name), uid), func(o store.Object) bool {
		parsed := backupformat.ParseObject(o.Key)
		reused = parsed.Kind == backupformat.KindManifest && parsed.Name != name
		return !reused
	})
	return reused, err
}
