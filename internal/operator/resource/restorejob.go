package resource

import (
	"encoding/json"
	"strconv"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
)

const (
	// ContainerSend is the name of the container that sends a snapshot to the members.
	ContainerSend = "send"
	// ContainerRead is the name of the container that verifies the backup of an EtcdRestore.
	ContainerRead = "read"

	componentRestore = "restore"
	// RestoreDeadline is the time limit of a Job that reads a backup.
	RestoreDeadline = 24 * time.Hour

	// VerificationMaxAge is how long a verified backup is assumed to still exist, since retention or a user may delete it.
	// A restore that has waited longer verifies the backup again, but only once, because clocks may differ.
	VerificationMaxAge = 10 * time.Minute

	// annotationGeneration is the generation of the EtcdCluster for which the send Job of a bootstrap was created.
	annotationGeneration = v1alpha1.GroupName + "/cluster-generation"
	// annotationSecrets is RestoreFrom.SecretsVersion at that time.
	annotationSecrets = v1alpha1.GroupName + "/secrets-version"
)

// SendJobName returns the name of the Job that sends a snapshot to the members. owner is an EtcdCluster that
// bootstraps from a backup, or an EtcdRestore.
func SendJobName(owner Object) string {
	if _, inPlace := owner.(*v1alpha1.EtcdRestore); inPlace {
		return owner.GetName() + "-send"
	}
	return owner.GetName() + "-restore"
}

// VerificationJobName returns the name of the Job that verifies a backup before a restore replaces any data.
func VerificationJobName(restore string) string { return restore + "-proof" }

// SecondVerificationJobName returns the name of the Job that verifies the backup again, if the restore had to wait
// after the first verification.
func SecondVerificationJobName(restore string) string { return restore + "-proof2" }

// PreviewJobName returns the name of the Job that selects the source of a dry run. A real restore never uses its result, which
// may be long outdated when spec.dryRun is turned off.
func PreviewJobName(restore string) string { return restore + "-dry" }

// AwaitsBootstrapBackup reports whether spec.bootstrap.restore is in effect, which ends when the cluster has formed.
func AwaitsBootstrapBackup(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Bootstrap != nil && c.Spec.Bootstrap.Restore != nil && c.Status.ClusterID == ""
}

// MoveSource returns spec.bootstrap.from, or nil. That field has no effect once an EtcdRestore has begun.
func MoveSource(c *v1alpha1.EtcdCluster) *v1alpha1.BootstrapSource {
	if c.Spec.Bootstrap == nil || c.Status.Record.Restore != nil {
		return nil
	}
	return c.Spec.Bootstrap.From
}

// UsesSendJob reports whether the members wait for a snapshot: for a bootstrap or an in-place restore from a backup, or for a move.
func UsesSendJob(c *v1alpha1.EtcdCluster) bool {
	r := c.Status.Record.Restore
	inPlace := r != nil && r.Source == v1alpha1.RestoreSourceBackup && r.CompletionTime == nil
	return inPlace || AwaitsBootstrapBackup(c) || MoveSource(c) != nil && c.Status.ClusterID == ""
}

// RestoreFrom is a resolved BackupSelector. It locates the backup and holds the values that it is verified against.
type RestoreFrom struct {
	backupformat.Selection
	Store v1alpha1.EtcdBackupStoreSpec
	Job   v1alpha1.JobTemplate
	// SecretsVersion changes whenever a Secret of the store does.
	SecretsVersion string
	// Inputs identifies the store and the keys for which the result of a verification or a dry run holds.
	Inputs v1alpha1.InputHashes
	// Version and BackupRevision come from the EtcdBackup's status. They are zero without an EtcdBackup.
	Version        string
	BackupRevision int64
	// Reached is the state that a Job has selected. It is nil until then, and for a backup that is named.
	Reached *v1alpha1.RestorePoint
	// KeptBy names the running pod that has the verified result of the merge, and waits for a SendOrder. It is empty if there is none.
	KeptBy string
	// NoRoomForSender is true if a ResourceQuota lacks room for the verification pod's second container, which would send the file.
	NoRoomForSender bool
	// VerifiedSegments comes from the send Job of a drill.
	VerifiedSegments int64
	// OriginUnchecked is true if any writer of the store could have forged the backup: no EtcdBackup has recorded its
	// checksum, and no signature is required.
	OriginUnchecked bool
}

