package job

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// DeleteOptions identifies the backup of one EtcdBackup.
type DeleteOptions struct {
	Name backupformat.Name
	// UID is the UID of the EtcdBackup. Name must end with it.
	UID string
}

// Delete removes the backup of one EtcdBackup, and never a backup with another owner. It removes the manifest first,
// so that a manifest never exists without its data. A missing backup is not an error. A backup in an unknown format is
// left unchanged, and the error has reason UnknownFormat. If the store protects the manifest, the reason is DeletionRefused.
func Delete(ctx context.Context, st Store, o DeleteOptions) error {
	if err := o.Name.Validate(); err != nil {
		return backupformat.BadRequest.Errorf("delete: %w", err)
	}
	m, err := ReadManifest(ctx, st, o.Name)
	reason := ReasonOf(err)
	isDeletable := err == nil || reason == backupformat.NoBackup || reason == backupformat.BrokenManifest || reason == backupformat.ColdStorage
	switch owner := o.Name.OwnerUID(); {
	case owner != "" && owner == o.UID && isDeletable:
	case reason == backupformat.NoBackup:
		return nil // without a manifest, the owner of the data is unknown
	case err != nil:
		return err
	default:
		return backupformat.NameTaken.Errorf("%s is the backup of another EtcdBackup, of %s", st.URL(string(o.Name)), m.CreatedAt.Format(time.RFC3339))
	}
	hasManifest := reason != backupformat.NoBackup
	if err := st.Delete(ctx, o.Name.ManifestKey()); hasManifest && store.IsRefusal(err) {
		return backupformat.DeletionRefused.Errorf("%w", err)
	} else if err != nil {
		return err
	}
	for _, key := range append(o.Name.DataKeys(), o.Name.ExemptionKey()) {
		if err := st.Delete(ctx, key); err != nil {
			return err
		}
	}
	return nil
}
