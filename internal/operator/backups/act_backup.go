package backups

import (
	"context"
	"fmt"
	"maps"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// BackupScope holds the observed objects of the EtcdBackup that an action applies to.
type BackupScope struct {
	Backup  *v1alpha1.EtcdBackup
	Cluster *v1alpha1.EtcdCluster
	SaveJob *batchv1.Job
	// ConfirmJob and Claims are those fields of BackupResult.
	ConfirmJob *batchv1.Job
	Claims     []backupformat.Claim
	// Store may be nil for an action that creates no Job.
	Store *v1alpha1.EtcdBackupStore
	// MemberImage is the member image for the cluster's etcd version.
	MemberImage string
}

// DoBackupAction performs one action on an EtcdBackup. All actions are idempotent: Jobs have fixed names, and the
// EtcdBackup is written only if it is unchanged since the observation.
func (a Actor) DoBackupAction(ctx context.Context, s *BackupScope, action backupplan.Action) (err error) {
	in := a.JobInputs(s.Cluster, s.Backup)
	in.MemberImage = s.MemberImage
	if action == backupplan.Start || action == backupplan.Find || action == backupplan.Confirm || action == backupplan.Erase {
		if err := a.confirmStore(ctx, s.Store); err != nil {
			return err
		}
		in.Store = s.Store.Spec
	}
	if b := s.Backup; action == backupplan.Start && b.Spec.Verification == v1alpha1.VerificationRestore {
		if in.DatabaseBytes, err = a.FindDatabaseBytes(ctx, b.Namespace, resource.BackupName(b).ClusterPath()); err != nil {
			return err
		}
	}
	return a.doBackupAction(ctx, s, in, action)
}

func (a Actor) doBackupAction(ctx context.Context, s *BackupScope, in resource.JobInputs, action backupplan.Action) error {
	switch b := s.Backup; action {
	case backupplan.Start:
		live, err := a.rereadSourceCluster(ctx, s.Cluster)
		if err != nil {
			return err
		}
		return a.startBackup(ctx, b, s.Store, resource.GuardJob(resource.SaveJob(b, live, in), a.Now()))
	case backupplan.Find:
		return a.CreateJob(ctx, resource.FindJob(b, in))
	case backupplan.Confirm:
		return a.CreateJob(ctx, resource.ConfirmJob(b, s.Claims, in))
	case backupplan.RetireConfirm:
		return a.DeleteJob(ctx, s.ConfirmJob)
	case backupplan.Stop:
		if s.SaveJob == nil {
			return nil
		}
		preconditions := client.Preconditions{UID: &s.SaveJob.UID}
		err := a.Client.Delete(ctx, s.SaveJob, preconditions, client.PropagationPolicy(metav1.DeletePropagationForeground))
		return client.IgnoreNotFound(err)
	case backupplan.Erase:
		live := &v1alpha1.EtcdBackup{}
		if err := a.APIReader.Get(ctx, client.ObjectKeyFromObject(b), live); err != nil {
			return client.IgnoreNotFound(err)
		}
		if live.UID != b.UID || live.DeletionTimestamp != nil || live.Annotations[v1alpha1.AnnotationDeleteData] != backupplan.DeleteDataRequested ||
			!maps.Equal(live.Annotations, b.Annotations) {
			return act.NotYetf("nobody asks any more for the data of EtcdBackup %q to be deleted", b.Name)
		}
		return a.CreateJob(ctx, resource.GuardJob(resource.EraseJob(live, in), a.Now()))
	case backupplan.Remove:
		return client.IgnoreNotFound(a.Client.Delete(ctx, b, act.PreconditionsFor(b)))
	default:
		return fmt.Errorf("unsupported action")
	}
}

// confirmStore returns ErrNotYet if the observed store has changed, so that no Job writes without keys that were just added, or to a
// store that just became read-only.
func (a Actor) confirmStore(ctx context.Context, observed *v1alpha1.EtcdBackupStore) error {
	live := &v1alpha1.EtcdBackupStore{}
	if err := a.APIReader.Get(ctx, client.ObjectKeyFromObject(observed), live); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read EtcdBackupStore %q: %w", observed.Name, err)
	}
	if live.UID != observed.UID || live.Generation != observed.Generation {
		return act.NotYetf("EtcdBackupStore %q has changed", observed.Name)
	}
	return nil
}

