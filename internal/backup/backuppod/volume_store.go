package backuppod

import (
	"cmp"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/schedulename"
)

// volumeScheme begins the URL of a store on a PVC: volume://PVC/PREFIX.
const volumeScheme = "volume://"

var storeMount = corev1.VolumeMount{Name: "store", MountPath: "/store"}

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

// WithStoreURL replaces the mount path of a volume store in a Job's message with the URL that the user wrote. The Job
// knows only the mount path.
func WithStoreURL(job *batchv1.Job, message string) string {
	if pvc := MountedPVCName(job); pvc != "" {
		return strings.ReplaceAll(message, "file://"+storeMount.MountPath, volumeScheme+pvc)
	}
	return message
}

// StoreURLOf returns the URL of a Job's store as its EtcdBackupStore has it, without a final slash.
func StoreURLOf(job *batchv1.Job) string {
	return strings.TrimSuffix(WithStoreURL(job, RequestOf(job).Store.URL), "/")
}

// MountedPVCName returns the name of the PVC that a Job mounts as its store, or "".
func MountedPVCName(job *batchv1.Job) string {
	for _, v := range job.Spec.Template.Spec.Volumes {
		if v.Name == storeMount.Name && v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// PVCName returns the name of the PVC of a volume:// store, or "" for any other store.
func PVCName(store v1alpha1.EtcdBackupStoreSpec) string {
	rest, isVolume := strings.CutPrefix(store.URL, volumeScheme)
	if !isVolume {
		return ""
	}
	pvc, _, _ := strings.Cut(rest, "/")
	return pvc
}
