package scope

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/observe"
)

// FindNewestInStore returns the UID of the EtcdBackup of the cluster's timeline that was completed last in a store, or "".
func FindNewestInStore(backups []v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore) string {
	var newest latestBackup
	for i := range backups {
		b := &backups[i]
		if t := b.Status.CompletionTime; t != nil && b.Status.StoreURL == storeref.URL(store) && b.Status.ClusterID == c.Status.ClusterID &&
			!meta.IsStatusConditionFalse(b.Status.Conditions, v1alpha1.ConditionAvailable) {
			newest.updateIfLater(string(b.UID), t, t.Time)
		}
	}
	return newest.name
}

// listRecoveryBackups returns the newest backup in the store that the bootstrap reads, if the schedule has moved to another store.
func (sc *Scope) listRecoveryBackups(ctx context.Context, o *observe.Observer) (names []string, _ error) {
	name := storeref.OfRecovery(sc.Cluster)
	if name == "" {
		return nil, nil
	}
	store, _, err := o.GetStore(ctx, sc.Cluster.Namespace, name)
	if store == nil || storeref.URL(store) == storeref.URL(sc.Store) {
		return nil, err
	}

	newest := FindNewestInStore(sc.SourceBackups, sc.Cluster, store)
	for _, b := range sc.Backups {
		if string(b.UID) == newest {
			names = append(names, b.Name)
		}
	}
	return names, nil
}
