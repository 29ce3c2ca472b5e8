package act

import (
	"context"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plan"
	"github.com/quorate/quorate/internal/resource"
)

// beginRestore records the EtcdRestore, with the last revision that anybody has now.
func (a *Actor) beginRestore(ctx context.Context, s *Situation, action plan.BeginRestore) error {
	asked := &v1alpha1.EtcdRestore{}
	found, err := a.found(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: action.Name}, asked)
	if err != nil {
		return err
	}
	if !found || string(asked.UID) != action.UID || asked.DeletionTimestamp != nil || asked.Spec.DryRun {
		return fmt.Errorf("EtcdRestore %q is not asked for any more", action.Name)
	}
	if action.Epoch > resource.MaxEpoch {
		return fmt.Errorf("no number is left for new PVCs: delete those whose names begin with %s", resource.ClaimTemplate(resource.MaxEpoch))
	}
	was := s.Cluster.Status
	if was.Restore != nil && was.Restore.CompletedAt == nil {
		return fmt.Errorf("EtcdRestore %q is under way", was.Restore.Name)
	}
	record := &v1alpha1.RestoreRecord{
		Name: action.Name, UID: action.UID, Source: asked.Spec.Source, Epoch: int32(action.Epoch), //nolint:gosec // at most MaxEpoch
		FormerEpoch: int32(resource.Epoch(s.Cluster)), FormerClusterID: was.ClusterID, //nolint:gosec // the same
		LastRevision: max(a.lastRevision(ctx, s), recordedRevision(was)), StartedAt: a.moment(),
	}
	if s.From != nil && s.Restore != nil && s.Restore.UID == asked.UID {
		record.Backup, record.SHA256 = s.From.Name, s.From.SHA256
	}
	if old, err := a.givenUp(ctx, s, action.Epoch); err != nil {
		return err
	} else if old != nil { // it goes on, and its record was lost
		record.FormerEpoch = int32(resource.EpochOf(s.Cluster.Name, old.Name)) //nolint:gosec // the same
		record.FormerClusterID = old.Annotations[v1alpha1.AnnotationFormed]
	}
	return a.record(ctx, s, action, func(status *v1alpha1.EtcdClusterStatus) { status.Restore = record })
}

// recordedRevision is a revision that the cluster has reached, by its status alone.
func recordedRevision(status v1alpha1.EtcdClusterStatus) int64 {
	last := status.RevisionFloor
	if r := status.Restore; r != nil {
		last = max(last, r.LastRevision, r.Revision)
	}
	if b := status.Bootstrap; b != nil && b.Restore != nil {
		last = max(last, b.Restore.BumpRevisions)
	}
	return last
}

// givenUp is a claim that was superseded by an epoch, in a restore that was not completed; nil when none was.
// A rollback returns to no data from before a complete restore.
func (a *Actor) givenUp(ctx context.Context, s *Situation, by int) (*corev1.PersistentVolumeClaim, error) {
	claims, err := a.epochClaims(ctx, s)
	if err != nil {
		return nil, err
	}
	for i := range claims {
		said := claims[i].Annotations
		if said[v1alpha1.AnnotationSuperseded] == strconv.Itoa(by) && said[v1alpha1.AnnotationFormed] != "" && said[v1alpha1.AnnotationKeptUntil] == "" {
			return &claims[i], nil
		}
	}
	return nil, nil
}
