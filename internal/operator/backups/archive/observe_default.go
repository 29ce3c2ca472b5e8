package archive

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeDefaultArchive returns the current value for status.record.defaultArchive of a schedule. c and store may be nil.
func observeDefaultArchive(
	ctx context.Context, o *observe.Observer, s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore,
) (v1alpha1.DefaultArchive, error) {
	switch recorded := s.Status.Record.DefaultArchive; {
	case predatesDefaultArchive(s):
		return "", nil
	case c == nil && recorded != "": // Retention must still keep the bases of the archive, for a recovery.
		return recorded, nil
	case !mayArchiveByDefault(s, c), store != nil && store.Spec.ReadOnly:
		return v1alpha1.DefaultArchiveInactive, nil
	}

	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKeyFromObject(c))
	if err != nil {
		return "", err
	}
	for i := range schedules {
		other := &schedules[i]
		isPreferred := other.Spec.Archive != nil || mayArchiveByDefault(other, c) && other.IsOlderThan(s)
		if other.Name != s.Name && isPreferred {
			return v1alpha1.DefaultArchiveInactive, nil
		}
	}

	if store != nil {
		if pvc, err := findExclusivePVC(ctx, o, store); err != nil || pvc != "" {
			return v1alpha1.DefaultArchiveInactive, err
		}
	}
	return v1alpha1.DefaultArchiveActive, nil
}

// predatesDefaultArchive reports whether an operator without that default has first seen the schedule. Every release writes
// observedSchedule in its first status.
func predatesDefaultArchive(s *v1alpha1.EtcdBackupSchedule) bool {
	return s.Status.Record.ObservedSchedule != nil && s.Status.Record.DefaultArchive == ""
}

// mayArchiveByDefault reports whether a new schedule without spec.archive writes to the store from which c recovers. c may be nil.
func mayArchiveByDefault(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) bool {
	name := storeref.OfRecovery(c)
	writesToRecoveryStore := name != "" && name == storeref.Name(s.Spec.StoreName, c)
	return writesToRecoveryStore && s.Spec.Archive == nil && !predatesDefaultArchive(s)
}

// findExclusivePVC returns the name of the store's PVC if only one pod can mount it, and otherwise "".
func findExclusivePVC(ctx context.Context, o *observe.Observer, store *v1alpha1.EtcdBackupStore) (string, error) {
	name, pvc := resource.StorePVCName(store.Spec), &corev1.PersistentVolumeClaim{}
	if name == "" {
		return "", nil
	}
	if _, err := observe.GetIfExists(ctx, o.Live, "PVC", store.Namespace, name, pvc); !slices.Contains(pvc.Spec.AccessModes, corev1.ReadWriteOncePod) {
		return "", err
	}
	return name, nil
}
