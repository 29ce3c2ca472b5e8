package resource

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
)

const (
	componentBackup = "backup"
	// defaultBackupTimeout applies if spec.timeout is unset.
	defaultBackupTimeout = 6 * time.Hour
	// defaultBackupBytesPerSecond is the read rate limit if spec.maxBytesPerSecond is unset.
	defaultBackupBytesPerSecond = 32 << 20
	// jobBackoffLimit is low because each pod already retries transient store errors. Persistent errors need a user's
	// attention.
	jobBackoffLimit = 3
	// finishedJobTTL is how long a finished Job is kept, so that users can read its log.
	finishedJobTTL = 24 * time.Hour

	volumeWork = "work"
	volumeEtcd = "etcd-tls"

	mountWork = "/work"
	mountEtcd = "/etc/quorate/etcd"

	workSnapshotPath = mountWork + "/snapshot.db"
	workManifestPath = mountWork + "/manifest.json"
)

// Names of the containers of backup pods.
const (
	ContainerSave   = "save"
	ContainerVerify = "prove"
	ContainerDelete = "delete"
)

// SaveJobName returns the name of the Job that saves a backup.
func SaveJobName(backup string) string { return backup + "-save" }

// EraseJobName returns the name of the Job that deletes a backup's data.
func EraseJobName(backup string) string { return backup + "-delete" }

// BackupName returns the path of a backup relative to its store's URL. status.location takes precedence over the name
// derived from the UID, because an EtcdBackup that is recreated with its status has a new UID.
func BackupName(b *v1alpha1.EtcdBackup) string {
	if name, ok := strings.CutPrefix(b.Status.Location, storeURL(b)); ok {
		return name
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
	source := SourceOf(b, c)
	build := func(pod corev1.PodSpec) *batchv1.Job {
		job := newBackupJob(b, SaveJobName(b.Name), pod, in)
		job.Spec.Template.Labels = mergeMaps(job.Spec.Template.Labels, source.podLabels)
		return job
	}
	save := in.newBackupContainer(b, ContainerSave, in.BackupImage, append(saveArgs(b, source), in.backupArgs(b)...)...)
	etcdTLS := source.mountCredentials(&save)
	pod := backuppod.NewSpec(in.Store)
	pod.Volumes = slices.Concat(pod.Volumes, etcdTLS, mountOwnKeys(b, in.Store, &save))
	if b.Spec.Verification != v1alpha1.VerificationRestore {
		pod.Containers = []corev1.Container{save}
		return build(pod)
	}
	workMount := corev1.VolumeMount{Name: volumeWork, MountPath: mountWork}
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volumeWork, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
	save.Args = append(save.Args, "--keep="+workSnapshotPath, "--keep-manifest="+workManifestPath)
	save.VolumeMounts = append(save.VolumeMounts, workMount)
	verify := in.newBackupContainer(b, ContainerVerify, in.MemberImage,
		"prove", "--snapshot="+workSnapshotPath, "--draft="+workManifestPath, "--dir="+mountWork, "--result="+corev1.TerminationMessagePathDefault)
	verify.VolumeMounts = []corev1.VolumeMount{workMount}
	pod.Containers = []corev1.Container{save, verify}
	job := build(pod)
	job.Spec.Template.Spec.Containers[1].Env = nil // Variables may hold credentials.
	return job
}

// mountOwnKeys mounts the store's keys in a container that writes the manifest or must authenticate an existing one, and
// returns the volumes for the pod. Without a signing key, the Job's UID is used to recognize an existing manifest.
func mountOwnKeys(b *v1alpha1.EtcdBackup, store v1alpha1.EtcdBackupStoreSpec, c *corev1.Container) []corev1.Volume {
	if store.Signing == nil {
		uid := corev1.EnvVar{Name: "JOB_UID", Value: b.Status.Record.JobUID}
		if uid.Value == "" {
			uid = fieldEnv("JOB_UID", "metadata.labels['"+batchv1.ControllerUidLabel+"']")
		}
		c.Env = append(c.Env, uid)
	}
	return backuppod.MountKeys(store, c)
}

// EraseJob builds the Job that deletes the data of an EtcdBackup. The caller must check that inherited data was adopted.
func EraseJob(b *v1alpha1.EtcdBackup, in JobInputs) *batchv1.Job {
	pod := backuppod.NewSpec(in.Store)
	owner := string(b.UID)
	if ref, ok := InheritedBackup(b); ok {
		owner = backupformat.OwnerUID(ref.Name)
	}
	args := []string{"delete", "--uid=" + owner}
	pod.Containers = []corev1.Container{in.newBackupContainer(b, ContainerDelete, in.BackupImage, append(args, in.backupArgs(b)...)...)}
	return newBackupJob(b, EraseJobName(b.Name), pod, in)
}

// backupJobTimeout returns the time limit for each Job of a backup.
func backupJobTimeout(b *v1alpha1.EtcdBackup) time.Duration {
	if b.Spec.Timeout != nil {
		return b.Spec.Timeout.Duration
	}
	return defaultBackupTimeout
}

func newBackupJob(b *v1alpha1.EtcdBackup, name string, pod corev1.PodSpec, in JobInputs) *batchv1.Job {
	job := newStoreJob(b, v1alpha1.KindEtcdBackup, name, backupLabels(v1alpha1.LabelBackup, b.Name), backupJobTimeout(b), pod)
	return in.shapeJob(job, in.Store, b.Spec.Job)
}

func (in JobInputs) newBackupContainer(b *v1alpha1.EtcdBackup, name, image string, args ...string) corev1.Container {
	return backuppod.NewContainer(in.Store, b.Spec.Job, name, image, args...)
}

func saveArgs(b *v1alpha1.EtcdBackup, source BackupSource) []string {
	args := append([]string{"save", "--namespace=" + b.Namespace, "--cluster=" + b.Spec.SourceName()}, source.args...)
	args = append(args, "--compression="+strings.ToLower(string(cmp.Or(b.Spec.Compression, v1alpha1.CompressionZstd))))
	args = append(args, fmt.Sprintf("--max-bytes-per-second=%d", bytesPerSecond(b)))
	if b.Spec.WithoutQuorum {
		args = append(args, "--survivor=true")
	}
	return args
}

func bytesPerSecond(b *v1alpha1.EtcdBackup) int64 {
	if limit := b.Spec.MaxBytesPerSecond; limit != nil {
		return limit.Value()
	}
	return defaultBackupBytesPerSecond
}

// backupArgs returns the flags that locate a backup, and its timeout.
func (in JobInputs) backupArgs(b *v1alpha1.EtcdBackup) []string {
	return append([]string{"--name=" + BackupName(b), "--timeout=" + backupJobTimeout(b).String()}, backuppod.AccessArgs(in.Store)...)
}

// BackupLocation returns the URL of a backup as shown to users. It prefers the recorded store, and the name in the manifest.
// store and m may be nil.
func BackupLocation(b *v1alpha1.EtcdBackup, store *v1alpha1.EtcdBackupStore, m *backupformat.Manifest) string {
	name := BackupName(b)
	if m != nil && m.Name != "" {
		name = m.Name
	}
	return strings.TrimPrefix(cmp.Or(b.Status.StoreURL, storeref.URL(store))+"/"+name, "/")
}
