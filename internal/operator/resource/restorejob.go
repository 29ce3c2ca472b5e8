package resource

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
)

const (
	valueRestore    = "restore"
	restoreDeadline = 24 * time.Hour

	volumeControl = "control-tls"
	mountControl  = "/etc/quorate/control"
)

// Containers of the pods of a restore.
const (
	ContainerSend = "send"
	ContainerRead = "read"
)

// SendJobName is the name of the Job that brings a snapshot to the members, for the
// EtcdCluster that begins with it or the EtcdRestore that replaces its data.
func SendJobName(by Object) string {
	if _, inPlace := by.(*v1alpha1.EtcdRestore); inPlace {
		return by.GetName() + "-send"
	}
	return by.GetName() + "-restore"
}

// VerificationJobName is the name of the Job that reads a backup through before anything is
// replaced by it.
func VerificationJobName(restore string) string { return restore + "-proof" }

// SecondVerificationJobName is the name of the one that does so again, for a restore that had to wait after the first.
func SecondVerificationJobName(restore string) string { return restore + "-proof2" }

// Restores reports whether a cluster begins, or began, with a backup, or goes over to
// one by now.
func Restores(c *v1alpha1.EtcdCluster) bool {
	r := c.Status.Restore
	inPlace := r != nil && r.Source == v1alpha1.RestoreFromBackup && r.CompletedAt == nil
	return inPlace || c.Spec.Bootstrap != nil && c.Spec.Bootstrap.Restore != nil
}

// OriginUnchecked reports whether anybody who can write to the store may have made the backup: no
// EtcdBackup knows it, and no signature is asked for.
func OriginUnchecked(s *v1alpha1.RestoreSource) bool {
	return s != nil && s.Store != nil && s.PublicKey == ""
}

// RestoreFrom is where the data comes from, resolved.
type RestoreFrom struct {
	Store      v1alpha1.BackupStore
	Encryption *v1alpha1.BackupEncryption
	Job        v1alpha1.JobTemplate
	// Name is the backup's below the store's URL, as BackupName gives it; empty for
	// the newest of a cluster, until At.
	Name               string
	Namespace, Cluster string
	// ClusterUID says which, where several clusters have had that name.
	ClusterUID string
	At         string
	// File is one that etcdctl wrote, below the store's URL.
	File string
	// SHA256 is that of the database, as the EtcdBackup has recorded it or the restore has verified it.
	SHA256 string
	// Version and Revision are as the EtcdBackup has recorded them; empty without one.
	Version  string
	Revision int64
	// PublicKey is whose signature the backup must bear, in PEM; empty asks for none.
	PublicKey string
}

// RestoreFromBackup is where an EtcdBackup lies that a RestoreSource names.
func RestoreFromBackup(b *v1alpha1.EtcdBackup, s v1alpha1.RestoreSource) RestoreFrom {
	return RestoreFrom{
		Store: b.Spec.Store, Encryption: b.Spec.Encryption, Job: ptr.Deref(s.Job, b.Spec.Job),
		Name: BackupName(b), SHA256: b.Status.SHA256, Version: b.Status.EtcdVersion, Revision: b.Status.Revision,
	}
}

// RestoreFromStore is what a cluster's RestoreSource says of a store.
func RestoreFromStore(c *v1alpha1.EtcdCluster, s v1alpha1.RestoreSource) RestoreFrom {
	return RestoreFrom{
		Store: *s.Store, Encryption: s.Encryption, At: s.At, File: s.File, ClusterUID: s.ClusterUID, PublicKey: s.PublicKey,
		Namespace: cmp.Or(s.ClusterNamespace, c.Namespace), Cluster: cmp.Or(s.ClusterName, c.Name),
		Job: ptr.Deref(s.Job, v1alpha1.JobTemplate{ImagePullSecrets: c.Spec.PodTemplate.ImagePullSecrets}),
	}
}

