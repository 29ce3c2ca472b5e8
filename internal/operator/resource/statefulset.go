package resource

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// revisionHistory is short: a rollback is a change of the spec.
const revisionHistory = 3

// StatefulSet builds the members' StatefulSet. It starts all pods at once and
// never restarts one by itself: which pod restarts when is the planner's.
func StatefulSet(in Inputs) *appsv1.StatefulSet {
	name := in.Cluster.Name
	return setAppliedHash(&appsv1.StatefulSet{
		TypeMeta:   typeMeta("apps/v1", "StatefulSet"),
		ObjectMeta: meta(in.Cluster, name),
		Spec: appsv1.StatefulSetSpec{
			Replicas:             new(in.Replicas),
			ServiceName:          PeersService(name),
			Selector:             labelSelector(name),
			PodManagementPolicy:  appsv1.ParallelPodManagement,
			UpdateStrategy:       appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType},
			RevisionHistoryLimit: new(int32(revisionHistory)),
			// Said, so that another start is repaired: members are named after their ordinals.
			Ordinals: &appsv1.StatefulSetOrdinals{Start: 0},
			// Kubernetes never deletes a volume of ours: see RetainedOwners.
			PersistentVolumeClaimRetentionPolicy: &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{
				WhenDeleted: appsv1.RetainPersistentVolumeClaimRetentionPolicyType,
				WhenScaled:  appsv1.RetainPersistentVolumeClaimRetentionPolicyType,
			},
			VolumeClaimTemplates: claimTemplates(in),
			Template:             podTemplate(in),
		},
	})
}

// WithReplicas returns a StatefulSet that runs that many pods and is otherwise
// as it was built.
func WithReplicas(set *appsv1.StatefulSet, replicas int32) *appsv1.StatefulSet {
	resized := set.DeepCopy()
	resized.Spec.Replicas = &replicas
	return setAppliedHash(resized)
}

// noteFormerPods makes a StatefulSet change when one of these pods has gone, which wakes its controller. That fails to
// create a pod whose name is taken, and is not told when the name is free: it would try again after up to 16 minutes.
func noteFormerPods(set *appsv1.StatefulSet, pods []string) {
	if len(pods) > 0 {
		metav1.SetMetaDataAnnotation(&set.ObjectMeta, v1alpha1.AnnotationFormerPods, strings.Join(slices.Sorted(slices.Values(pods)), ","))
	}
}

// claimTemplates is immutable in a live StatefulSet. Nothing that a new
// version of the operator could want to change belongs here: hence the
// selector's labels and the one that the caches need, and no more.
func claimTemplates(in Inputs) []corev1.PersistentVolumeClaim {
	storage := in.Cluster.Spec.Storage
	if storage.Ephemeral != nil || storage.Size == nil {
		return nil
	}
	return []corev1.PersistentVolumeClaim{{
		ObjectMeta: metav1.ObjectMeta{
			Name:   ClaimTemplate(Epoch(in.Cluster)),
			Labels: CachedBy(in.Cluster.Name),
		},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			StorageClassName: storage.StorageClassName,
			VolumeMode:       new(corev1.PersistentVolumeFilesystem),
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: *storage.Size},
			},
		},
	}}
}
