package backups

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/drillplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// DrillScope holds the objects of a schedule's drill, as read from the API server.
type DrillScope struct {
	Schedule *v1alpha1.EtcdBackupSchedule
	// Store is the store of the schedule, or nil.
	Store *v1alpha1.EtcdBackupStore
	// SourceCluster is the cluster that is backed up. DrillCluster is the temporary cluster of the drill; it is nil
	// until one is created.
	SourceCluster, DrillCluster *v1alpha1.EtcdCluster
}

// DoDrillAction creates or deletes the temporary cluster of a drill. Both are idempotent. A cluster is deleted only if
// it is unchanged since the observation, and only if a drill of this schedule created it. The caller records the
// drill's result in the status.
func (a Actor) DoDrillAction(ctx context.Context, s *DrillScope, d drillplan.Decision) error {
	switch d.Action {
	case drillplan.Begin:
		backup := &v1alpha1.EtcdBackup{}
		if err := a.APIReader.Get(ctx, client.ObjectKey{Namespace: s.Schedule.Namespace, Name: d.Backup}, backup); err != nil {
			return fmt.Errorf("read EtcdBackup %q: %w", d.Backup, err)
		}
		source := resource.DrillSource(s.Schedule, s.SourceCluster, ptr.Deref(s.Store, v1alpha1.EtcdBackupStore{}).Spec, backup)
		if source == nil {
			return act.NotYetf("EtcdCluster %q was not observed", s.Schedule.Spec.ClusterName)
		}
		cluster := resource.DrillCluster(s.Schedule, source, d.Name, d.Backup, a.Self)
		err := a.Client.Create(ctx, cluster, client.FieldOwner(act.FieldManager))
		if apierrors.IsAlreadyExists(err) {
			return act.NotYetf("there is an EtcdCluster %q already", d.Name) // The next observation shows its owner.
		}
		if err != nil {
			return fmt.Errorf("create EtcdCluster %q: %w", d.Name, err)
		}
		s.DrillCluster = cluster
		return nil
	case drillplan.Remove:
		c := s.DrillCluster
		switch {
		case c == nil || c.Name != d.Name:
			return act.NotYetf("EtcdCluster %q was not observed", d.Name)
		case !resource.IsDrillClusterOf(s.Schedule, c):
			return fmt.Errorf("EtcdCluster %q belongs to no drill of EtcdBackupSchedule %q", c.Name, s.Schedule.Name)
		}
		if err := a.setDrillPVCOwners(ctx, c); err != nil {
			return err
		}
		if err := a.Client.Delete(ctx, c, act.PreconditionsFor(c)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete EtcdCluster %q: %w", c.Name, err)
		}
		return nil
	case drillplan.Record:
		return nil
	default:
		return fmt.Errorf("unsupported action %s", d.Action)
	}
}

// EnsureDrillPVCOwners sets the cluster of a running drill as the owner of its PVCs, so that they are
// garbage-collected with the schedule. Once the schedule is deleted, no reconcile is left to clean them up. c may be nil.
func (a Actor) EnsureDrillPVCOwners(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) error {
	if c == nil || c.DeletionTimestamp != nil || !resource.IsDrillClusterOf(s, c) {
		return nil
	}
	return a.setDrillPVCOwners(ctx, c)
}

// setDrillPVCOwners sets a drill's cluster as the owner of its PVCs. If the cluster never forms, markVolumes does not
// run, and the PVCs would leak. A PVC that is older than the cluster was not created for it, and is skipped.
func (a Actor) setDrillPVCOwners(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	pvcs, err := a.ListPVCs(ctx, c)
	if err != nil {
		return err
	}
	for i := range pvcs {
		pvc := &pvcs[i]
		if len(pvc.OwnerReferences) > 0 || pvc.DeletionTimestamp != nil || pvc.CreationTimestamp.Before(&c.CreationTimestamp) {
			continue
		}
		if err := a.SetPVCOwner(ctx, c, pvc); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}
