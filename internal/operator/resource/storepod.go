package resource

import (
	"strconv"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// storeJob is a Job that reaches a store, and that goes with an owner of that kind.
func storeJob(owner Object, kind, name string, labels map[string]string, deadline time.Duration, pod corev1.PodSpec) *batchv1.Job {
	return &batchv1.Job{
		TypeMeta: typeMeta("batch/v1", "Job"),
		ObjectMeta: metav1.ObjectMeta{
			Namespace: owner.GetNamespace(), Name: name, Labels: labels,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(owner, v1alpha1.GroupVersion.WithKind(kind))},
		},
		Spec: batchv1.JobSpec{
			BackoffLimit:            new(int32(jobRetries)),
			ActiveDeadlineSeconds:   new(int64(deadline.Seconds())),
			TTLSecondsAfterFinished: new(int32(jobKept.Seconds())),
			Template:                corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: pod},
		},
	}
}

// mount gives a container a volume to read, and returns what its pod needs for that.
func mount(into *corev1.Container, path string, volume corev1.Volume) []corev1.Volume {
	into.VolumeMounts = append(into.VolumeMounts, corev1.VolumeMount{Name: volume.Name, MountPath: path, ReadOnly: true})
	return []corev1.Volume{volume}
}

// ageKeys mounts what a backup is encrypted and decrypted with.
func ageKeys(e *v1alpha1.BackupEncryption, into *corev1.Container) []corev1.Volume {
	if e == nil {
		return nil
	}
	into.Args = append(into.Args, "--age="+mountAge)
	return mount(into, mountAge, secretVolume(volumeAge, e.SecretName))
}

// storePod is a pod that reaches a store.
func storePod(store v1alpha1.BackupStore, job v1alpha1.JobTemplate) corev1.PodSpec {
	pod := corev1.PodSpec{
		RestartPolicy:                 corev1.RestartPolicyNever,
		SecurityContext:               podSecurity(nil),
		AutomountServiceAccountToken:  new(job.ServiceAccountName != "" && store.SecretName == ""),
		EnableServiceLinks:            new(false),
		TerminationGracePeriodSeconds: new(int64(10)),
		NodeSelector:                  job.NodeSelector,
		Tolerations:                   job.Tolerations,
		ServiceAccountName:            job.ServiceAccountName,
		ImagePullSecrets:              job.ImagePullSecrets,
	}
	if claim, _, ok := volumeStoreOf(store); ok {
		pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volumeStore, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		}})
	}
	if store.SecretName != "" {
		pod.Volumes = append(pod.Volumes, secretVolume(volumeStoreKeys, store.SecretName))
	}
	return pod
}

func secretVolume(name, secret string, keys ...string) corev1.Volume {
	source := &corev1.SecretVolumeSource{SecretName: secret, DefaultMode: new(int32(secretMode))}
	for _, key := range keys {
		source.Items = append(source.Items, corev1.KeyToPath{Key: key, Path: key})
	}
	return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{Secret: source}}
}

func storeContainer(store v1alpha1.BackupStore, job v1alpha1.JobTemplate, name, image string, args ...string) corev1.Container {
	c := corev1.Container{
		Name: name, Image: image, ImagePullPolicy: corev1.PullIfNotPresent,
		Resources: backupResources(job.Resources), SecurityContext: containerSecurity(),
	}
	for _, arg := range args {
		c.Args = append(c.Args, literal(arg))
	}
	if _, _, ok := volumeStoreOf(store); ok {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volumeStore, MountPath: mountStore})
	}
	if store.SecretName != "" {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volumeStoreKeys, MountPath: mountStoreKeys, ReadOnly: true})
	}
	return c
}

func backupResources(user corev1.ResourceRequirements) corev1.ResourceRequirements {
	if len(user.Requests) == 0 && len(user.Limits) == 0 {
		user.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi")}
	}
	return user
}

// whereArgs say which store it is; credentials and keys are files.
func whereArgs(store v1alpha1.BackupStore) []string {
	url := store.URL
	if _, path, ok := volumeStoreOf(store); ok {
		url = "file://" + mountStore + path
	}
	args := []string{"--store=" + url, "--result=" + corev1.TerminationMessagePathDefault}
	if store.SecretName != "" {
		args = append(args, "--credentials="+mountStoreKeys)
	}
	if store.Region != "" {
		args = append(args, "--region="+store.Region)
	}
	if store.PathStyle != nil {
		args = append(args, "--path-style="+strconv.FormatBool(*store.PathStyle))
	}
	return args
}

// WithStoreURL names a volume store in a Job's message as the user wrote it. The Job knows only where it is mounted.
func WithStoreURL(job *batchv1.Job, message string) string {
	for _, v := range job.Spec.Template.Spec.Volumes {
		if v.Name == volumeStore && v.PersistentVolumeClaim != nil {
			return strings.ReplaceAll(message, "file://"+mountStore, "volume://"+v.PersistentVolumeClaim.ClaimName)
		}
	}
	return message
}

// StoreClaim is the claim of a store that is a volume; empty for the others.
func StoreClaim(store v1alpha1.BackupStore) string {
	claim, _, _ := volumeStoreOf(store)
	return claim
}

// volumeStoreOf takes volume://CLAIM/PREFIX apart.
func volumeStoreOf(store v1alpha1.BackupStore) (claim, path string, ok bool) {
	rest, ok := strings.CutPrefix(store.URL, "volume://")
	if !ok {
		return "", "", false
	}
	claim, path, _ = strings.Cut(strings.TrimSuffix(rest, "/"), "/")
	if path != "" {
		path = "/" + path
	}
	return claim, path, true
}
