package observe

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeBootstrapSource stores in res the backup that the cluster bootstraps from, and the state of the Job that
// sends it to the members. For a formed cluster, it only notes whether the restore was skipped.
func (o *Observer) observeBootstrapSource(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	res.Observation.RestoreSkipped = isRestoreSkipped(c)
	if resource.MoveSource(c) != nil {
		return o.observeMoveJob(ctx, c, res)
	}
	if !resource.UsesSendJob(c) || c.Status.ClusterID != "" {
		return nil
	}
	if r := res.Observation.Record.Restore; r != nil && !r.Completed {
		if res.Observation.RestoreRequest != nil {
			res.Observation.BackupSource = &res.Observation.RestoreRequest.BackupSource
		}
		return nil
	}
	sightings, err := o.observeBootstrapSightings(ctx, c) // It reads the store's Secret, which observeSendJob must be the last to forget.
	if err != nil {
		return err
	}
	res.BackupSightings = sightings

	spec := c.Spec.Bootstrap
	src, from, err := o.observeBackupSource(ctx, c, backupRequest{c, c, *spec.Restore, spec.Job, "spec.bootstrap.restore", "The cluster begins"})
	res.Observation.BackupSource, res.RestoreFrom = src, from
	return err
}

// isRestoreSkipped reports whether spec.bootstrap.restore names other data than the cluster's own newest, and existing data took
// precedence: the cluster found it on its volumes, or had already started empty.
func isRestoreSkipped(c *v1alpha1.EtcdCluster) bool {
	spec, record := c.Spec.Bootstrap, c.Status.Record.Bootstrap
	if spec == nil || spec.Restore == nil || SelectsOwnNewestBackup(c, *spec.Restore) {
		return false
	}

	hasFirstData := c.Status.ClusterID != "" && c.Status.Record.Restore == nil
	wasAdopted := record == nil
	return hasFirstData && (wasAdopted || record.Restore == nil && !resource.NoBackupPolicy(c).AllowsEmptyStart())
}

// SelectsOwnNewestBackup reports whether the source only prepares the cluster for a disaster.
func SelectsOwnNewestBackup(c *v1alpha1.EtcdCluster, s v1alpha1.BackupSelector) bool {
	return s.BackupName == "" && s.StoredName == "" && s.File == "" && s.At == "" && s.Revision == 0 &&
		cmp.Or(s.ClusterNamespace, c.Namespace) == c.Namespace && cmp.Or(s.ClusterName, c.Name) == c.Name
}

// backupRequest is a request to restore a backup, with the phrases that messages about it use.
type backupRequest struct {
	cluster *v1alpha1.EtcdCluster
	// requester is the EtcdCluster or EtcdRestore whose spec contains source at fieldPath.
	requester   client.Object
	source      v1alpha1.BackupSelector
	job         *v1alpha1.JobTemplate
	fieldPath   string
	startPhrase string
}

// isInProgress reports whether the request is the in-place restore for which the cluster is stopped.
func (req backupRequest) isInProgress() bool {
	r := req.cluster.Status.Record.Restore
	return r != nil && r.CompletionTime == nil && r.UID == string(req.requester.GetUID())
}

// mayFindNoBackup reports whether the request is a bootstrap for which a store without a backup is no failure. from may be nil.
func (req backupRequest) mayFindNoBackup(from *resource.RestoreFrom) bool {
	return from != nil && req.requester == client.Object(req.cluster) && resource.MayFindNoBackup(req.cluster, *from)
}

// hasVerifiedOtherBackup reports whether the restore verified a different backup than b, under the same EtcdBackup name.
func (req backupRequest) hasVerifiedOtherBackup(b *v1alpha1.EtcdBackup) bool {
	verified := backupformat.Name(req.cluster.Status.Record.Restore.Backup)
	return verified != "" && verified != resource.BackupName(b)
}

