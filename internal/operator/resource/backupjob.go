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
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
)

// BackupImages are the images that backup Jobs run.
type BackupImages struct {
	// Backup has cmd/backup, Member the etcd release of the cluster.
	Backup, Member string
}

const (
	valueBackup = "backup"
	// backupDeadline is how long a backup may take unless spec.deadline says so.
	backupDeadline = 6 * time.Hour
	// backupBytesPerSecond is how fast it reads unless spec.maxBytesPerSecond says so.
	backupBytesPerSecond = 32 << 20
	// jobRetries are few: a Job itself tries again what a store refuses for a moment, and
	// after them a person decides.
	jobRetries = 3
	// jobKept is how long a finished Job stays for its log to be read.
	jobKept = 24 * time.Hour

	volumeStore     = "store"
	volumeWork      = "work"
	volumeEtcd      = "etcd-tls"
	volumeAge       = "age"
	volumeStoreKeys = "store-credentials"
	volumeSigning   = "signing"

	mountStore     = "/store"
	mountWork      = "/work"
	mountEtcd      = "/etc/quorate/etcd"
	mountAge       = "/etc/quorate/age"
	mountStoreKeys = "/etc/quorate/store"
	mountSigning   = "/etc/quorate/signing"

	keptSnapshot = mountWork + "/snapshot.db"
	keptManifest = mountWork + "/manifest.json"
)

// Names of the containers of backup pods, in the order in which they run.
const (
	ContainerSave   = "save"
	ContainerProve  = "prove"
	ContainerCommit = "commit"
	ContainerDelete = "delete"
)

// SaveJobName is the name of the Job that makes a backup.
func SaveJobName(backup string) string { return backup + "-save" }

// EraseJobName is the name of the Job that deletes a backup's data.
func EraseJobName(backup string) string { return backup + "-delete" }

// BackupName is where a backup lies below its store's URL: where it was recorded, for a
// former release gave other names.
func BackupName(b *v1alpha1.EtcdBackup) string {
	if name, ok := strings.CutPrefix(b.Status.Location, storeURL(b)); ok {
		return name
	}
	return backupformat.OwnedName(b.Namespace, b.Spec.ClusterName, b.Name, string(b.UID))
}

func storeURL(b *v1alpha1.EtcdBackup) string { return strings.TrimSuffix(b.Spec.Store.URL, "/") + "/" }

// backupLabels are those of the Jobs and pods of a backup or a schedule. The cluster's own label is
// not among them: they are no objects of the cluster, and outlive it.
func backupLabels(label, name string) map[string]string {
	return map[string]string{
		labelName: valueName, labelComponent: valueBackup, ManagedByLabel: ManagedByValue, labelPartOf: valueQuorate,
		label: name,
	}
}

// SaveJob builds the Job that makes a backup. With verification Hash one container
// does everything; with Restore the first keeps what it has read back, the member's own
// image proves that, and the last writes the manifest, which makes it count.
func SaveJob(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster, images BackupImages) *batchv1.Job {
	save := backupContainer(b, ContainerSave, images.Backup, append(saveArgs(b, c), storeArgs(b)...)...)
	etcdTLS := etcdKeys(c, &save)
	pod := storePod(b.Spec.Store, b.Spec.Job)
	pod.Volumes = slices.Concat(pod.Volumes, ageKeys(b.Spec.Encryption, &save), etcdTLS, signing(b, &save))
	if b.Spec.Verification != v1alpha1.VerificationRestore {
		pod.Containers = []corev1.Container{save}
		return backupJob(b, SaveJobName(b.Name), pod)
	}
	work := corev1.VolumeMount{Name: volumeWork, MountPath: mountWork}
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volumeWork, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
	save.Args = append(save.Args, "--keep="+keptSnapshot, "--keep-manifest="+keptManifest)
	save.VolumeMounts = append(save.VolumeMounts, work)
	prove := backupContainer(b, ContainerProve, images.Member, "prove", "--snapshot="+keptSnapshot, "--manifest="+keptManifest, "--dir="+mountWork, "--result="+corev1.TerminationMessagePathDefault)
	prove.VolumeMounts = []corev1.VolumeMount{work}
	commit := backupContainer(b, ContainerCommit, images.Backup, append([]string{"commit", "--manifest=" + keptManifest}, storeArgs(b)...)...)
	commit.VolumeMounts = append(commit.VolumeMounts, work)
	signing(b, &commit) // on the same volume
	pod.InitContainers, pod.Containers = []corev1.Container{save, prove}, []corev1.Container{commit}
	return backupJob(b, SaveJobName(b.Name), pod)
}

