// Package backuppod builds the parts of a pod that give cmd/backup access to a store, for the operator and the plugin.
package backuppod

import (
	"cmp"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/schedulename"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

const (
	volumeStore     = "store"
	volumeStoreKeys = "store-credentials"
	mountStore      = "/store"
	mountStoreKeys  = "/etc/quorate/store"
	secretMode      = 0o440 // The process reads the files through fsGroup.
)

// Settings returns the pod settings of a Job: those of the cluster, overridden by those of the store and then of the Job's owner.
func Settings(cluster v1alpha1.PodTemplate, store v1alpha1.EtcdBackupStoreSpec, own v1alpha1.JobTemplate) v1alpha1.PodTemplate {
	own.PriorityClassName = cmp.Or(own.PriorityClassName, store.Job.PriorityClassName)
	return podsettings.ForJob(podsettings.ForJob(cluster, store.Job), own)
}

// ApplySettings applies the result of Settings to a complete Job.
func ApplySettings(job *batchv1.Job, store v1alpha1.EtcdBackupStoreSpec, settings v1alpha1.PodTemplate) {
	pod := &job.Spec.Template
	pod.Spec.AutomountServiceAccountToken = new(settings.ServiceAccountName != "" && store.SecretName == "" && PVCName(store) == "")
	podsettings.AddMetadata(job, settings.Metadata)
	podsettings.Apply(pod, settings)
	if pvc := PVCName(store); pvc != "" {
		shareNode(pod, pvc)
	}
	if len(settings.Metadata.Labels) > 0 {
		podsettings.KeepOutOfServices(&pod.Spec)
	}
}

// shareNode puts all pods that mount a PVC on one node, because the archiver never releases a ReadWriteOnce volume. The first
// pod is free to choose: the scheduler ignores a term that only the pod itself matches.
func shareNode(pod *corev1.PodTemplateSpec, pvc string) {
	label := map[string]string{v1alpha1.LabelStoreVolume: schedulename.Shorten(pvc, validation.DNS1123LabelMaxLength)}
	pod.Labels = labels.Merge(pod.Labels, label)
	affinity := cmp.Or(pod.Spec.Affinity.DeepCopy(), &corev1.Affinity{})
	affinity.PodAffinity = cmp.Or(affinity.PodAffinity, &corev1.PodAffinity{})
	// Next to a term of the user, that exception would not apply, and no pod could be the first.
	if required := &affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution; len(*required) == 0 {
		*required = []corev1.PodAffinityTerm{{LabelSelector: &metav1.LabelSelector{MatchLabels: label}, TopologyKey: corev1.LabelHostname}}
	}
	pod.Spec.Affinity = affinity
}

// NewSpec returns a pod spec, without containers, that has the volumes needed to access a store.
func NewSpec(store v1alpha1.EtcdBackupStoreSpec) corev1.PodSpec {
	pod := corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, TerminationGracePeriodSeconds: new(int64(10))}
	if pvc, _, ok := parseVolumeStore(store); ok {
		pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volumeStore, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: pvc},
		}})
	}
	if store.SecretName != "" {
		pod.Volumes = append(pod.Volumes, SecretVolume(volumeStoreKeys, store.SecretName))
	}
	return pod
}

// SecretVolume returns a volume with the given keys of a Secret, or with all of them.
func SecretVolume(name, secret string, keys ...string) corev1.Volume {
	source := &corev1.SecretVolumeSource{SecretName: secret, DefaultMode: new(int32(secretMode))}
	for _, key := range keys {
		source.Items = append(source.Items, corev1.KeyToPath{Key: key, Path: key})
	}
	return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{Secret: source}}
}

// NewContainer returns a container that mounts the volumes of NewSpec.
func NewContainer(store v1alpha1.EtcdBackupStoreSpec, job v1alpha1.JobTemplate, name, image string, args ...string) corev1.Container {
	c := corev1.Container{Name: name, Image: image, Resources: firstResources(job.Resources, store.Job.Resources)}
	for _, arg := range args {
		c.Args = append(c.Args, strings.ReplaceAll(arg, "$", "$$")) // The kubelet would expand $(NAME).
	}
	if _, _, ok := parseVolumeStore(store); ok {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volumeStore, MountPath: mountStore})
	}
	if store.SecretName != "" {
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volumeStoreKeys, MountPath: mountStoreKeys, ReadOnly: true})
	}
	return c
}

// firstResources returns the first of the settings that is not empty, or the default.
func firstResources(settings ...corev1.ResourceRequirements) corev1.ResourceRequirements {
	for _, r := range settings {
		if len(r.Requests) > 0 || len(r.Limits) > 0 {
			return r
		}
	}
	return corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi")},
	}
}

// AccessArgs returns the flags for accessing a store. Credentials are passed as mounted files, never as flag values.
func AccessArgs(store v1alpha1.EtcdBackupStoreSpec) []string {
	url := store.URL
	if _, path, ok := parseVolumeStore(store); ok {
		url = "file://" + mountStore + path
	}
	args := []string{"--store=" + url, "--result=" + corev1.TerminationMessagePathDefault}
	if store.SecretName != "" {
		args = append(args, "--credentials="+mountStoreKeys)
	}
	if store.Region != "" {
		args = append(args, "--region="+store.Region)
	}
	if store.AddressingStyle != "" {
		args = append(args, "--path-style="+strconv.FormatBool(store.AddressingStyle == v1alpha1.AddressingPath))
	}
	return args
}

// WithStoreURL replaces the mount path of a volume store in a Job's message with the URL that the user wrote. The Job
// knows only the mount path.
func WithStoreURL(job *batchv1.Job, message string) string {
	if pvc := MountedPVCName(job); pvc != "" {
		return strings.ReplaceAll(message, "file://"+mountStore, "volume://"+pvc)
	}
	return message
}

// MountedPVCName returns the name of the PVC that a Job mounts as its store, or "".
func MountedPVCName(job *batchv1.Job) string {
	for _, v := range job.Spec.Template.Spec.Volumes {
		if v.Name == volumeStore && v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// PVCName returns the name of the PVC of a volume:// store, or "" for any other store.
func PVCName(store v1alpha1.EtcdBackupStoreSpec) string {
	pvc, _, _ := parseVolumeStore(store)
	return pvc
}

// parseVolumeStore parses a store URL of the form volume://PVC/PREFIX. path is empty or starts with a slash.
func parseVolumeStore(store v1alpha1.EtcdBackupStoreSpec) (pvcName, path string, ok bool) {
	rest, ok := strings.CutPrefix(store.URL, "volume://")
	if !ok {
		return "", "", false
	}
	pvcName, path, _ = strings.Cut(strings.TrimSuffix(rest, "/"), "/")
	if path != "" {
		path = "/" + path
	}
	return pvcName, path, true
}
