package resource

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// findInterval is both the deadline of a Job that looks for a backup, and the time until a failed one is repeated.
const findInterval = 5 * time.Minute

func ownedName(b *v1alpha1.EtcdBackup) backupformat.Name {
	return backupformat.NewName(b.Namespace, b.Spec.SourceName(), b.Name, string(b.UID))
}

// InheritedBackup reports whether b stands for a backup that another object has made, as after a restore of the
// namespace. The reference comes from an annotation, so it may be invalid. It does not count once b has run itself.
func InheritedBackup(b *v1alpha1.EtcdBackup) (backupformat.Reference, bool) {
	text := b.Annotations[v1alpha1.AnnotationStoredAs]
	ref := backupformat.ParseReference(text)
	hasOwnData := b.Status.Record.JobUID != "" && (b.Status.Location == "" || b.Status.Location == storeURL(b)+string(ownedName(b)))
	return ref, text != "" && ref.Name != ownedName(b) && !hasOwnData
}

// IsAdoptable reports whether a backup is stored under the EtcdBackup's own namespace and cluster.
func IsAdoptable(b *v1alpha1.EtcdBackup) bool {
	return BackupName(b).Dir() == ownedName(b).Dir()
}

// StoredAs returns the desired value of the annotation that preserves the meaning of b if its status and UID are lost.
func StoredAs(b *v1alpha1.EtcdBackup) string {
	if b.Status.StartTime == nil {
		return b.Annotations[v1alpha1.AnnotationStoredAs]
	}
	return backupformat.Reference{Name: BackupName(b), SHA256: b.Status.SHA256}.String()
}

// FindJobName returns the name of the Job that looks for a backup in the store.
func FindJobName(backup string) string { return backup + "-find" }

// FindJob builds the Job that reads the manifest of a backup. An inherited one must have the recorded checksum. The
// EtcdBackup's own has none yet, so it must have the signature of the save Job.
func FindJob(b *v1alpha1.EtcdBackup, in JobInputs) *batchv1.Job {
	var env []corev1.EnvVar
	ref, inherited := InheritedBackup(b)
	if !inherited {
		ref, env = backupformat.Reference{Name: BackupName(b)}, jobKeyEnv(b, in.Store)
	}
	job := in.newJob(backupOwner(b), FindJobName(b.Name), b.Spec.Job, backupformat.Request{
		Timeout: findInterval, Selection: backupformat.Selection{Name: ref.Name, SHA256: ref.SHA256}, Find: &backupformat.Find{Own: !inherited},
	}, env...)
	job.Spec.TTLSecondsAfterFinished = new(int32(findInterval.Seconds()))
	return job
}

// ConfirmJobPrefix begins the name of each Job that confirms inherited backups.
const ConfirmJobPrefix = "confirm-backups-"

// ContainerConfirm is the name of the container of such a Job.
const ContainerConfirm = "confirm"

// ConfirmJobName returns the name of the Job that confirms b, together with the other backups that have its source, store and settings.
func ConfirmJobName(b *v1alpha1.EtcdBackup) string {
	return ConfirmJobPrefix + hashJSON([]any{b.Spec.SourceName(), b.Spec.StoreName, b.Spec.Job})[:12]
}

// ConfirmJob builds the Job that checks the claims of inherited backups. b is one of them, and owns the Job.
func ConfirmJob(b *v1alpha1.EtcdBackup, claims []backupformat.Claim, in JobInputs) *batchv1.Job {
	job := in.newJob(backupOwner(b), ConfirmJobName(b), b.Spec.Job, backupformat.Request{Timeout: findInterval, Confirm: &backupformat.Confirm{Claims: claims}})
	job.Spec.TTLSecondsAfterFinished = new(int32(findInterval.Seconds()))
	return job
}
