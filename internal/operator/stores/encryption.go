package stores

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/objectcache"
)

// FindWithoutEncryptionChoice returns the name of a store for the backups of a cluster that needs a choice of encryption, or "".
// Of several, it returns the first by name. It reads only specs, so that the answer does not wait for a check.
func FindWithoutEncryptionChoice(ctx context.Context, cache client.Reader, c *v1alpha1.EtcdCluster) (string, error) {
	all := &v1alpha1.EtcdBackupStoreList{}
	if err := cache.List(ctx, all, client.InNamespace(c.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return "", fmt.Errorf("list EtcdBackupStores: %w", err)
	}

	var unchosen []string
	for i := range all.Items {
		if s := &all.Items[i]; s.Spec.NeedsEncryptionChoice() {
			unchosen = append(unchosen, s.Name)
		}
	}
	if len(unchosen) == 0 {
		return "", nil
	}

	isUsed, err := findStoresOf(ctx, cache, c)
	slices.Sort(unchosen)
	if i := slices.IndexFunc(unchosen, func(name string) bool { return isUsed[name] }); i >= 0 {
		return unchosen[i], err
	}
	return "", err
}

// findStoresOf returns the names of the stores that a cluster, its schedules and its EtcdBackups name for its own backups.
func findStoresOf(ctx context.Context, cache client.Reader, c *v1alpha1.EtcdCluster) (map[string]bool, error) {
	schedules, backups := &v1alpha1.EtcdBackupScheduleList{}, &v1alpha1.EtcdBackupList{}
	if err := listShared(ctx, cache, c.Namespace, objectcache.OfSource(c.Name), schedules, backups); err != nil {
		return nil, err
	}

	names := map[string]bool{}
	for _, use := range storeref.OfOwnBackups(c, schedules.Items, nil) {
		names[use.Store] = true
	}
	for i := range backups.Items {
		names[storeref.OfBackup(&backups.Items[i], c)] = true
	}
	return names, nil
}
