package act

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// deleteOldVolumes deletes PVCs of other epochs. It checks on each live PVC that its retention period has expired.
func (a *Actor) deleteOldVolumes(ctx context.Context, s *Scope, step action.DeleteOldVolumes) error {
	pvcs, err := a.listMemberPVCs(ctx, s)
	if err != nil {
		return err
	}
	for i := range pvcs {
		pvc := &pvcs[i]
		if !slices.Contains(step.PVCs, pvc.Name) || pvc.DeletionTimestamp != nil {
			continue
		}
		if err := a.checkPVCExpired(s.Cluster, pvc); err != nil {
			return err
		}
		if err := a.deletePVC(ctx, pvc); err != nil {
			return err
		}
	}
	return nil
}

// lastStatusWriteTime returns when the API server accepted the last intent, by the API server's clock. A retained PVC
// is deleted only if both this clock and the operator's clock show that it has expired.
func lastStatusWriteTime(c *v1alpha1.EtcdCluster) time.Time {
	var last time.Time
	for _, f := range c.ManagedFields {
		if f.Manager == FieldManager && f.Subresource == "status" && f.Time != nil && f.Time.After(last) {
			last = f.Time.Time
		}
	}
	return last
}

func (a *Actor) checkPVCExpired(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim) error {
	if c.Status.ClusterID == "" || resource.ParsePVCEpoch(c.Name, pvc.Name) == resource.Epoch(c) ||
		pvc.Annotations[v1alpha1.AnnotationFormed] == c.Status.ClusterID {
		return fmt.Errorf("claim %s is the cluster's own", pvc.Name)
	}
	keptUntil, err := time.Parse(time.RFC3339, pvc.Annotations[v1alpha1.AnnotationKeptUntil])
	if err != nil || a.Now().Before(keptUntil) || lastStatusWriteTime(c).Before(keptUntil) {
		return fmt.Errorf("claim %s is kept until %q", pvc.Name, pvc.Annotations[v1alpha1.AnnotationKeptUntil])
	}
	return nil
}