// which says which backup is meant.
func (f RestoreFrom) which() []string {
	var trust []string
	if f.Encryption != nil && f.File == "" {
		trust = append(trust, "--encrypted")
	}
	if f.SHA256 != "" {
		trust = append(trust, "--sha256="+f.SHA256)
	}
	if f.File != "" {
		return append([]string{"--key=" + f.File}, trust...)
	}
	if f.PublicKey != "" {
		trust = append(trust, "--signed-by="+f.PublicKey)
	}
	if f.Name != "" {
		return append([]string{"--name=" + f.Name}, trust...)
	}
	args := append([]string{"--namespace=" + f.Namespace, "--cluster=" + f.Cluster}, trust...)
	if f.ClusterUID != "" {
		args = append(args, "--cluster-uid="+f.ClusterUID)
	}
	if f.At != "" {
		args = append(args, "--at="+f.At)
	}
	return args
}

// restoreSelector selects the pods that may bring snapshots to members.
func restoreSelector(cluster string) map[string]string {
	return map[string]string{labelComponent: valueRestore, v1alpha1.LabelCluster: cluster}
}

// VerificationJob builds the Job that reads through what an EtcdRestore is to restore. It does not expire:
// another one would take its place unasked, and may find a newer backup.
func VerificationJob(r *v1alpha1.EtcdRestore, from RestoreFrom, images BackupImages) *batchv1.Job {
	args := append([]string{"read", "--timeout=" + restoreDeadline.String()}, from.which()...)
	pod := storePod(from.Store, from.Job)
	read := storeContainer(from.Store, from.Job, ContainerRead, images.Backup, append(args, whereArgs(from.Store)...)...)
	pod.Volumes = append(pod.Volumes, ageKeys(from.Encryption, &read)...)
	pod.Containers = []corev1.Container{read}
	job := restoreJob(r, VerificationJobName(r.Name), with(Labels(r.Spec.ClusterName), map[string]string{labelComponent: "proof"}), pod)
	job.Spec.TTLSecondsAfterFinished = nil
	return job
}

// restoreJob is a Job of an EtcdCluster or an EtcdRestore.
func restoreJob(by Object, name string, labels map[string]string, pod corev1.PodSpec) *batchv1.Job {
	kind := v1alpha1.KindEtcdCluster
	if _, inPlace := by.(*v1alpha1.EtcdRestore); inPlace {
		kind = v1alpha1.KindEtcdRestore
	}
	job := storeJob(by, kind, name, labels, restoreDeadline, pod)
	job.Spec.PodFailurePolicy = &batchv1.PodFailurePolicy{Rules: []batchv1.PodFailurePolicyRule{{
		Action:      batchv1.PodFailurePolicyActionFailJob,
		OnExitCodes: &batchv1.PodFailurePolicyOnExitCodesRequirement{Operator: batchv1.PodFailurePolicyOnExitCodesOpIn, Values: []int32{backupformat.ExitRefused}},
	}}}
	return job
}

// SendJob builds the Job that brings a snapshot to the volumes of members, each
// named by the identity that its agent reports. It reaches agents under a name
// that is good for that alone.
func SendJob(c *v1alpha1.EtcdCluster, by Object, from RestoreFrom, volumes map[etcd.MemberName]string, images BackupImages) *batchv1.Job {
	args := append([]string{"send", "--timeout=" + restoreDeadline.String()}, from.which()...)
	var to []string
	for name, volume := range volumes {
		to = append(to, fmt.Sprintf("%s:%d=%s", PodHost(c, etcd.PodName(name)), PortControl, volume))
	}
	slices.Sort(to)
	args = append(args, "--volumes="+strings.Join(to, ","), "--control-tls="+mountControl)
	args = append(args, whereArgs(from.Store)...)
	pod := storePod(from.Store, from.Job)
	send := storeContainer(from.Store, from.Job, ContainerSend, images.Backup, args...)
	control := secretVolume(volumeControl, pki.OperatorTLS.SecretName(c.Name), "restore.crt", "restore.key", "control-ca.crt")
	pod.Volumes = slices.Concat(pod.Volumes, mount(&send, mountControl, control), ageKeys(from.Encryption, &send))
	pod.Containers = []corev1.Container{send}
	return restoreJob(by, SendJobName(by), with(Labels(c.Name), restoreSelector(c.Name)), pod)
}
