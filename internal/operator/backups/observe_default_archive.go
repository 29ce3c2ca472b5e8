package backups

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
)

// observeDefaultArchive returns the current value for status.record.defaultArchive of a schedule. c and store may be nil.
func (o Observer) observeDefaultArchive(
	ctx context.Context, s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore,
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
		if pvc, err := o.findExclusivePVC(ctx, store); err != nil || pvc != "" {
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
