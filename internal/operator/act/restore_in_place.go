package act

import (
	"context"
	"errors"
	"fmt"
	"slices"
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

// beginRestore records the EtcdRestore in the cluster's status, with the highest revision that the cluster is known to
// have reached.
func (a *Actor) beginRestore(ctx context.Context, s *Scope, step action.BeginRestore) error {
	restore, err := a.readRequestedRestore(ctx, s, step)
	if err != nil {
		return err
	}
	if step.Epoch > resource.MaxEpoch {
		return fmt.Errorf("no number is left for new PVCs while PVCs exist whose names begin with %s", resource.PVCTemplateName(resource.MaxEpoch))
	}
	if r := activeRestore(s.Cluster); r != nil {
		return fmt.Errorf("EtcdRestore %q is under way", r.Name)
	}
	hasReturnedUnnamed := restore.Spec.ReplacesClusterID == "" && slices.Contains(s.Cluster.Status.Record.RolledBack, step.UID)
	if id := s.Cluster.Status.ClusterID; id != "" && id != restore.Spec.ReplacesClusterID && !hasReturnedUnnamed {
		return fmt.Errorf("EtcdRestore %q does not name timeline %s", step.Name, id)
	}
	if err := a.checkRecreationForRestore(ctx, s, restore); err != nil {
		return err
	}
	current := s.Cluster.Status
	record := &v1alpha1.RestoreRecord{
		Name: step.Name, UID: step.UID, Source: restore.Spec.Source, Epoch: int32(step.Epoch), //nolint:gosec // at most MaxEpoch
		FormerEpoch: int32(resource.Epoch(s.Cluster)), FormerClusterID: current.ClusterID, //nolint:gosec // at most MaxEpoch
		LastRevision: a.fetchHighestRevision(ctx, s), StartTime: a.statusTime(),
	}
	if s.RestoreFrom != nil && s.Restore != nil && s.Restore.UID == restore.UID {
		record.Backup, record.SHA256, record.OriginUnchecked = string(s.RestoreFrom.Name), s.RestoreFrom.SHA256, s.RestoreFrom.OriginUnchecked
		record.Reached = s.RestoreFrom.Reached
	}
	if superseded, err := a.findFormerPVC(ctx, s, step, record.Source); err != nil {
		return err
	} else if superseded != nil {
		record.FormerEpoch = int32(resource.ParsePVCEpoch(s.Cluster.Name, superseded.Name)) //nolint:gosec // at most MaxEpoch
		record.FormerClusterID = superseded.Annotations[v1alpha1.AnnotationFormed]
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Record.Restore, status.Record.RolledBack = record, withoutRolledBack(status.Record.RolledBack, step.UID)
	})
}

// readRequestedRestore reads the EtcdRestore from the API server, and returns an error unless it may still begin.
func (a *Actor) readRequestedRestore(ctx context.Context, s *Scope, step action.BeginRestore) (*v1alpha1.EtcdRestore, error) {
	restore := &v1alpha1.EtcdRestore{}
	found, err := a.getLive(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: step.Name}, restore)
	switch {
	case err != nil:
		return nil, err
	case !found, string(restore.UID) != step.UID, restore.IsFinished(), restore.Spec.DryRun:
		return nil, fmt.Errorf("EtcdRestore %q is not asked for any more", step.Name)
	case restore.HasExpired(a.Now()):
		return nil, fmt.Errorf("EtcdRestore %q has expired", step.Name)
	}
	return restore, nil
}

// fetchHighestRevision returns the highest revision that a reachable agent reports, or zero.
func (a *Actor) fetchHighestRevision(ctx context.Context, s *Scope) int64 {
	highest := int64(0)
	for name := range s.Agents {
		if report, err := a.fetchReport(ctx, s, name); err == nil && report.Etcd != nil {
			highest = max(highest, report.Etcd.Revision)
		}
	}
	return highest
}

// findFormerPVC returns a PVC to which a rollback of the new restore returns, or nil if that is the current epoch.
//
// A restore from a backup may resume one whose record was lost. It ignores completed restores, because a rollback must
// not return to data from before them. Only a recovery that asks for that data does.
func (a *Actor) findFormerPVC(
	ctx context.Context, s *Scope, step action.BeginRestore, source v1alpha1.RestoreSourceType,
) (*corev1.PersistentVolumeClaim, error) {
	pvcs, err := a.listMemberPVCs(ctx, s)
	if err != nil {
		return nil, err
	}
	if step.ReturnTo != 0 {
		return selectPVCToReturnTo(s.Cluster, pvcs, step.ReturnTo)
	}

	for i := range pvcs {
		annotations := pvcs[i].Annotations
		isSuperseded := annotations[v1alpha1.AnnotationSuperseded] == strconv.Itoa(step.Epoch) && annotations[v1alpha1.AnnotationFormed] != ""
		if source == v1alpha1.RestoreSourceBackup && isSuperseded && annotations[v1alpha1.AnnotationKeptUntil] == "" {
			return &pvcs[i], nil
		}
	}
	return nil, nil
}

