package backups

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeRecovery returns what is known about the disaster recovery of a cluster whose bootstrap continues from a store. The result
// of a check counts only for the settings with which it ran.
func (o Observer) observeRecovery(
	ctx context.Context, c *v1alpha1.EtcdCluster, schedules []v1alpha1.EtcdBackupSchedule, backups []v1alpha1.EtcdBackup,
) (scheduleplan.Recovery, error) {
	r := scheduleplan.Recovery{Store: storeref.OfRecovery(c), NamesOneBackup: backuppod.SelectForBootstrap(c).IsNamed(), OwnStore: findOwnStore(c, schedules)}
	store, _, err := o.GetStore(ctx, c.Namespace, r.Store)
	r.NamesOtherData = !observe.SelectsOwnNewestBackup(c, *c.Spec.Bootstrap.Restore)
	if store == nil {
		return r, err
	}
	r.StoreFound, r.ReadOnly, r.HasBackup = true, store.Spec.ReadOnly, findNewestInStore(backups, c, store) != ""
	for i := range schedules {
		s := &schedules[i]
		if !resource.ChecksRecovery(s, c) {
			continue
		}
		if s.Spec.Suspend {
			r.SuspendedSchedule = s.Name
			continue
		}
		r.Scheduled = true
		if check := s.Status.Recovery; check != nil && check.Scope == recoveryScope(c, store, r.HasBackup) {
			r.Checked, r.Problem = true, cmp.Or(r.Problem, check.Problem)
		}
	}
	return r, nil
}

// findOwnStore returns a store that an active schedule writes to, or "". It prefers that of the cluster, because a change of
// spec.storeName would move the schedules that inherit it.
func findOwnStore(c *v1alpha1.EtcdCluster, schedules []v1alpha1.EtcdBackupSchedule) (found string) {
	for _, s := range schedules {
		if name := storeref.Name(s.Spec.StoreName, c); !s.Spec.Suspend && (found == "" || name == c.Spec.StoreName) {
			found = name
		}
	}
	return found
}

// recoveryScope identifies the settings for which the check of a recovery holds. A later backup or a changed Secret starts another
// check, but keeps the scope, so that BackupHealthy does not become unknown after every backup.
func recoveryScope(c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore, hasBackup bool) string {
	return resource.Scope(backuppod.SelectForBootstrap(c), store.Spec, c.Status.ClusterID, currentTimeline(c) != nil, hasBackup)
}

// findNewestInStore returns the UID of the EtcdBackup of the cluster's timeline that was completed last in a store, or "".
func findNewestInStore(backups []v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore) string {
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

// protectRecoveryBackup keeps retention from emptying the store that the bootstrap reads, after the schedule has moved to another.
func (o Observer) protectRecoveryBackup(ctx context.Context, backups []v1alpha1.EtcdBackup, res *ScheduleResult) error {
	name := storeref.OfRecovery(res.Cluster)
	if name == "" {
		return nil
	}
	store, _, err := o.GetStore(ctx, res.Cluster.Namespace, name)
	if store == nil || storeref.URL(store) == storeref.URL(res.Store) {
		return err
	}
	newest := findNewestInStore(backups, res.Cluster, store)
	for _, b := range res.Backups {
		if string(b.UID) == newest {
			res.Observation.BackupsInUse = append(res.Observation.BackupsInUse, b.Name)
		}
	}
	return nil
}
