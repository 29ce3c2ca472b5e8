package job

import (
	"context"
	"crypto/rand"
	"path"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/advice"
)

// Probe lists the store. Unless directory is empty, it also writes a small object there, reads it back and deletes it. A store
// may forbid deletions on purpose, so that refusal is returned as a warning, and not as an error.
func Probe(ctx context.Context, st Store, directory string) (warning string, _ error) {
	if err := st.Check(ctx); err != nil || directory == "" {
		return "", err
	}
	content := rand.Text()
	key := path.Join(directory, "probe-"+content) // A locked object could not be overwritten.
	if err := st.PutBytes(ctx, key, false, []byte(content)); err != nil {
		return "", err
	}
	stored, err := st.GetBytes(ctx, key, backupformat.MaxManifestSize)
	deleteErr := st.Delete(ctx, key)
	switch {
	case err != nil:
		return "", err
	case string(stored) != content:
		return "", backupformat.Advise(backupformat.Damaged.Errorf("%s returns other data than was written", st.URL("")),
			advice.SetStoreEndpoint, advice.CheckStoreServer)
	case store.IsRefusal(deleteErr):
		return deleteErr.Error(), nil
	}
	return "", deleteErr
}