// observeBackupSource returns the state of the requested backup and of the Job that sends it to the members. The
// second result is the location of the backup, or nil if it cannot be resolved.
func (o *Observer) observeBackupSource(ctx context.Context, c *v1alpha1.EtcdCluster, req backupRequest) (*state.BackupSource, *resource.RestoreFrom, error) {
	src := &state.BackupSource{}
	from, err := o.resolveBackup(ctx, req, src)
	if err != nil {
		return nil, nil, err
	}
	if from != nil {
		needs := KeyNeeds{Decrypt: !from.AllowUnprotected, Verify: !from.AllowUnprotected}
		if HasOfflineIdentities(from.Store) && req.mayFindNoBackup(from) {
			needs.Decrypt, needs.MayDecrypt = false, true
		}
		store := &v1alpha1.EtcdBackupStore{Spec: from.Store}
		store.Namespace, store.Name = c.Namespace, storeref.OfSource(&req.source, c)
		secrets, missing, err := o.CheckJobPrerequisites(ctx, store, new(resource.JobDefaults(c)), needs)
		if err != nil {
			return nil, nil, err
		}
		if missing != nil {
			src.MissingInput = &state.Problem{Reason: missing.Reason, Message: missing.Message + ". The backup is restored once that is fixed.", Advice: missing.Advice}
		}
		src.Location, src.OriginUnchecked, from.SecretsVersion = describeBackupLocation(*from), from.OriginUnchecked, secrets.Version
		from.Inputs = v1alpha1.InputHashes{Store: resource.HashStore(from.Store), Secrets: secrets.Source}
	}
	return src, from, o.observeSendJob(ctx, req, from, src)
}

// observeSendJob stores the state and the result of the Job that sends the backup in src. from may be nil.
func (o *Observer) observeSendJob(ctx context.Context, req backupRequest, from *resource.RestoreFrom, src *state.BackupSource) error {
	c := req.cluster
	src.Job = resource.SendJobName(req.requester)
	liveJob, job, err := o.ObserveJob(ctx, req.requester, src.Job)
	if err != nil {
		return err
	}
	src.State, src.PodProblem, src.Failure, src.Advice = job.State, job.PodProblem, job.Failure.Text, job.Advice
	r := &cmp.Or(job.Result, &backupformat.Result{}).Fetch
	endedWithoutBackup := job.State == state.JobFailed || r.StoreEmpty
	src.JobOutdated = job.LacksFormerImage || liveJob != nil && resource.IsSendJobOutdated(c, from, liveJob, endedWithoutBackup)
	src.Retryable = backupformat.Reason(job.Failure.Reason).IsOutage() && resource.DrillScheduleName(c) == "" // A drill reports the failure instead.
	// A corrected Secret replaces the Job, and the cache would hide it for minutes.
	if endedWithoutBackup && from != nil {
		encryption, signing := ptr.Deref(from.Store.Encryption, v1alpha1.BackupEncryption{}), ptr.Deref(from.Store.Signing, v1alpha1.BackupSigning{})
		for _, name := range []string{from.Store.SecretName, encryption.SecretName, signing.SecretName} {
			o.Secrets.Forget(client.ObjectKey{Namespace: c.Namespace, Name: name})
		}
	}

	if r.Plain != nil {
		if src.SHA256 = r.Plain.SHA256; r.Manifest != nil {
			observeSentBackup(r, from, src)
		}
	}

	if src.MayFindNoBackup = req.mayFindNoBackup(from); src.MayFindNoBackup && r.StoreEmpty && !src.JobOutdated {
		src.EmptyStore, err = o.observeEmptyStore(ctx, c, from, r.LookAlikes)
	}
	return err
}

// observeSentBackup stores a successful result with a manifest in src and in from, which may be nil.
func observeSentBackup(r *backupformat.FetchResult, from *resource.RestoreFrom, src *state.BackupSource) {
	src.Version, src.Revision = backupVersionAndRevision(from, r)
	if r.Manifest.Timeline.Validate() == nil {
		src.Timeline = &r.Manifest.Timeline
	}
	if from == nil {
		return
	}
	from.VerifiedSegments = int64(r.VerifiedSegments)
	if !from.IsNamed() {
		from.Reached = newRestorePoint(r)
		src.Location = describeSelectedBackup(*from, r.Manifest.Name)
	}
}

// backupVersionAndRevision returns the etcd version and the revision of a backup. The EtcdBackup takes precedence over
// the manifest, which can be changed with write access to the store.
func backupVersionAndRevision(from *resource.RestoreFrom, r *backupformat.FetchResult) (string, int64) {
	m := r.Manifest
	if r.Point != nil { // The manifest describes only the base.
		return m.EtcdVersion, r.Point.Revision
	}
	if from != nil && from.Version != "" && from.SHA256 == m.Plain.SHA256 {
		return from.Version, from.BackupRevision
	}
	return m.EtcdVersion, m.Revision
}

