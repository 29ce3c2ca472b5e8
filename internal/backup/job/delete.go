package job

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Owned is the backup of one EtcdBackup.
type Owned struct {
	Name string
	// UID is the EtcdBackup's. SHA256 is that of its database: by it one of a former release
	// is known, whose name has no UID.
	UID, SHA256 string
}

// Delete removes the backup of one EtcdBackup, and never another's: the manifest first, so
// that it never exists without its data. What is not there is no error.
func Delete(ctx context.Context, st Store, o Owned) error {
	if err := backupformat.CheckName(o.Name); err != nil {
		return backupformat.BadRequest.Errorf("delete: %w", err)
	}
	m, err := Manifest(ctx, st, o.Name)
	reason := ReasonOf(err)
	switch owner := backupformat.Owner(o.Name); {
	case owner != "" && owner == o.UID && (err == nil || reason == backupformat.NoBackup || reason == backupformat.BrokenManifest):
	case reason == backupformat.NoBackup:
		return nil // without a manifest nobody can say whose it was
	case err != nil:
		return err
	case owner != "" || m.Plain.SHA256 != o.SHA256:
		return backupformat.NameTaken.Errorf("%s is the backup of another EtcdBackup, of %s", st.Where(o.Name), m.CreatedAt.Format(time.RFC3339))
	}
	for _, key := range append([]string{backupformat.ManifestName(o.Name)}, backupformat.DataNames(o.Name)...) {
		if err := st.Delete(ctx, key); err != nil {
			return err
		}
	}
	return nil
}