// rereadSourceCluster returns the live state of an observed cluster, or nil if c is nil. It fails if the EtcdCluster was
// recreated under the same name, because the Job would back up the wrong cluster.
func (a Actor) rereadSourceCluster(ctx context.Context, c *v1alpha1.EtcdCluster) (*v1alpha1.EtcdCluster, error) {
	if c == nil {
		return nil, nil
	}
	live := &v1alpha1.EtcdCluster{}
	if err := a.APIReader.Get(ctx, client.ObjectKeyFromObject(c), live); err != nil {
		return nil, fmt.Errorf("read EtcdCluster %q: %w", c.Name, err)
	}
	if live.UID != c.UID {
		return nil, act.NotYetf("EtcdCluster %q is another one by now", live.Name)
	}
	return live, nil
}

// startBackup records the start before it creates the first Job, because a Job may write data and be deleted before
// the operator observes it. The dry run prevents a backup from counting as started if its Job is rejected.
func (a Actor) startBackup(ctx context.Context, b *v1alpha1.EtcdBackup, store *v1alpha1.EtcdBackupStore, job *batchv1.Job) error {
	if b.Status.StartTime != nil {
		metav1.SetMetaDataAnnotation(&job.ObjectMeta, resource.AnnotationRepeated, "true")
		return a.CreateJob(ctx, job)
	}
	if err := a.CreateJob(ctx, job.DeepCopy(), client.DryRunAll); err != nil {
		return err
	}
	started := b.DeepCopy()
	started.Status.StartTime = new(metav1.NewTime(a.Now()))
	started.Status.StoreName, started.Status.StoreURL = store.Name, storeref.URL(store)
	if err := a.PatchStatus(ctx, b, started); err != nil {
		return fmt.Errorf("record the start: %w", err)
	}
	b.Status = started.Status
	return a.CreateJob(ctx, job)
}

// AnnotateStoredAs copies the backup's name in the store and its checksum from the status to an annotation, unless it
// has them. Tools that restore a namespace keep annotations, but neither status nor UID. It copies the details of a complete backup too.
func (a Actor) AnnotateStoredAs(ctx context.Context, b *v1alpha1.EtcdBackup, manifest *backupformat.Manifest) error {
	if manifest == nil && b.Annotations[v1alpha1.AnnotationManifest] == "" { // The Job's result is gone.
		manifest = manifestFromStatus(b)
	}

	annotated := b.DeepCopy()
	if value := resource.StoredAs(b); value != "" {
		metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, v1alpha1.AnnotationStoredAs, value)
	}
	if manifest != nil {
		metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, v1alpha1.AnnotationManifest, string(manifest.Summary()))
	}
	if maps.Equal(annotated.Annotations, b.Annotations) {
		return nil
	}

	if err := a.Patch(ctx, b, annotated); client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) { // A change triggers the next reconcile.
		return fmt.Errorf("annotate EtcdBackup %q: %w", b.Name, err)
	}
	return nil
}

// ChangeExemption creates or deletes the Job that changes the exemption of a backup in its store.
func (a Actor) ChangeExemption(ctx context.Context, b *v1alpha1.EtcdBackup, observed *BackupResult, d backupplan.ExemptionDecision) error {
	if d.DeleteJob {
		return a.DeleteJob(ctx, observed.ExemptJob)
	}

	in := a.JobInputs(observed.Cluster, b)
	in.Store = observed.Store.Spec
	return a.CreateJob(ctx, resource.GuardJob(resource.ExemptJob(b, observed.Exemption.Wanted, in), a.Now()))
}
