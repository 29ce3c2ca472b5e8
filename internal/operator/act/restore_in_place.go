package act

import (
	"context"
	"fmt"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// beginRestore records the EtcdRestore, with the last revision that anybody has now.
func (a *Actor) beginRestore(ctx context.Context, s *Scope, step action.BeginRestore) error {
	asked := &v1alpha1.EtcdRestore{}
	found, err := a.found(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: step.Name}, asked)
	if err != nil {
		return err
	}
	if !found || string(asked.UID) != step.UID || asked.DeletionTimestamp != nil || asked.Spec.DryRun {
		return fmt.Errorf("EtcdRestore %q is not asked for any more", step.Name)
	}
	if step.Epoch > resource.MaxEpoch {
		return fmt.Errorf("no number is left for new PVCs: delete those whose names begin with %s", resource.ClaimTemplate(resource.MaxEpoch))
	}
	if r := restoreUnderWay(s.Cluster); r != nil {
		return fmt.Errorf("EtcdRestore %q is under way", r.Name)
	}
	was := s.Cluster.Status
	record := &v1alpha1.RestoreRecord{
		Name: step.Name, UID: step.UID, Source: asked.Spec.Source, Epoch: int32(step.Epoch), //nolint:gosec // at most MaxEpoch
		FormerEpoch: int32(resource.Epoch(s.Cluster)), FormerClusterID: was.ClusterID, //nolint:gosec // the same
		LastRevision: max(a.lastRevision(ctx, s), recordedRevision(was)), StartedAt: a.statusTime(),
	}
	if s.From != nil && s.Restore != nil && s.Restore.UID == asked.UID {
		record.Backup, record.SHA256 = s.From.Name, s.From.SHA256
	}
	if old, err := a.supersededClaim(ctx, s, step.Epoch); err != nil {
		return err
	} else if old != nil { // it goes on, and its record was lost
		record.FormerEpoch = int32(resource.EpochOf(s.Cluster.Name, old.Name)) //nolint:gosec // the same
		record.FormerClusterID = old.Annotations[v1alpha1.AnnotationFormed]
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Restore = record })
}

// supersededClaim is a claim that was superseded by an epoch, in a restore that was not completed; nil when none was.
// A rollback returns to no data from before a complete restore.
func (a *Actor) supersededClaim(ctx context.Context, s *Scope, by int) (*corev1.PersistentVolumeClaim, error) {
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

// completeRestore records that the cluster serves, and until when its former volumes
// are kept.
func (a *Actor) completeRestore(ctx context.Context, s *Scope, step action.CompleteRestore) error {
	r := restoreUnderWay(s.Cluster)
	if r == nil || r.Name != step.Name || s.Cluster.Status.ClusterID == "" {
		return fmt.Errorf("EtcdRestore %q is not under way", step.Name)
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
	err = a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Restore.CompletedAt, status.Restore.Revision = a.statusTime(), revision
		status.Restored = restored
	})
	if err != nil {
		return err
	}
	return a.deleteVerificationJobs(ctx, s.Restore)
}

// leftBehind reports whether a claim is one that this restore has superseded, be it under another EtcdRestore
// whose record was lost.
func leftBehind(r *v1alpha1.RestoreRecord, claim *corev1.PersistentVolumeClaim) bool {
	return r.Source == v1alpha1.RestoreFromBackup && claim.Annotations[v1alpha1.AnnotationSuperseded] == strconv.Itoa(int(r.Epoch))
}

// restored are the keys of the EtcdRestores whose data the cluster's volumes have had, that of the one
// that is carried out among them.
func (s *Scope) restored() []string {
	r := restoreUnderWay(s.Cluster)
	if r != nil && r.Source == v1alpha1.RestoreFromBackup && int(r.Epoch) == resource.Epoch(s.Cluster) {
		return resource.Remember(s.Restored, restoreKey(s, r))
	}
	return s.Restored
}

// restoreKey names what was carried out. Of an EtcdRestore that is gone by now only
// the name is known.
func restoreKey(s *Scope, r *v1alpha1.RestoreRecord) string {
	if s.Restore == nil || string(s.Restore.UID) != r.UID {
		return r.Name + "/"
	}
	return resource.RestoreKey(s.Restore)
}

// verifyBackup starts the Job that reads the backup through.
func (a *Actor) verifyBackup(ctx context.Context, s *Scope, _ action.VerifyBackup) error {
	if s.From == nil || s.Restore == nil {
		return fmt.Errorf("nobody knows where the backup is")
	}
	job := resource.VerificationJob(s.Restore, *s.From, resource.BackupImages{Backup: a.BackupImage})
	if found, err := a.found(ctx, client.ObjectKeyFromObject(job), &batchv1.Job{}); err != nil {
		return err
	} else if found {
		job.Name = resource.SecondVerificationJobName(s.Restore.Name)
	}
	return a.createJob(ctx, job)
}

// deleteVerificationJobs deletes the Jobs that have verified the backup: their pods would keep a volume that they have read.
func (a *Actor) deleteVerificationJobs(ctx context.Context, r *v1alpha1.EtcdRestore) error {
	if r == nil || r.Spec.Source != v1alpha1.RestoreFromBackup {
		return nil
	}
	for _, name := range []string{resource.VerificationJobName(r.Name), resource.SecondVerificationJobName(r.Name)} {
		job := &batchv1.Job{}
		found, err := a.found(ctx, client.ObjectKey{Namespace: r.Namespace, Name: name}, job)
		if found && metav1.IsControlledBy(job, r) {
			err = a.deleteAsRead(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *Actor) statusTime() *metav1.Time { return new(metav1.NewTime(a.Now().Truncate(time.Second))) }

// restoreUnderWay is the record of the restore that has begun and is not complete; nil for none.
func restoreUnderWay(c *v1alpha1.EtcdCluster) *v1alpha1.RestoreRecord {
	if r := c.Status.Restore; r != nil && r.CompletedAt == nil {
		return r
	}
	return nil
}
