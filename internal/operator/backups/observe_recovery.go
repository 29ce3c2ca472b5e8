package backups

import (
	"cmp"
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeRecovery returns what is known about the disaster recovery of a cluster whose bootstrap continues from a store.
func (o Observer) observeRecovery(
	ctx context.Context, c *v1alpha1.EtcdCluster, schedules []v1alpha1.EtcdBackupSchedule, backups []v1alpha1.EtcdBackup,
) (health.Recovery, error) {
	selection := backuppod.SelectForBootstrap(c)
	r := health.Recovery{
		Store: storeref.OfRecovery(c), NamesOneBackup: selection.IsNamed(), NamesMoment: selection.HasMoment(), OwnStore: findOwnStore(c, schedules),
	}
	store, _, err := o.GetStore(ctx, c.Namespace, r.Store)
	r.NamesOtherData = !observe.SelectsOwnNewestBackup(c, *c.Spec.Bootstrap.Restore)
	if store == nil {
		return r, err
	}
	r.StoreFound, r.ReadOnly, r.HasBackup = true, store.Spec.ReadOnly, scope.FindNewestInStore(backups, c, store) != ""
	for i := range schedules {
		s := &schedules[i]
		if !resource.ChecksRecovery(s, c) {
			continue
		}
		if s.Spec.Suspend {
			r.SuspendedSchedule = s.Name
		} else {
			r.Scheduled = true
		}
		// The result of a suspended schedule is never renewed, so it counts only without an active one.
		if check := s.Status.Recovery; check != nil && (!s.Spec.Suspend || r.OwnStore == "") {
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
