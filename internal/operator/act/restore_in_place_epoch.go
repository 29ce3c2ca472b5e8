package act

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// givesUp reports whether the data of a cluster is being given up for other data.
func givesUp(c *v1alpha1.EtcdCluster) bool {
	r := restoreUnderWay(c)
	return r != nil && r.Source == v1alpha1.RestoreFromBackup && resource.Epoch(c) < int(r.Epoch)
}

// supersedeVolumes marks the claims that others come in the place of.
func (a *Actor) supersedeVolumes(ctx context.Context, s *Scope, step action.SupersedeVolumes) error {
	if r := s.Cluster.Status.Restore; !givesUp(s.Cluster) || r.UID != step.By || int(r.Epoch) != step.Epoch {
		return fmt.Errorf("no restore supersedes the volumes")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Claims)) {
		claim, err := a.liveClaim(ctx, s, name)
		if err != nil {
			return err
		}
		if claim == nil || !slices.Contains(step.Claims, claim.Name) {
			continue
		}
		err = a.annotate(ctx, claim, func(annotations map[string]string) {
			annotations[v1alpha1.AnnotationSuperseded] = strconv.Itoa(step.Epoch)
			annotations[v1alpha1.AnnotationSupersededBy] = step.By
			delete(annotations, v1alpha1.AnnotationKeptUntil) // what stood there was not said by this restore
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// switchEpoch gives the cluster up that lived on the old volumes. No pod of it runs.
func (a *Actor) switchEpoch(ctx context.Context, s *Scope, step action.SwitchEpoch) error {
	if !givesUp(s.Cluster) || resource.Epoch(s.Cluster) != step.From || int(s.Cluster.Status.Restore.Epoch) != step.To {
		return fmt.Errorf("no restore raises the epoch")
	}
	if err := a.noPods(ctx, s); err != nil {
		return err
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Epoch = int32(step.To)                //nolint:gosec // one more with each restore
		status.ClusterID, status.Bootstrap = "", nil // Joining stays: taken back, its ID must not go to a second volume
	})
}

// noPods fails while a pod of the cluster is there.
func (a *Actor) noPods(ctx context.Context, s *Scope) error {
	pods, err := a.pods(ctx, s.Cluster)
	if err != nil {
		return err
	}
	if len(pods) > 0 {
		return notYetf("pod %q is still there", pods[0].Name)
	}
	return nil
}

// recordEpoch records what volumes remember.
func (a *Actor) recordEpoch(ctx context.Context, s *Scope, step action.RecordEpoch) error {
	if s.Cluster.Status.ClusterID != "" || resource.Epoch(s.Cluster) >= step.Epoch {
		return fmt.Errorf("cluster %q at epoch %d is recorded", s.Cluster.Status.ClusterID, resource.Epoch(s.Cluster))
	}
	claims, err := a.epochClaims(ctx, s)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(claims, func(c corev1.PersistentVolumeClaim) bool {
		used := c.Annotations[v1alpha1.AnnotationFormed] != "" || c.Spec.VolumeName != ""
		return used && resource.EpochOf(s.Cluster.Name, c.Name) == step.Epoch || c.Annotations[v1alpha1.AnnotationSuperseded] == strconv.Itoa(step.Epoch)
	}) {
		return fmt.Errorf("no volume remembers epoch %d any more", step.Epoch)
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Epoch = int32(step.Epoch) //nolint:gosec // one more with each restore
		status.Bootstrap, status.Joining = nil, nil
	})
}
