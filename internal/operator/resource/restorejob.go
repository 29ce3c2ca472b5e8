package resource

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
)

const (
	componentRestore = "restore"
	restoreDeadline  = 24 * time.Hour

	// annotationGeneration is the generation of the EtcdCluster for which the send Job of a bootstrap was created.
	annotationGeneration = v1alpha1.GroupName + "/cluster-generation"

	volumeControl = "control-tls"
	mountControl  = "/etc/quorate/control"
)

// Names of the containers of restore pods.
const (
	ContainerSend = "send"
	ContainerRead = "read"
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

// AwaitsBootstrapBackup reports whether spec.bootstrap.restore is in effect, which ends when the cluster has formed.
func AwaitsBootstrapBackup(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Bootstrap != nil && c.Spec.Bootstrap.Restore != nil && c.Status.ClusterID == ""
}

// UsesSendJob reports whether a bootstrap or an in-place restore from a backup is in progress.
func UsesSendJob(c *v1alpha1.EtcdCluster) bool {
	r := c.Status.Restore
	inPlace := r != nil && r.Source == v1alpha1.RestoreFromBackup && r.CompletedAt == nil
	return inPlace || AwaitsBootstrapBackup(c)
}

// IsSourceUnauthenticated reports whether any writer of the store could have forged the backup: the source names no
// EtcdBackup and requires no signature.
func IsSourceUnauthenticated(s *v1alpha1.RestoreSource) bool {
	return s != nil && s.Store != nil && s.PublicKey == ""
}

// RestoreFrom is a resolved RestoreSource. It locates the backup and holds the values that it is verified against.
type RestoreFrom struct {
	Store      v1alpha1.BackupStore
	Encryption *v1alpha1.BackupEncryption
	Job        v1alpha1.JobTemplate
	// Name is the path of the backup in the store, as returned by BackupName. If it is empty, the newest backup of
	// Namespace and Cluster up to the time At is used.
	Name               string
	Namespace, Cluster string
	// Exclude lists the timelines and backups that do not count as the newest.
	Exclude []string
	At      string
	// File is the path of an etcdctl snapshot, relative to the store's URL.
	File string
	// SHA256 is the checksum of the database, as recorded by the EtcdBackup or verified by the restore.
	SHA256 string
	// Version and Revision come from the EtcdBackup's status. They are zero without an EtcdBackup.
	Version  string
	Revision int64
	// PublicKey is the PEM key that must verify the backup's signature. If it is empty, no signature is required.
	PublicKey string
}

// RestoreFromBackup resolves a RestoreSource that names the EtcdBackup b.
func RestoreFromBackup(b *v1alpha1.EtcdBackup, s v1alpha1.RestoreSource) RestoreFrom {
	return RestoreFrom{
		Store: b.Spec.Store, Encryption: b.Spec.Encryption, Job: ptr.Deref(s.Job, b.Spec.Job),
		Name: BackupName(b), SHA256: b.Status.SHA256, Version: b.Status.EtcdVersion, Revision: b.Status.Revision,
	}
}

// RestoreFromStore resolves a RestoreSource that names a store, with defaults from the cluster. s.Store must not be nil.
func RestoreFromStore(c *v1alpha1.EtcdCluster, s v1alpha1.RestoreSource) RestoreFrom {
	return RestoreFrom{
		Store: *s.Store, Encryption: s.Encryption, At: s.At, File: s.File, Exclude: s.Exclude, PublicKey: s.PublicKey,
		Namespace: cmp.Or(s.ClusterNamespace, c.Namespace), Cluster: cmp.Or(s.ClusterName, c.Name),
		Job: ptr.Deref(s.Job, v1alpha1.JobTemplate{}),
	}
}

// selectorArgs returns the flags that select and authenticate the backup.
func (f RestoreFrom) selectorArgs() []string {
	var verifyArgs []string
	if f.Encryption != nil && f.File == "" {
		verifyArgs = append(verifyArgs, "--encrypted")
	}
	if f.SHA256 != "" {
		verifyArgs = append(verifyArgs, "--sha256="+f.SHA256)
	}
	if f.File != "" {
		return append([]string{"--key=" + f.File}, verifyArgs...)
	}
	if f.PublicKey != "" {
		verifyArgs = append(verifyArgs, "--signed-by="+f.PublicKey)
	}
	if f.Name != "" {
		return append([]string{"--name=" + f.Name}, verifyArgs...)
	}
	args := append([]string{"--namespace=" + f.Namespace, "--cluster=" + f.Cluster}, verifyArgs...)
	if len(f.Exclude) > 0 {
		args = append(args, "--exclude="+strings.Join(f.Exclude, ","))
	}
	if f.At != "" {
		args = append(args, "--at="+f.At)
	}
	return args
}

// restoreSelector selects the pods that may send snapshots to members.
func restoreSelector(cluster string) map[string]string {
	return map[string]string{labelComponent: componentRestore, v1alpha1.LabelCluster: cluster}
}

// VerificationJob builds the Job that reads and verifies the backup of an EtcdRestore. It has no TTL, because the
// operator would recreate an expired Job, and the new Job might select a newer backup.
func VerificationJob(r *v1alpha1.EtcdRestore, from RestoreFrom, in JobInputs) *batchv1.Job {
	args := append([]string{"read", "--timeout=" + restoreDeadline.String()}, from.selectorArgs()...)
	pod := backuppod.NewSpec(from.Store)
	read := backuppod.NewContainer(from.Store, from.Job, ContainerRead, in.BackupImage, append(args, backuppod.AccessArgs(from.Store)...)...)
	pod.Volumes = append(pod.Volumes, backuppod.MountAgeKeys(from.Encryption, &read)...)
	pod.Containers = []corev1.Container{read}
	job := newRestoreJob(r, VerificationJobName(r.Name), mergeMaps(ownedLabels(r.Spec.ClusterName), map[string]string{labelComponent: "proof"}), pod)
	job.Spec.TTLSecondsAfterFinished = nil
	return in.shapeJob(job, from.Store, from.Job)
}

// newRestoreJob builds a Job whose owner is an EtcdCluster or an EtcdRestore.
func newRestoreJob(owner Object, name string, labels map[string]string, pod corev1.PodSpec) *batchv1.Job {
	kind := v1alpha1.KindEtcdCluster
	if _, inPlace := owner.(*v1alpha1.EtcdRestore); inPlace {
		kind = v1alpha1.KindEtcdRestore
	}
	return newStoreJob(owner, kind, name, labels, restoreDeadline, pod)
}

// SendJob builds the Job that sends a snapshot to the members' volumes. volumeIDs holds the volume ID that each agent
// reports. The Job's client certificate authorizes it only to send snapshots.
func SendJob(c *v1alpha1.EtcdCluster, owner Object, from RestoreFrom, volumeIDs map[etcd.MemberName]string, in JobInputs) *batchv1.Job {
	args := append([]string{"send", "--timeout=" + restoreDeadline.String()}, from.selectorArgs()...)
	_, isBootstrap := owner.(*v1alpha1.EtcdCluster)
	if isBootstrap && from.Name == "" && from.File == "" {
		args = append(args, "--new-cluster="+c.Namespace+"/"+c.Name)
		if MayStartEmpty(c) {
			args = append(args, "--allow-empty")
		}
	}
	var targets []string
	for name, volume := range volumeIDs {
		targets = append(targets, fmt.Sprintf("%s:%d=%s", PodHost(c, etcd.PodName(name)), PortControl, volume))
	}
	slices.Sort(targets)
	args = append(args, "--volumes="+strings.Join(targets, ","), "--control-tls="+mountControl)
	args = append(args, backuppod.AccessArgs(from.Store)...)
	pod := backuppod.NewSpec(from.Store)
	send := backuppod.NewContainer(from.Store, from.Job, ContainerSend, in.BackupImage, args...)
	controlTLS := backuppod.SecretVolume(volumeControl, pki.OperatorTLS.SecretName(c.Name), "restore.crt", "restore.key", "control-ca.crt")
	pod.Volumes = slices.Concat(pod.Volumes, mountReadOnly(&send, mountControl, controlTLS), backuppod.MountAgeKeys(from.Encryption, &send))
	pod.Containers = []corev1.Container{send}
	job := newRestoreJob(owner, SendJobName(owner), mergeMaps(ownedLabels(c.Name), restoreSelector(c.Name)), pod)
	if isBootstrap {
		job.Annotations[annotationGeneration] = strconv.FormatInt(c.Generation, 10)
	}
	return connectToMembers(in.shapeJob(job, from.Store, from.Job), c.Name)
}

// MayStartEmpty reports whether the cluster starts empty if its store has no backup of it.
func MayStartEmpty(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Bootstrap != nil && c.Spec.Bootstrap.IfNoBackup == v1alpha1.NoBackupStartEmpty
}

// IsSendJobOutdated reports whether the spec has changed since the send Job of a bootstrap was created. Any change
// counts, because the Job's outcome also depends on fields outside spec.bootstrap, such as the size of the volumes.
func IsSendJobOutdated(c *v1alpha1.EtcdCluster, job *batchv1.Job) bool {
	generation, err := strconv.ParseInt(job.Annotations[annotationGeneration], 10, 64)
	return err == nil && generation < c.Generation
}
