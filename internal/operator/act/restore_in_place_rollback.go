package act

import (
	"context"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// rollBackRestore returns the cluster to the superseded volumes. It fails if the restored cluster has already formed.
func (a *Actor) rollBackRestore(ctx context.Context, s *Scope, step action.RollBackRestore) error {
	r := activeRestore(s.Cluster)
	if r == nil || int(r.FormerEpoch) != step.To {
		return fmt.Errorf("there is no restore to roll back")
	}
	pvcs, err := a.listMemberPVCs(ctx, s)
	if err != nil {
		return err
	}
	switched := resource.Epoch(s.Cluster) == int(r.Epoch)
	if switched {
		if err := a.checkNeverServed(ctx, s, pvcs); err != nil {
			return err
		}
		if r.FormerEpoch == r.Epoch {
			pvcs = nil // There are no volumes to return to, so all PVCs stay unchanged.
		}
	}
	if switched && r.Source == v1alpha1.RestoreSourceBackup { // A recovery has not created these PVCs, and keeps them.
		if err := a.expireCurrentPVCs(ctx, s, pvcs); err != nil {
			return err
		}
	}
	for i := range pvcs {
		// Match by epoch, not by UID: this restore may have resumed an EtcdRestore whose record was lost.
		isSuperseded := pvcs[i].Annotations[v1alpha1.AnnotationSuperseded] == strconv.Itoa(int(r.Epoch))
		wouldExpireInUse := resource.ParsePVCEpoch(s.Cluster.Name, pvcs[i].Name) == step.To && pvcs[i].Annotations[v1alpha1.AnnotationKeptUntil] != ""
		if !isSuperseded && !wouldExpireInUse {
			continue
		}
		err := a.annotatePVC(ctx, &pvcs[i], func(annotations map[string]string) {
			delete(annotations, v1alpha1.AnnotationSuperseded)
			delete(annotations, v1alpha1.AnnotationKeptUntil)
		})
		if err != nil {
			return err
		}
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		if switched {
			status.Record.Bootstrap = nil
		}
		status.Record.Epoch, status.ClusterID = r.FormerEpoch, r.FormerClusterID
		status.Record.Restore, status.Record.RolledBack = nil, withRolledBack(status.Record.RolledBack, r.UID)
	})
}

// expireCurrentPVCs allows the PVCs of the current epoch to be deleted. It uses their creation time as the expiry
// time, because that is in the past by the API server's clock too.
func (a *Actor) expireCurrentPVCs(ctx context.Context, s *Scope, pvcs []corev1.PersistentVolumeClaim) error {
	for i := range pvcs {
		if resource.ParsePVCEpoch(s.Cluster.Name, pvcs[i].Name) != resource.Epoch(s.Cluster) {
			continue
		}
		err := a.annotatePVC(ctx, &pvcs[i], func(annotations map[string]string) {
			annotations[v1alpha1.AnnotationKeptUntil] = pvcs[i].CreationTimestamp.UTC().Format(time.RFC3339)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checkNeverServed returns an error if the current epoch has a pod or a formed cluster. Agents serve clients only
// after the PVCs of a quorum are marked as formed.
func (a *Actor) checkNeverServed(ctx context.Context, s *Scope, pvcs []corev1.PersistentVolumeClaim) error {
	if s.Cluster.Status.ClusterID != "" {
		return fmt.Errorf("there is no restore to roll back: the restored cluster has already formed")
	}
	for i := range pvcs {
		if resource.ParsePVCEpoch(s.Cluster.Name, pvcs[i].Name) == resource.Epoch(s.Cluster) && pvcs[i].Annotations[v1alpha1.AnnotationFormed] != "" {
			return fmt.Errorf("PVC %s shows that the restored cluster has already formed", pvcs[i].Name)
		}
	}
	return a.checkNoPods(ctx, s)
}