// selectPVCToReturnTo returns a PVC of an earlier epoch. It prefers one that names its cluster ID.
func selectPVCToReturnTo(c *v1alpha1.EtcdCluster, pvcs []corev1.PersistentVolumeClaim, epoch int) (*corev1.PersistentVolumeClaim, error) {
	if c.Status.ClusterID != "" {
		return nil, errors.New("the cluster has formed on its latest volumes")
	}

	var selected *corev1.PersistentVolumeClaim
	for i := range pvcs {
		isCandidate := resource.ParsePVCEpoch(c.Name, pvcs[i].Name) == epoch
		if isCandidate && (selected == nil || pvcs[i].Annotations[v1alpha1.AnnotationFormed] != "") {
			selected = &pvcs[i]
		}
	}
	if selected == nil {
		return nil, errors.New("the PVCs from before the last restore no longer exist")
	}
	return selected, nil
}

// completeRestore records that the restored cluster is serving, and annotates the superseded PVCs with their expiry time.
func (a *Actor) completeRestore(ctx context.Context, s *Scope, step action.CompleteRestore) error {
	r := activeRestore(s.Cluster)
	if r == nil || r.Name != step.Name || s.Cluster.Status.ClusterID == "" {
		return fmt.Errorf("EtcdRestore %q is not under way", step.Name)
	}
	retention := v1alpha1.DefaultKeepOldFor
	if s.Restore != nil && string(s.Restore.UID) == r.UID && s.Restore.Spec.KeepOldFor != nil {
		retention = s.Restore.Spec.KeepOldFor.Duration
	}
	pvcs, err := a.listMemberPVCs(ctx, s)
	if err != nil {
		return err
	}
	for i := range pvcs {
		isInUse := resource.ParsePVCEpoch(s.Cluster.Name, pvcs[i].Name) == resource.Epoch(s.Cluster)
		if isInUse || !isSupersededBy(r, &pvcs[i]) || pvcs[i].Annotations[v1alpha1.AnnotationKeptUntil] != "" {
			continue
		}
		err := a.annotatePVC(ctx, &pvcs[i], func(annotations map[string]string) {
			annotations[v1alpha1.AnnotationKeptUntil] = a.Now().Add(retention).UTC().Format(time.RFC3339)
		})
		if err != nil {
			return err
		}
	}
	if err := a.deleteVerificationJobs(ctx, s.Restore); err != nil { // Nothing is repeated once the completion is recorded.
		return err
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Restore.CompletionTime = a.statusTime() })
}

// isSupersededBy reports whether the restore has superseded the PVC. That includes PVCs marked by an earlier
// EtcdRestore to the same epoch whose record was lost.
func isSupersededBy(r *v1alpha1.RestoreRecord, pvc *corev1.PersistentVolumeClaim) bool {
	return r.Source == v1alpha1.RestoreSourceBackup && pvc.Annotations[v1alpha1.AnnotationSuperseded] == strconv.Itoa(int(r.Epoch))
}

// verifyBackup creates the Job that reads and verifies the complete backup.
func (a *Actor) verifyBackup(ctx context.Context, s *Scope, _ action.VerifyBackup) error {
	if s.RestoreFrom == nil || s.Restore == nil {
		return fmt.Errorf("nobody knows where the backup is")
	}
	in, err := a.restoreJobInputs(ctx, s)
	if err != nil {
		return err
	}

	job := resource.VerificationJob(s.Restore, *s.RestoreFrom, in)
	if found, err := a.getLive(ctx, client.ObjectKeyFromObject(job), &batchv1.Job{}); err != nil {
		return err
	} else if found {
		job.Name = resource.SecondVerificationJobName(s.Restore.Name)
	}
	return a.CreateJob(ctx, job)
}

// CreatePreviewJob creates the Job that selects the source of a dry run. It only reads the store, so it needs no turn among the
// actions on the cluster. If there is a Job for another store or other keys, it only deletes that.
func (a *Actor) CreatePreviewJob(ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, from resource.RestoreFrom) error {
	job, former := resource.PreviewJob(r, from, a.JobInputs(c)), &batchv1.Job{}
	found, err := a.getLive(ctx, client.ObjectKeyFromObject(job), former)
	switch {
	case err != nil:
		return err
	case found && metav1.IsControlledBy(former, r) && resource.InputsDiffer(resource.InputsOf(former), from.Inputs):
		return a.DeleteJob(ctx, former)
	}
	return a.CreateJob(ctx, job)
}

// deleteVerificationJobs deletes the Jobs that verified the backup, because their pods would block the deletion of a
// store's PVC.
func (a *Actor) deleteVerificationJobs(ctx context.Context, r *v1alpha1.EtcdRestore) error {
	if r == nil || r.Spec.Source != v1alpha1.RestoreSourceBackup {
		return nil
	}
	for _, name := range []string{resource.VerificationJobName(r.Name), resource.SecondVerificationJobName(r.Name), resource.PreviewJobName(r.Name)} {
		job := &batchv1.Job{}
		found, err := a.getLive(ctx, client.ObjectKey{Namespace: r.Namespace, Name: name}, job)
		if found && metav1.IsControlledBy(job, r) {
			err = a.deleteIfUnchanged(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *Actor) statusTime() *metav1.Time { return new(metav1.NewTime(a.Now().Truncate(time.Second))) }

// activeRestore returns the record of the restore that is in progress, or nil.
func activeRestore(c *v1alpha1.EtcdCluster) *v1alpha1.RestoreRecord {
	if r := c.Status.Record.Restore; r != nil && r.CompletionTime == nil {
		return r
	}
	return nil
}
