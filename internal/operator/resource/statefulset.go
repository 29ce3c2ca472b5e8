package resource

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
)

// revisionHistoryLimit is low because users roll back by changing the EtcdCluster's spec.
const revisionHistoryLimit = 3

// StatefulSet builds the members' StatefulSet. It starts all pods in parallel and never restarts one itself, because
// the planner decides when each pod restarts.
func StatefulSet(in Inputs) *appsv1.StatefulSet {
	name := in.Cluster.Name
	return setAppliedHash(&appsv1.StatefulSet{
		TypeMeta:   typeMeta("apps/v1", "StatefulSet"),
		ObjectMeta: ownedObjectMeta(in.Cluster, name),
		Spec: appsv1.StatefulSetSpec{
			Replicas:             new(in.Replicas),
			ServiceName:          names.PeersService(name),
			Selector:             labelSelector(name),
			PodManagementPolicy:  appsv1.ParallelPodManagement,
			UpdateStrategy:       appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType},
			RevisionHistoryLimit: new(int32(revisionHistoryLimit)),
			// Set the default explicitly, so that an edit is repaired as drift. Members are named after their ordinals.
			Ordinals: &appsv1.StatefulSetOrdinals{Start: 0},
			// The StatefulSet controller must never delete a PVC. See VolumeOwnerRefs.
			PersistentVolumeClaimRetentionPolicy: &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{
				WhenDeleted: appsv1.RetainPersistentVolumeClaimRetentionPolicyType,
				WhenScaled:  appsv1.RetainPersistentVolumeClaimRetentionPolicyType,
			},
			VolumeClaimTemplates: withRequestedClass(buildPVCTemplates(in)),
			Template:             buildPodTemplate(in),
		},
	})
}

// WithReplicas returns a copy of a built StatefulSet with the given replica count and an updated applied hash.
func WithReplicas(sts *appsv1.StatefulSet, replicas int32) *appsv1.StatefulSet {
	resized := sts.DeepCopy()
	resized.Spec.Replicas = &replicas
	return setAppliedHash(resized)
}

// WithNewPVCTemplates returns a copy of a rendered StatefulSet with the claim templates that a new one would get.
func WithNewPVCTemplates(sts *appsv1.StatefulSet, c *v1alpha1.EtcdCluster) *appsv1.StatefulSet {
	next := sts.DeepCopy()
	next.Spec.VolumeClaimTemplates = withRequestedClass(buildPVCTemplates(Inputs{Cluster: c}))
	return next
}

// annotateFormerPods lists the pods in an annotation, so that the deletion of one changes the StatefulSet and wakes
// its controller. The controller cannot create a pod whose name is in use, gets no event when the name becomes free,
// and would back off for up to 16 minutes.
func annotateFormerPods(sts *appsv1.StatefulSet, pods []string) {
	if len(pods) > 0 {
		metav1.SetMetaDataAnnotation(&sts.ObjectMeta, v1alpha1.AnnotationFormerPods, strings.Join(slices.Sorted(slices.Values(pods)), ","))
	}
}

// buildPVCTemplates returns the volume claim templates. They are immutable in a live StatefulSet, so they must
// contain nothing that an operator upgrade might change. Of Quorate's labels, they have only the CacheLabels.
func buildPVCTemplates(in Inputs) []corev1.PersistentVolumeClaim {
	storage := in.Cluster.Spec.Storage
	pvc := corev1.PersistentVolumeClaim{
		Name:   PVCTemplateName(Epoch(in.Cluster)),
		Labels: CacheLabels(in.Cluster.Name),
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			StorageClassName: storage.StorageClassName,
			VolumeMode:       new(corev1.PersistentVolumeFilesystem),
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: storage.Size},
			},
		},
	}
	SetCommonMetadata(&pvc, in.Cluster)
	return []corev1.PersistentVolumeClaim{pvc}
}
