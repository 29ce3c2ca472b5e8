package resource

import (
	"cmp"
	"path"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/handoff"
	"github.com/quorate/quorate/internal/backup/storeref"
)

const (
	componentBackup = "backup"
	// defaultBackupTimeout applies if spec.timeout is unset.
	defaultBackupTimeout = 6 * time.Hour
	// jobBackoffLimit is low because each pod already retries transient store errors. Persistent errors need a user's
	// attention.
	jobBackoffLimit = 3
	// finishedJobTTL is how long a finished Job is kept, so that users can read its log.
	finishedJobTTL = 24 * time.Hour
)

// ContainerVerify is the name of the container that verifies a backup by restoring it. The other containers of Jobs have the name
// of their backupformat.Request's operation.
const ContainerVerify = "prove"

// SaveJobName returns the name of the Job that saves a backup.
func SaveJobName(backup string) string { return backup + "-save" }

// EraseJobName returns the name of the Job that deletes a backup's data.
func EraseJobName(backup string) string { return backup + "-delete" }

// BackupName returns the path of a backup relative to its store's URL. status.location takes precedence over the name
// derived from the UID, because an EtcdBackup that is recreated with its status has a new UID.
func BackupName(b *v1alpha1.EtcdBackup) backupformat.Name {
	if name, ok := strings.CutPrefix(b.Status.Location, storeURL(b)); ok {
		return backupformat.Name(name)
	}
	if ref, ok := InheritedBackup(b); ok {
		return ref.Name
	}
	return ownedName(b)
}

func storeURL(b *v1alpha1.EtcdBackup) string { return b.Status.StoreURL + "/" }

// backupLabels returns the labels for the Jobs and pods of a backup or a schedule. It omits the cluster label, because
// these objects do not belong to the cluster and outlive it.
func backupLabels(label, name string) map[string]string {
	return map[string]string{
		labelName: appNameEtcd, labelComponent: componentBackup, ManagedByLabel: ManagedByValue, labelPartOf: appNameQuorate,
		label: name,
	}
}

// SaveJob builds the Job that saves a backup. With verification Hash, one container does all the work. With
// verification Restore a second one, which has no credentials, verifies the snapshot with the member image before the
// first one writes the manifest. Neither is an init container, because those run before a mesh's sidecar carries traffic.
func SaveJob(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster, in JobInputs) *batchv1.Job {
	r := backupformat.Request{Timeout: BackupJobTimeout(b), Selection: backupformat.Selection{Name: BackupName(b)}, Save: &backupformat.Save{
		Compression: toCompression(b.Spec.Compression), WithoutQuorum: b.Spec.WithoutQuorum, AwaitApproval: b.Spec.Verification == v1alpha1.VerificationRestore,
	}}
	if limit := b.Spec.MaxBytesPerSecond; limit != nil {
		r.Save.MaxBytesPerSecond = limit.Value()
	}
	setSource(&r, b, c)
	job := in.newJob(backupOwner(b), SaveJobName(b.Name), b.Spec.Job, r, jobKeyEnv(b, in.Store)...)
	pod := &job.Spec.Template
	if b.Spec.External == nil {
		pod.Labels[v1alpha1.LabelConnectsTo] = c.Name
	}
	if r.Save.AwaitApproval {
		verify, dir := *pod.Spec.Containers[0].DeepCopy(), backuppod.ScratchMount.MountPath
		verify.Name, verify.Image, verify.VolumeMounts = ContainerVerify, in.MemberImage, []corev1.VolumeMount{backuppod.ScratchMount}
		verify.Env = nil // Variables may hold credentials.
		verify.Args = []string{
			"prove", "--snapshot=" + path.Join(dir, handoff.SnapshotFile), "--draft=" + path.Join(dir, handoff.DraftFile), "--dir=" + dir,
			"--result=" + corev1.TerminationMessagePathDefault,
		}
		pod.Spec.Containers = append(pod.Spec.Containers, verify)
	}
	return tolerateSidecars(job)
}

func toCompression(c v1alpha1.BackupCompression) backupformat.Compression {
	return backupformat.Compression(strings.ToLower(string(c)))
}

// jobKeyEnv lets a Job without a signing key recognize the manifest of the backup's save Job; see backupformat.JobKey.
func jobKeyEnv(b *v1alpha1.EtcdBackup, store v1alpha1.EtcdBackupStoreSpec) []corev1.EnvVar {
	switch {
	case store.Signing != nil:
		return nil
	case b.Status.Record.JobUID != "":
		return []corev1.EnvVar{{Name: "JOB_UID", Value: b.Status.Record.JobUID}}
	}
	return []corev1.EnvVar{fieldEnv("JOB_UID", "metadata.labels['"+batchv1.ControllerUidLabel+"']")}
}

// EraseJob builds the Job that deletes the data of an EtcdBackup. The caller must check that inherited data was adopted.
func EraseJob(b *v1alpha1.EtcdBackup, in JobInputs) *batchv1.Job {
	owner := string(b.UID)
	if ref, ok := InheritedBackup(b); ok {
		owner = ref.Name.OwnerUID()
	}
	return in.newJob(backupOwner(b), EraseJobName(b.Name), b.Spec.Job, backupformat.Request{
		Timeout: BackupJobTimeout(b), Selection: backupformat.Selection{Name: BackupName(b)}, Delete: &backupformat.Delete{OwnerUID: owner},
	})
}

// BackupJobTimeout returns the time limit for each Job of a backup.
func BackupJobTimeout(b *v1alpha1.EtcdBackup) time.Duration {
	if b.Spec.Timeout != nil {
		return b.Spec.Timeout.Duration
	}
	return defaultBackupTimeout
}

func backupOwner(b *v1alpha1.EtcdBackup) jobOwner {
	return jobOwner{b, v1alpha1.KindEtcdBackup, backupLabels(v1alpha1.LabelBackup, b.Name)}
}

func scheduleOwner(s *v1alpha1.EtcdBackupSchedule) jobOwner {
	return jobOwner{s, v1alpha1.KindEtcdBackupSchedule, backupLabels(v1alpha1.LabelSchedule, s.Name)}
}

// BackupLocation returns the URL of a backup as shown to users. It prefers the recorded store, and the name in the manifest.
// store and m may be nil.
func BackupLocation(b *v1alpha1.EtcdBackup, store *v1alpha1.EtcdBackupStore, m *backupformat.Manifest) string {
	name := BackupName(b)
	if m != nil && m.Name != "" {
		name = m.Name
	}
	return strings.TrimPrefix(cmp.Or(b.Status.StoreURL, storeref.URL(store))+"/"+string(name), "/")
}
