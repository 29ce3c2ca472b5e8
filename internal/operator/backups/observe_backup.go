package backups

import (
	"context"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// BackupResult is the observation of one EtcdBackup, with the objects needed to act on it.
type BackupResult struct {
	Observation backupplan.Observation
	scope.Source
	// Store is nil if the store of the backup does not exist.
	Store *v1alpha1.EtcdBackupStore
	// SaveJob is the Job that saves the backup. It is nil if the Job does not exist.
	SaveJob *batchv1.Job
	// ConfirmJob confirms this inherited backup together with others, or is nil. Claims are those for the next such Job.
	ConfirmJob *batchv1.Job
	Claims     []backupformat.Claim
	// Exemption is zero unless the backup is complete. ExemptJob is nil if no Job changes the exemption.
	Exemption backupplan.Exemption
	ExemptJob *batchv1.Job
	// Copy is zero unless a member is sending its database to that Job.
	Copy memberapi.Transfer
}

// ObserveBackup observes one EtcdBackup, its cluster, its Jobs and the Secrets that they need. An error means that
// Kubernetes could not be read.
func (o Observer) ObserveBackup(ctx context.Context, b *v1alpha1.EtcdBackup) (*BackupResult, error) {
	src, err := scope.ObserveSource(ctx, o.Observer, b.Namespace, b.Spec.SourceName(), b.Spec.StoreName, b.Spec.External)
	if err != nil {
		return nil, err
	}
	res, cluster := &BackupResult{Source: src}, src.Cluster
	saveJob, saveStatus, err := o.ObserveJob(ctx, b, resource.SaveJobName(b.Name))
	if err != nil {
		return nil, err
	}
	eraseJob, eraseStatus, err := o.ObserveJob(ctx, b, resource.EraseJobName(b.Name))
	if err != nil {
		return nil, err
	}
	deleteData := b.Annotations[v1alpha1.AnnotationDeleteData]
	if deleteData != backupplan.DeleteDataRequested && eraseJob == nil {
		eraseStatus = backupplan.Job{} // The Job of an earlier EtcdBackup with this name does not delete this backup's data.
	}
	store, storeProblem, err := o.GetStoreOfBackup(ctx, b, cluster)
	if err != nil {
		return nil, err
	}
	res.SaveJob, res.Store = saveJob, store
	var manifest *backupformat.Manifest
	if saveStatus.Result != nil {
		manifest = saveStatus.Result.Save.Manifest
	}
	res.Observation = backupplan.Observation{
		Name: b.Name, WithoutQuorum: b.Spec.WithoutQuorum, Deleting: b.DeletionTimestamp != nil, DeleteData: deleteData,
		Started: b.Status.StartTime != nil || saveJob != nil, MaybePartlyDeleted: b.Status.Record.MaybePartlyDeleted,
		Outcome: observe.RecordedOutcome(b), Location: resource.BackupLocation(b, store, manifest), StoreName: storeref.OfBackup(b, cluster),
		LongerTimeout: summary.LongerTimeout(resource.BackupJobTimeout(b)),
		Cluster:       src.State, ReplacedByRestore: findReplacingRestore(b, cluster), SaveJob: saveStatus, EraseJob: eraseStatus,
	}
	res.Copy = o.observeCopy(ctx, res)
	if err := o.observeBackupOrigin(ctx, b, res); err != nil {
		return nil, err
	}
	if err := o.observeBackupInputs(ctx, b, res, storeProblem); err != nil {
		return nil, err
	}
	if res.Observation.LateFindJob, err = o.observeLateFindJob(ctx, b, res); err != nil {
		return nil, err
	}
	if err := o.observeExemption(ctx, b, res); err != nil {
		return nil, err
	}
	if deleteData == backupplan.DeleteDataRequested && eraseStatus.State == state.JobAbsent {
		res.Observation.NeededBy, err = scope.FindDependentRestore(ctx, o.Observer, b)
	}
	return res, err
}

// progressDelay spares the agents the requests for a backup that ends at once.
const progressDelay = 2 * time.Second

// observeCopy asks the agents how much of the database the running Job has read. Errors are ignored, because it is only shown.
func (o Observer) observeCopy(ctx context.Context, res *BackupResult) memberapi.Transfer {
	job := res.Observation.SaveJob
	if res.Cluster == nil || res.SaveJob == nil || res.Observation.Outcome != "" || job.State != state.JobRunning || job.PodProblem != "" ||
		o.Now().Sub(res.SaveJob.CreationTimestamp.Time) < progressDelay {
		return memberapi.Transfer{}
	}
	if secret, _ := o.GetOwnedSecret(ctx, res.Cluster, pki.OperatorTLS); secret != nil {
		reports, _ := scope.AskAgents(ctx, o.Observer, res.Cluster, secret.Data)
		for _, r := range reports {
			if r.Etcd != nil && r.Etcd.Sending != nil {
				return *r.Etcd.Sending
			}
		}
	}
	return memberapi.Transfer{}
}

// observeBackupInputs records in res what the backup's next Job lacks. problem is why res.Store is nil.
func (o Observer) observeBackupInputs(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult, problem *state.Problem) (err error) {
	obs := &res.Observation
	finds := obs.Inherited != nil && obs.Outcome == ""
	erases := obs.DeleteData == backupplan.DeleteDataRequested && !finds
	saves := obs.Outcome == "" && res.SaveJob == nil && !finds && !erases
	if problem == nil && (saves || erases) {
		problem, err = o.CheckWritable(ctx, res.Store, res.Cluster)
	}
	if obs.StoreProblem = problem; problem != nil || err != nil || !finds && !erases && !saves {
		return err
	}
	if finds && obs.Inherited.UsesOthersJob() {
		return nil
	}
	return o.observeJobInputs(ctx, b, res, saves)
}

// SavedManifest returns the manifest that a Job of the backup has reported, or nil.
func (r *BackupResult) SavedManifest() *backupformat.Manifest {
	if result := r.Observation.SaveJob.Result; result != nil {
		return result.Save.Manifest
	}
	if in := r.Observation.Inherited; in != nil && in.FindJob.Result != nil {
		return in.FindJob.Result.Find.Manifest
	}
	return nil
}

// observeJobInputs records in res whether the PVC, the Secrets and the ServiceAccount of the backup's next Job are usable.
func (o Observer) observeJobInputs(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult, saves bool) (err error) {
	obs, store := &res.Observation, res.Store.Spec
	if obs.VolumeProblem, err = o.CheckStoreVolume(ctx, b.Namespace, store); err != nil {
		return err
	}
	if saves && res.SecretProblem != nil {
		obs.SecretProblem = res.SecretProblem
		return nil
	}
	needs := observe.KeyNeeds{Write: saves, Decrypt: saves && (!observe.HasOfflineIdentities(store) || b.Spec.Verification == v1alpha1.VerificationRestore)}
	_, obs.SecretProblem, err = o.CheckJobPrerequisites(ctx, res.Store, new(resource.JobDefaults(res.Cluster, b)), needs)
	return err
}

// observeLateFindJob returns nil unless the backup is still unfinished well after the deadline that failed its Job.
func (o Observer) observeLateFindJob(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult) (*backupplan.Job, error) {
	if obs := res.Observation; obs.Outcome != "" || !obs.SaveJob.TimedOut || !observe.IsPastDeadline(res.SaveJob, o.Now()) {
		return nil, nil
	}
	_, job, err := o.ObserveJob(ctx, b, resource.FindJobName(b.Name))
	return &job, err
}

// findReplacingRestore returns the name of a restore that started after b was created and has replaced the cluster's
// data, or "". Timestamps have a resolution of one second, so the same second counts as after. Scheduled backups are
// exempt, because they back up any data that the cluster has.
func findReplacingRestore(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) string {
	if c == nil || c.Status.Record.Restore == nil || b.Labels[v1alpha1.LabelSchedule] != "" {
		return ""
	}
	r, id := c.Status.Record.Restore, c.Status.ClusterID
	if r.Source != v1alpha1.RestoreSourceBackup || id == "" || id == r.FormerClusterID || r.StartTime == nil || r.StartTime.Before(&b.CreationTimestamp) {
		return ""
	}
	return r.Name
}
