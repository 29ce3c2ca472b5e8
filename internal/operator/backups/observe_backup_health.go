package backups

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/archive"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ObserveHealth returns the health of a cluster's backups. No destructive action depends on it, so even a confirming
// observer lists backups and schedules from the cache.
func (o Observer) ObserveHealth(ctx context.Context, c *v1alpha1.EtcdCluster) (health.Health, error) {
	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKeyFromObject(c))
	if err != nil {
		return health.Health{}, err
	}
	cluster := summary.Cluster{
		Name: c.Name, Formed: c.Status.ClusterID != "", Hibernated: c.Spec.Hibernated, Fenced: c.Status.Record.Fence != "",
		Restored: c.Status.Record.Restore != nil,
	}
	h, err := o.evaluateBackupHealth(ctx, c.Namespace, cluster, c, schedules)
	if s := observe.FindArchivingSchedule(schedules); s != nil {
		h = h.WithArchive(archive.Summarize(s, c))
	}
	return h, err
}

// ObserveExternalHealth returns the health of the backups of an external etcd. It is unknown unless a schedule of this
// operator names that etcd, because nothing else shows that the etcd still exists.
func (o Observer) ObserveExternalHealth(ctx context.Context, name client.ObjectKey) (h health.Health, scheduled bool, _ error) {
	schedules, err := o.ListSchedulesOf(ctx, name)
	if !slices.ContainsFunc(schedules, func(s v1alpha1.EtcdBackupSchedule) bool { return s.Status.Operator == o.Self }) {
		return h, false, err
	}
	h, err = o.evaluateBackupHealth(ctx, name.Namespace, summary.Cluster{Name: name.Name, Formed: true}, nil, schedules)
	return h, true, err
}

// evaluateBackupHealth returns the health of all backups of a source. c is nil for an external etcd. It drops the outdated results
// from schedules.
func (o Observer) evaluateBackupHealth(
	ctx context.Context, namespace string, cluster summary.Cluster, c *v1alpha1.EtcdCluster, schedules []v1alpha1.EtcdBackupSchedule,
) (health.Health, error) {
	backups := &v1alpha1.EtcdBackupList{}
	if err := o.CacheReader().List(ctx, backups, client.InNamespace(namespace), objectcache.OfSource(cluster.Name), client.UnsafeDisableDeepCopy); err != nil {
		return health.Health{}, fmt.Errorf("list EtcdBackups: %w", err)
	}
	var clusterBackups []summary.Backup
	for i := range backups.Items {
		if b := &backups.Items[i]; scope.IsBackupOfCluster(b, c) {
			clusterBackups = append(clusterBackups, scope.SummarizeBackup(b, o.Now()))
		}
	}
	var sources []health.Source
	for i := range schedules {
		store, _, err := o.GetStore(ctx, namespace, storeref.Name(schedules[i].Spec.StoreName, c))
		if err != nil {
			return health.Health{}, err
		}
		// The controller of the schedule may not have seen a change yet.
		s := &schedules[i]
		s.Status = scope.HashResultInputs(s, c, store, backups.Items).DropOutdated(s.Status, o.Now())
		sources = append(sources, summarizeSchedule(s, c, store))
	}

	h, err := o.checkLastStore(ctx, health.Of(clusterBackups, sources, cluster, o.Now()), backups.Items)
	if err != nil || c == nil {
		return h, err
	}

	switch {
	case storeref.OfRecovery(c) != "":
		recovery, err := o.observeRecovery(ctx, c, schedules, backups.Items)
		if err != nil {
			return h, err
		}
		h = h.WithRecovery(recovery, cluster)
	case c.Spec.Bootstrap == nil || c.Spec.Bootstrap.Restore == nil:
	case c.Spec.Bootstrap.Copy:
		h = h.AsCopy()
	default: // The bootstrap names an EtcdBackup, or a file on a PVC.
		ownStore := cmp.Or(findOwnStore(c, schedules), c.Spec.StoreName)
		h = h.WithRecovery(health.Recovery{NamesOneBackup: true, NamesOtherData: true, OwnStore: ownStore}, cluster)
	}
	h.RecoveryPoint = summarizeRecoveryPoint(c, h, clusterBackups, schedules)
	return h, nil
}

// checkLastStore adds to the health that no EtcdBackupStore or no PVC leads to the last verified backup any more.
func (o Observer) checkLastStore(ctx context.Context, h health.Health, backups []v1alpha1.EtcdBackup) (health.Health, error) {
	i := slices.IndexFunc(backups, func(b v1alpha1.EtcdBackup) bool { return b.Name == h.LastVerifiedName })
	if i < 0 || backups[i].Status.StoreURL == "" {
		return h, nil
	}
	b := &backups[i]

	_, problem, err := o.GetStoreOfBackup(ctx, b, nil)
	if problem != nil {
		h = h.WithoutStore(message.Newf("No store leads to the last verified backup. %s", problem.Message).Advise(problem.Advice...))
	}
	return o.checkStorePVC(ctx, h, b), err
}

// checkStorePVC changes the health to missing if the PVC with the last backup is deleted or terminating, unless it has a worse problem.
// Finished Jobs keep a terminating PVC for up to a day, and its data can be rescued only until then. If the PVC cannot
// be read, the health is returned unchanged.
func (o Observer) checkStorePVC(ctx context.Context, h health.Health, b *v1alpha1.EtcdBackup) health.Health {
	name := resource.StorePVCName(v1alpha1.EtcdBackupStoreSpec{URL: b.Status.StoreURL})
	if name == "" || !slices.Contains([]health.State{health.Recent, health.CheckingRecovery, health.Blocked}, h.State) {
		return h
	}

	pvc := &corev1.PersistentVolumeClaim{}
	switch err := o.Live.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: name}, pvc); {
	case apierrors.IsNotFound(err):
		h.Message = message.Newf("PVC %q with the last verified backup, EtcdBackup %q, does not exist any more", name, b.Name).
			Advise(advice.CreateStorePVC.With("pvc", name), advice.MakeNewBackup.With("store", b.Status.StoreName))
	case err == nil && pvc.DeletionTimestamp != nil:
		h.Message = message.Newf("PVC %q with the last verified backup, EtcdBackup %q, is being deleted", name, b.Name).
			Advise(advice.RetainStoreVolume.With("volume", pvc.Spec.VolumeName))
	default:
		return h
	}
	h.State, h.Check = health.Missing, v1alpha1.RecoveryCheckFailed
	return h
}
