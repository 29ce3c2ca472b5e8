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

// isEpochSwitchPending reports whether a restore from a backup is in progress and the cluster is still on its old volumes.
func isEpochSwitchPending(c *v1alpha1.EtcdCluster) bool {
	r := activeRestore(c)
	return r != nil && r.Source == v1alpha1.RestoreSourceBackup && resource.Epoch(c) < int(r.Epoch)
}

// supersedeVolumes annotates the PVCs that the restore replaces with new ones.
func (a *Actor) supersedeVolumes(ctx context.Context, s *Scope, step action.SupersedeVolumes) error {
	if r := s.Cluster.Status.Record.Restore; !isEpochSwitchPending(s.Cluster) || r.UID != step.RestoreUID || int(r.Epoch) != step.Epoch {
		return fmt.Errorf("no restore supersedes the volumes")
	}
	for _, name := range slices.Sorted(maps.Keys(s.PVCs)) {
		pvc, err := a.getLivePVC(ctx, s, name)
		if err != nil {
			return err
		}
		if pvc == nil || !slices.Contains(step.PVCs, pvc.Name) {
			continue
		}
		err = a.annotatePVC(ctx, pvc, func(annotations map[string]string) {
			annotations[v1alpha1.AnnotationSuperseded] = strconv.Itoa(step.Epoch)
			delete(annotations, v1alpha1.AnnotationKeptUntil) // An existing expiry time was not set by this restore.
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// switchEpoch moves the status to the new epoch, and clears the identity of the cluster on the old volumes. No member
// pod may exist.
func (a *Actor) switchEpoch(ctx context.Context, s *Scope, step action.SwitchEpoch) error {
	if !isEpochSwitchPending(s.Cluster) || resource.Epoch(s.Cluster) != step.From || int(s.Cluster.Status.Record.Restore.Epoch) != step.To {
		return fmt.Errorf("no restore raises the epoch")
	}
	if err := a.checkNoPods(ctx, s); err != nil {
		return err
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Record.Epoch = int32(step.To)                //nolint:gosec // one more with each restore
		status.ClusterID, status.Record.Bootstrap = "", nil // Keep Joining: after a rollback, its ID must not be given to a second volume.
	})
}

// checkNoPods returns ErrNotYet while any member pod exists.
func (a *Actor) checkNoPods(ctx context.Context, s *Scope) error {
	pods, err := a.listPods(ctx, s.Cluster)
	if err != nil {
		return err
	}
	if len(pods) > 0 {
		return NotYetf("pod %q is still there", pods[0].Name)
	}
	return nil
}

// recordEpoch recovers status.record.epoch from the names and annotations of the PVCs.
func (a *Actor) recordEpoch(ctx context.Context, s *Scope, step action.RecordEpoch) error {
	if s.Cluster.Status.ClusterID != "" || resource.Epoch(s.Cluster) >= step.Epoch {
		return fmt.Errorf("cluster %q at epoch %d is recorded", s.Cluster.Status.ClusterID, resource.Epoch(s.Cluster))
	}
	pvcs, err := a.listMemberPVCs(ctx, s)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(pvcs, func(c corev1.PersistentVolumeClaim) bool {
		used := c.Annotations[v1alpha1.AnnotationFormed] != "" || c.Spec.VolumeName != ""
		return used && resource.ParsePVCEpoch(s.Cluster.Name, c.Name) == step.Epoch || c.Annotations[v1alpha1.AnnotationSuperseded] == strconv.Itoa(step.Epoch)
	}) {
		return fmt.Errorf("no volume remembers epoch %d any more", step.Epoch)
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Record.Epoch = int32(step.Epoch) //nolint:gosec // one more with each restore
		status.Record.Bootstrap, status.Record.Joining = nil, nil
	})
}