// signing mounts the key that signs the manifest where that is written, and where one that is
// there already is believed. Without one the Job's own UID serves for the latter.
func signing(b *v1alpha1.EtcdBackup, into *corev1.Container) []corev1.Volume {
	if b.Spec.Signing == nil {
		uid := corev1.EnvVar{Name: "JOB_UID", Value: b.Status.JobUID}
		if uid.Value == "" {
			uid = fieldEnv("JOB_UID", "metadata.labels['"+batchv1.ControllerUidLabel+"']")
		}
		into.Env = append(into.Env, uid)
		return nil
	}
	into.Args = append(into.Args, "--signing="+mountSigning)
	return mount(into, mountSigning, secretVolume(volumeSigning, b.Spec.Signing.SecretName, "private-key"))
}

// EraseJob builds the Job that deletes the data of this very EtcdBackup.
func EraseJob(b *v1alpha1.EtcdBackup, images BackupImages) *batchv1.Job {
	pod := storePod(b.Spec.Store, b.Spec.Job)
	args := []string{"delete", "--uid=" + string(b.UID)}
	pod.Containers = []corev1.Container{backupContainer(b, ContainerDelete, images.Backup, append(args, storeArgs(b)...)...)}
	return backupJob(b, EraseJobName(b.Name), pod)
}

// deadline is how long each of a backup's Jobs may take.
func deadline(b *v1alpha1.EtcdBackup) time.Duration {
	if b.Spec.Deadline != nil {
		return b.Spec.Deadline.Duration
	}
	return backupDeadline
}

func backupJob(b *v1alpha1.EtcdBackup, name string, pod corev1.PodSpec) *batchv1.Job {
	return storeJob(b, v1alpha1.KindEtcdBackup, name, backupLabels(v1alpha1.LabelBackup, b.Name), deadline(b), pod)
}

func backupContainer(b *v1alpha1.EtcdBackup, name, image string, args ...string) corev1.Container {
	return storeContainer(b.Spec.Store, b.Spec.Job, name, image, args...)
}

// etcdKeys mounts of the operator's certificates the one for etcd, and not that for
// the agents.
func etcdKeys(c *v1alpha1.EtcdCluster, into *corev1.Container) []corev1.Volume {
	if c.Spec.TLS.Disabled {
		return nil
	}
	return mount(into, mountEtcd, secretVolume(volumeEtcd, pki.OperatorTLS.SecretName(c.Name), "client.crt", "client.key", "client-ca.crt"))
}

func saveArgs(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) []string {
	var endpoints []string
	for _, m := range c.Status.Members {
		endpoints = append(endpoints, ClientURL(c, etcd.PodName(m.Name)))
	}
	args := []string{
		"save", "--namespace=" + c.Namespace, "--cluster=" + c.Name, "--cluster-uid=" + string(c.UID),
		"--endpoints=" + strings.Join(endpoints, ","), "--compression=" + strings.ToLower(string(cmp.Or(b.Spec.Compression, v1alpha1.CompressionZstd))),
	}
	if id := c.Status.ClusterID; id != "" { // a later attempt must not save the data of a restore in its place
		args = append(args, "--cluster-id="+id)
	}
	if !c.Spec.TLS.Disabled {
		args = append(args, "--etcd-tls="+mountEtcd)
	}
	args = append(args, fmt.Sprintf("--max-bytes-per-second=%d", bytesPerSecond(b)))
	if b.Spec.WithoutQuorum {
		args = append(args, "--survivor=true")
	}
	return args
}

func bytesPerSecond(b *v1alpha1.EtcdBackup) int64 {
	if bound := b.Spec.MaxBytesPerSecond; bound != nil {
		return bound.Value()
	}
	return backupBytesPerSecond
}

// storeArgs say where the backup lies.
func storeArgs(b *v1alpha1.EtcdBackup) []string {
	return append([]string{"--name=" + BackupName(b), "--timeout=" + deadline(b).String()}, whereArgs(b.Spec.Store)...)
}

// BackupLocation is the backup's address for people: the store's URL, and the name
// below it, which the manifest has where there is one.
func BackupLocation(b *v1alpha1.EtcdBackup, m *backupformat.Manifest) string {
	if m != nil && m.Name != "" {
		return storeURL(b) + m.Name
	}
	return storeURL(b) + BackupName(b)
}
