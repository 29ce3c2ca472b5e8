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

// rollBackRestore goes back to the volumes that were given up, while nothing was formed in
// their place.
func (a *Actor) rollBackRestore(ctx context.Context, s *Scope, step action.RollBackRestore) error {
	r := restoreUnderWay(s.Cluster)
	if r == nil || int(r.FormerEpoch) != step.To {
		return fmt.Errorf("there is no restore to roll back")
	}
	claims, err := a.epochClaims(ctx, s)
	if err != nil {
		return err
	}
	switched := resource.Epoch(s.Cluster) == int(r.Epoch)
	if switched {
		if err := a.neverServed(ctx, s, claims); err != nil {
			return err
		}
		if r.FormerEpoch == r.Epoch {
			claims = nil // there are no volumes to return to, and all stay as they are
		}
		if err := a.expire(ctx, s, claims); err != nil {
			return err
		}
	}
	for i := range claims {
		if claims[i].Annotations[v1alpha1.AnnotationSuperseded] != strconv.Itoa(int(r.Epoch)) {
			continue // also by an earlier EtcdRestore whose record was lost, and that this one went on with
		}
		err := a.annotate(ctx, &claims[i], func(annotations map[string]string) {
			delete(annotations, v1alpha1.AnnotationSuperseded)
			delete(annotations, v1alpha1.AnnotationSupersededBy)
		})
		if err != nil {
			return err
		}
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		if switched {
			status.Bootstrap = nil
		}
		status.Epoch, status.ClusterID = r.FormerEpoch, r.FormerClusterID
		forgetRestore(status)
	})
}

// expire lets the claims of the present epoch be deleted. The time of their creation has passed by the API server's clock too.
func (a *Actor) expire(ctx context.Context, s *Scope, claims []corev1.PersistentVolumeClaim) error {
	for i := range claims {
		if resource.EpochOf(s.Cluster.Name, claims[i].Name) != resource.Epoch(s.Cluster) {
			continue
		}
		err := a.annotate(ctx, &claims[i], func(annotations map[string]string) {
			annotations[v1alpha1.AnnotationKeptUntil] = claims[i].CreationTimestamp.UTC().Format(time.RFC3339)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// forgetRestore drops the record of a restore that came to nothing. The revision that it began with stays:
// the records that told it before have made way for this one.
func forgetRestore(status *v1alpha1.EtcdClusterStatus) {
	status.RevisionFloor = max(status.RevisionFloor, status.Restore.LastRevision)
	status.Restore = nil
}

// neverServed fails unless the present epoch has neither a pod nor a cluster: agents
// serve only once the claims of a quorum are marked.
func (a *Actor) neverServed(ctx context.Context, s *Scope, claims []corev1.PersistentVolumeClaim) error {
	if s.Cluster.Status.ClusterID != "" {
		return fmt.Errorf("there is no restore to roll back: the restored cluster has already formed")
	}
	for i := range claims {
		if resource.EpochOf(s.Cluster.Name, claims[i].Name) == resource.Epoch(s.Cluster) && claims[i].Annotations[v1alpha1.AnnotationFormed] != "" {
			return fmt.Errorf("PVC %s shows that the restored cluster has already formed", claims[i].Name)
		}
	}
	return a.noPods(ctx, s)
}
