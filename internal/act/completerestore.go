package act

import (
	"context"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plan"
	"github.com/quorate/quorate/internal/resource"
)

// completeRestore records that the cluster serves, and until when its former volumes
// are kept.
func (a *Actor) completeRestore(ctx context.Context, s *Situation, action plan.CompleteRestore) error {
	r := s.Cluster.Status.Restore
	if r == nil || r.Name != action.Name || r.CompletedAt != nil || s.Cluster.Status.ClusterID == "" {
		return fmt.Errorf("EtcdRestore %q is not under way", action.Name)
	}
	keep := v1alpha1.DefaultKeepOldFor
	if s.Restore != nil && string(s.Restore.UID) == r.UID && s.Restore.Spec.KeepOldFor != nil {
		keep = s.Restore.Spec.KeepOldFor.Duration
	}
	claims, err := a.epochClaims(ctx, s)
	if err != nil {
		return err
	}
	restored := s.restored()
	for i := range claims {
		if resource.EpochOf(s.Cluster.Name, claims[i].Name) == resource.Epoch(s.Cluster) {
			if err := a.annotate(ctx, &claims[i], func(annotations map[string]string) { resource.MarkRestored(annotations, restored) }); err != nil {
				return err
			}
			continue
		}
		if !leftBehind(r, &claims[i]) || claims[i].Annotations[v1alpha1.AnnotationKeptUntil] != "" {
			continue
		}
		err := a.annotate(ctx, &claims[i], func(annotations map[string]string) {
			annotations[v1alpha1.AnnotationKeptUntil] = a.Now().Add(keep).UTC().Format(time.RFC3339)
		})
		if err != nil {
			return err
		}
	}
	revision := a.lastRevision(ctx, s)
	err = a.record(ctx, s, action, func(status *v1alpha1.EtcdClusterStatus) {
		status.Restore.CompletedAt, status.Restore.Revision = a.moment(), revision
		status.Restored = restored
	})
	if err != nil {
		return err
	}
	return a.deleteProofJobs(ctx, s.Restore)
}

// leftBehind reports whether a claim is one that this restore has superseded, be it under another EtcdRestore
// whose record was lost.
func leftBehind(r *v1alpha1.RestoreRecord, claim *corev1.PersistentVolumeClaim) bool {
	return r.Source == v1alpha1.RestoreFromBackup && claim.Annotations[v1alpha1.AnnotationSuperseded] == strconv.Itoa(int(r.Epoch))
}

// restored are the keys of the EtcdRestores whose data the cluster's volumes have had, that of the one
// that is carried out among them.
func (s *Situation) restored() []string {
	r := s.Cluster.Status.Restore
	if r != nil && r.CompletedAt == nil && r.Source == v1alpha1.RestoreFromBackup && int(r.Epoch) == resource.Epoch(s.Cluster) {
		return resource.Remember(s.Restored, restoreKey(s, r))
	}
	return s.Restored
}

// restoreKey names what was carried out. Of an EtcdRestore that is gone by now only
// the name is known.
func restoreKey(s *Situation, r *v1alpha1.RestoreRecord) string {
	if s.Restore == nil || string(s.Restore.UID) != r.UID {
		return r.Name + "/"
	}
	return resource.RestoreKey(s.Restore)
}