// RestoreFromBackup resolves a BackupSelector that names the EtcdBackup b. job, unless it is nil, replaces the settings of b.
func RestoreFromBackup(b *v1alpha1.EtcdBackup, store v1alpha1.EtcdBackupStoreSpec, s v1alpha1.BackupSelector, job *v1alpha1.JobTemplate) RestoreFrom {
	return RestoreFrom{
		Selection: backupformat.Selection{Name: BackupName(b), SHA256: b.Status.SHA256, AllowUnprotected: s.AllowUnprotected},
		Store:     store, Job: ptr.Deref(job, b.Spec.Job), Version: b.Status.EtcdVersion, BackupRevision: b.Status.Revision,
	}
}

// RestoreFromStore resolves a BackupSelector that names no EtcdBackup, with defaults from the cluster. job may be nil.
func RestoreFromStore(c *v1alpha1.EtcdCluster, store v1alpha1.EtcdBackupStoreSpec, s v1alpha1.BackupSelector, job *v1alpha1.JobTemplate) RestoreFrom {
	return RestoreFrom{
		Selection: backuppod.Select(c, s), Store: store, Job: ptr.Deref(job, v1alpha1.JobTemplate{}),
		OriginUnchecked: s.AllowUnprotected || !store.RequiresSignature(),
	}
}

// restoreSelector selects the pods that may send snapshots to members.
func restoreSelector(cluster string) map[string]string {
	return map[string]string{labelComponent: componentRestore, v1alpha1.LabelCluster: cluster}
}

// VerificationJob builds the Job that reads and verifies the backup of an EtcdRestore. It has no TTL, because the
// operator would recreate an expired Job, and the new Job might select a newer backup.
//
// The pod keeps the result of a merge, or a small backup, to send it to the new members. That of the first Job does so only for VerificationMaxAge,
// because its replacement would select again. The second Job repeats a recorded selection.
func VerificationJob(r *v1alpha1.EtcdRestore, from RestoreFrom, in JobInputs) *batchv1.Job {
	read := backupformat.Read{}
	if from.Point != nil {
		read.KeepFor = RestoreDeadline / 2
	} else if from.File == "" && !from.NoRoomForSender {
		read.KeepFor = VerificationMaxAge
	}
	return in.newReadJob(r, VerificationJobName(r.Name), from, read)
}

// PreviewJob builds the Job that selects the source of a dry run. It merges nothing.
func PreviewJob(r *v1alpha1.EtcdRestore, from RestoreFrom, in JobInputs) *batchv1.Job {
	return in.newReadJob(r, PreviewJobName(r.Name), from, backupformat.Read{SelectOnly: true})
}

func (in JobInputs) newReadJob(r *v1alpha1.EtcdRestore, name string, from RestoreFrom, read backupformat.Read) *batchv1.Job {
	in.Store = from.Store
	cluster, labels := r.Spec.ClusterName, map[string]string{labelComponent: "proof"}
	request := backupformat.Request{Timeout: RestoreDeadline, Selection: from.Selection, Read: &read}
	if read.KeepFor != 0 {
		request.Cluster, labels = backupformat.Cluster{Namespace: r.Namespace, Name: cluster}, restoreSelector(cluster)
	}
	job := in.newJob(jobOwner{r, v1alpha1.KindEtcdRestore, mergeMaps(ownedLabels(cluster), labels)}, name, from.Job, request)
	SetInputs(&job.ObjectMeta, from.Inputs)
	if job.Spec.TTLSecondsAfterFinished = nil; read.KeepFor != 0 {
		return connectToMembers(job, cluster)
	}
	return job
}

// SendOrder returns the value of backupformat.AnnotationSendOrder for the pod from.KeptBy. It stands for SendJob.
func SendOrder(c *v1alpha1.EtcdCluster, from RestoreFrom, volumeIDs map[etcd.MemberName]string) string {
	text, _ := json.Marshal(backupformat.SendOrder{Volumes: newSendRequest(c, volumeIDs).Send.Volumes, SHA256: from.SHA256}) // Strings never fail.
	return string(text)
}

