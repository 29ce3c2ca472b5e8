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

// deleteOldVolumes deletes claims of other epochs: each as it is read now, and only where
// its time has passed.
func (a *Actor) deleteOldVolumes(ctx context.Context, s *Scope, step action.DeleteOldVolumes) error {
	claims, err := a.epochClaims(ctx, s)
	if err != nil {
		return err
	}
	for i := range claims {
		claim := &claims[i]
		if !slices.Contains(step.Claims, claim.Name) || claim.DeletionTimestamp != nil {
			continue
		}
		if err := a.droppable(s.Cluster, claim); err != nil {
			return err
		}
		if err := a.deleteAsRead(ctx, claim); err != nil {
			return err
		}
	}
	return nil
}

// writtenAt is when the API server took the last intent, by its own clock. What is kept for a
// time is never deleted on the word of one clock.
func writtenAt(c *v1alpha1.EtcdCluster) time.Time {
	var last time.Time
	for _, f := range c.ManagedFields {
		if f.Manager == FieldManager && f.Subresource == "status" && f.Time != nil && f.Time.After(last) {
			last = f.Time.Time
		}
	}
	return last
}

func (a *Actor) droppable(c *v1alpha1.EtcdCluster, claim *corev1.PersistentVolumeClaim) error {
	if c.Status.ClusterID == "" || resource.EpochOf(c.Name, claim.Name) == resource.Epoch(c) || claim.Annotations[v1alpha1.AnnotationFormed] == c.Status.ClusterID {
		return fmt.Errorf("claim %s is the cluster's own", claim.Name)
	}
	until, err := time.Parse(time.RFC3339, claim.Annotations[v1alpha1.AnnotationKeptUntil])
	if err != nil || a.Now().Before(until) || writtenAt(c).Before(until) {
		return fmt.Errorf("claim %s is kept until %q", claim.Name, claim.Annotations[v1alpha1.AnnotationKeptUntil])
	}
	return nil
}
