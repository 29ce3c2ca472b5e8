package simcluster

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/resource"
)

// NewPVC builds the PVC of an ordinal as the StatefulSet controller does.
func NewPVC(sts *appsv1.StatefulSet, ordinal int) *corev1.PersistentVolumeClaim {
	template := sts.Spec.VolumeClaimTemplates[0].DeepCopy()
	return &corev1.PersistentVolumeClaim{
		Namespace: sts.Namespace, Name: pvcName(sts, ordinal),
		Labels: labels.Merge(template.Labels, sts.Spec.Selector.MatchLabels), Annotations: template.Annotations,
		Spec: template.Spec,
	}
}

// NewPod builds the pod of an ordinal as the StatefulSet controller does. It is not scheduled.
func NewPod(sts *appsv1.StatefulSet, ordinal int) *corev1.Pod {
	template, name := sts.Spec.Template.DeepCopy(), podName(sts, ordinal)
	pod := &corev1.Pod{
		Namespace: sts.Namespace, Name: name, OwnerReferences: ownedBy(sts),
		Labels: labels.Merge(template.Labels, labels.Set{appsv1.StatefulSetPodNameLabel: name}), Annotations: template.Annotations,
		Spec: template.Spec,
	}

	pod.Spec.Hostname, pod.Spec.Subdomain = name, sts.Spec.ServiceName
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{
		Name: sts.Spec.VolumeClaimTemplates[0].Name, PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: pvcName(sts, ordinal)},
	})
	return pod
}

// RunningPodStatus returns the least that a kubelet reports for a running member. Its first condition is Ready.
func RunningPodStatus(address string, ready bool) corev1.PodStatus {
	readiness := corev1.ConditionFalse
	if ready {
		readiness = corev1.ConditionTrue
	}
	return corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: address, PodIPs: []corev1.PodIP{{IP: address}},
		Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: readiness}},
		ContainerStatuses: []corev1.ContainerStatus{{Name: resource.ContainerName, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}},
	}
}

func podName(sts *appsv1.StatefulSet, ordinal int) string {
	return string(names.Pod(sts.Name, ordinal))
}

func pvcName(sts *appsv1.StatefulSet, ordinal int) string {
	return sts.Spec.VolumeClaimTemplates[0].Name + "-" + podName(sts, ordinal)
}

func ownedBy(sts *appsv1.StatefulSet) []metav1.OwnerReference {
	return []metav1.OwnerReference{*metav1.NewControllerRef(sts, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
}