// SendJob builds the Job that sends a snapshot to the members' volumes. volumeIDs holds the volume ID that each agent
// reports. The Job's client certificate authorizes it only to send snapshots.
func SendJob(c *v1alpha1.EtcdCluster, owner Object, from RestoreFrom, volumeIDs map[etcd.MemberName]string, in JobInputs) *batchv1.Job {
	r := newSendRequest(c, volumeIDs)
	r.Timeout, r.Selection, in.Store = RestoreDeadline, from.Selection, from.Store
	if _, isBootstrap := owner.(*v1alpha1.EtcdCluster); !isBootstrap {
		return in.newSendJob(c, owner, v1alpha1.KindEtcdRestore, from.Job, r)
	}
	if !from.IsNamed() {
		r.Selection, r.Send.AllowEmpty = backuppod.SelectForBootstrap(c), MayFindNoBackup(c, from)
		r.Send.FindLookAlikes = r.Send.AllowEmpty && NoBackupPolicy(c) != v1alpha1.NoBackupStartEmptyWithoutAsking
	} else if storeref.OfRecovery(c) != "" { // The store may have later timelines of the cluster.
		r.Selection = backuppod.SelectForBootstrap(c)
	}
	r.Selection.VerifyArchive = DrillScheduleName(c) != ""
	job := in.newSendJob(c, c, v1alpha1.KindEtcdCluster, from.Job, r)
	job.Annotations[annotationStoreHash], job.Annotations[annotationSecrets] = hashJSON(from.Store), from.SecretsVersion
	if c.HasConsentToStartEmpty() {
		job.Annotations[v1alpha1.AnnotationStartEmpty] = string(c.UID)
	}
	return job
}

// MoveJob is SendJob for spec.bootstrap.from. The Job has no deadline, because it waits for the user between its two copies.
func MoveJob(c *v1alpha1.EtcdCluster, volumeIDs map[etcd.MemberName]string, in JobInputs) *batchv1.Job {
	r, from := newSendRequest(c, volumeIDs), MoveSource(c)
	r.Source.SecretName, r.Send.Fence = from.SecretName, etcd.FenceOf(string(c.UID))
	return in.newSendJob(c, c, v1alpha1.KindEtcdCluster, ptr.Deref(c.Spec.Bootstrap.Job, v1alpha1.JobTemplate{}), r)
}

func newSendRequest(c *v1alpha1.EtcdCluster, volumeIDs map[etcd.MemberName]string) backupformat.Request {
	r := backupformat.Request{Cluster: backupformat.Cluster{Namespace: c.Namespace, Name: c.Name}, Send: &backupformat.Send{Volumes: map[string]string{}}}
	for name, volume := range volumeIDs {
		r.Send.Volumes[names.PodHost(c.Namespace, c.Name, etcd.PodName(name))] = volume
	}
	return r
}

func (in JobInputs) newSendJob(c *v1alpha1.EtcdCluster, owner Object, kind string, own v1alpha1.JobTemplate, r backupformat.Request) *batchv1.Job {
	job := in.newJob(jobOwner{owner, kind, mergeMaps(ownedLabels(c.Name), restoreSelector(c.Name))}, SendJobName(owner), own, r)
	if kind == v1alpha1.KindEtcdCluster {
		job.Annotations[annotationGeneration] = strconv.FormatInt(c.Generation, 10)
	}
	return connectToMembers(job, c.Name)
}

// MayFindNoBackup reports whether a store without a backup is an answer to the cluster's bootstrap, on which the planner decides.
// For a drill, and for a backup that is named, it is a failure of the Job.
func MayFindNoBackup(c *v1alpha1.EtcdCluster, from RestoreFrom) bool {
	return !from.IsNamed() && DrillScheduleName(c) == ""
}

// NoBackupPolicy returns what the cluster does if its store has no backup of it. spec.bootstrap must be set.
func NoBackupPolicy(c *v1alpha1.EtcdCluster) v1alpha1.NoBackupPolicy {
	if c.HasConsentToStartEmpty() {
		return v1alpha1.NoBackupStartEmptyWithoutAsking
	}
	return c.Spec.Bootstrap.IfNoBackup
}

// IsSendJobOutdated reports whether the spec or the store has changed since the send Job of a bootstrap was created. Any change
// counts, because the Job's outcome also depends on fields outside spec.bootstrap, such as the size of the volumes.
// from is nil if the backup cannot be resolved.
//
// If the Job has ended without a backup, a changed Secret counts too. So does a consent to start empty, because it may come
// long after the store's answer.
func IsSendJobOutdated(c *v1alpha1.EtcdCluster, from *RestoreFrom, job *batchv1.Job, endedWithoutBackup bool) bool {
	generation, err := strconv.ParseInt(job.Annotations[annotationGeneration], 10, 64)
	if err != nil || generation < c.Generation {
		return err == nil
	}
	if from == nil {
		return false
	}

	hasOtherStore := job.Annotations[annotationStoreHash] != hashJSON(from.Store)
	hasOtherSecrets := job.Annotations[annotationSecrets] != from.SecretsVersion
	predatesConsent := c.HasConsentToStartEmpty() && job.Annotations[v1alpha1.AnnotationStartEmpty] != string(c.UID)
	return hasOtherStore || endedWithoutBackup && (hasOtherSecrets || predatesConsent)
}