// resolveBackup returns the location of the requested backup, or nil if the request cannot be resolved. If the backup
// cannot be restored now, it stores the problem in src.Missing.
func (o *Observer) resolveBackup(ctx context.Context, req backupRequest, src *state.BackupSource) (*resource.RestoreFrom, error) {
	if req.source.BackupName == "" {
		return o.resolveInStore(ctx, req, src)
	}
	b := &v1alpha1.EtcdBackup{}
	found, err := GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackup, req.cluster.Namespace, req.source.BackupName, b)
	complete := meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionComplete)
	listBackups := []advice.Advice{advice.ListEtcdBackups}
	switch {
	case err != nil:
		return nil, err
	case req.isInProgress() && (!complete || req.hasVerifiedOtherBackup(b)): // The backup was complete when the restore started.
		src.MissingInput = &state.Problem{Reason: reason.BackupMissing, Advice: []advice.Advice{advice.RestoreByStoredName}, Message: fmt.Sprintf(
			"EtcdBackup %q was deleted after the restore had begun, so the restore cannot continue. "+
				"A new EtcdBackup of that name does not help, because only the backup that was verified is restored", req.source.BackupName)}
		return nil, nil
	case !found:
		src.MissingInput = o.describeMissingBackup(ctx, req)
		return nil, nil
	case b.DeletionTimestamp != nil, b.Annotations[v1alpha1.AnnotationDeleteData] == backupplan.DeleteDataRequested && !IsDeletionDeferred(b):
		src.MissingInput = &state.Problem{Reason: reason.BackupMissing, Advice: listBackups, Message: fmt.Sprintf("EtcdBackup %q is being deleted", b.Name)}
	case !complete:
		src.MissingInput = &state.Problem{
			Reason: reason.BackupMissing, Transient: !meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionFailed),
			Message: fmt.Sprintf("EtcdBackup %q is not complete. %s once it is. A failed backup cannot be restored", b.Name, req.startPhrase), Advice: listBackups,
		}
		return nil, nil
	}
	store, problem, err := o.GetStoreOfBackup(ctx, b, nil)
	if store == nil {
		src.MissingInput = req.waitForStore(problem)
		return nil, err
	}
	return new(resource.RestoreFromBackup(b, store.Spec, req.source, req.job)), nil
}

// describeMissingBackup is for a request whose EtcdBackup does not exist.
func (o *Observer) describeMissingBackup(ctx context.Context, req backupRequest) *state.Problem {
	typed := req.source.BackupName
	intended := o.FindIntendedName(ctx, &v1alpha1.EtcdBackupList{}, req.cluster.Namespace, typed)
	next := advice.ListEtcdBackups
	if r, isRestore := req.requester.(*v1alpha1.EtcdRestore); isRestore && intended != "" {
		next = advice.CorrectRestore.With("restore", r.Name, "rightCluster", "", "backup", intended, "store", "").Proven()
	}
	return &state.Problem{Reason: reason.BackupMissing, Advice: listAdvice(next), Message: fmt.Sprintf("%s (%s.backupName). %s when EtcdBackup %q exists",
		message.Absence(v1alpha1.KindEtcdBackup, typed, intended), req.fieldPath, req.startPhrase, typed)}
}

// resolveInStore is resolveBackup for a request that names no EtcdBackup. It ignores the status of the store, because a pending or
// failed check must not delay a restore.
func (o *Observer) resolveInStore(ctx context.Context, req backupRequest, src *state.BackupSource) (*resource.RestoreFrom, error) {
	if pvc := req.source.ClaimName; pvc != "" {
		return new(resource.RestoreFromStore(req.cluster, v1alpha1.EtcdBackupStoreSpec{URL: "volume://" + pvc}, req.source, req.job)), nil
	}
	store, problem, err := o.GetStore(ctx, req.cluster.Namespace, storeref.OfSource(&req.source, req.cluster),
		AdviseOnStoreName(req.requester, req.source.StoreName, req.cluster))
	if store == nil {
		src.MissingInput = req.waitForStore(problem)
		return nil, err
	}
	return new(resource.RestoreFromStore(req.cluster, store.Spec, req.source, req.job)), nil
}

// waitForStore completes the message of a problem from GetStore, which may be nil.
func (req backupRequest) waitForStore(problem *state.Problem) *state.Problem {
	if problem == nil {
		return nil
	}
	return &state.Problem{Reason: problem.Reason, Advice: problem.Advice, Message: fmt.Sprintf("%s. %s once that is fixed", problem.Message, req.startPhrase)}
}

// describeBackupLocation formats the location of a backup for messages.
func describeBackupLocation(from resource.RestoreFrom) string {
	url := strings.TrimSuffix(from.Store.URL, "/")
	switch {
	case from.Name != "":
		return url + "/" + string(from.Name)
	case from.File != "":
		return url + "/" + from.File
	}
	text := fmt.Sprintf("of %s/%s in %s (the newest", from.Namespace, from.Cluster, url)
	if !from.At.IsZero() {
		text += " until " + backupformat.FormatMoment(from.At)
	}
	if from.Revision != 0 {
		text += fmt.Sprintf(" until revision %d", from.Revision)
	}
	return text + ")"
}
