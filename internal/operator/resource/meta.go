package resource

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

// The recommended Kubernetes labels, and label values.
const (
	labelName      = "app.kubernetes.io/name"
	labelInstance  = "app.kubernetes.io/instance"
	labelComponent = "app.kubernetes.io/component"
	labelPartOf    = "app.kubernetes.io/part-of"

	appNameEtcd       = "etcd"
	componentMember   = "member"
	appNameQuorate    = "quorate"
	servingLabelValue = "true"
)

// ManagedByLabel and ManagedByValue mark the objects that Quorate creates. The operator's caches are restricted to
// this label.
const (
	ManagedByLabel = "app.kubernetes.io/managed-by"
	ManagedByValue = appNameQuorate
)

// Labels returns the labels of every object of a cluster.
func Labels(cluster string) map[string]string {
	return map[string]string{
		labelName:             appNameEtcd,
		labelComponent:        componentMember,
		ManagedByLabel:        ManagedByValue,
		labelPartOf:           appNameQuorate,
		v1alpha1.LabelCluster: cluster,
	}
}

// ownedLabels returns the labels of an object that always has an owner. Argo CD prunes objects that have the instance
// label and no owner. PVCs and CA Secrets may have none, nor do member pods while their StatefulSet is recreated.
func ownedLabels(cluster string) map[string]string {
	return mergeMaps(Labels(cluster), map[string]string{labelInstance: cluster})
}

// Selector returns the labels that select a cluster's members and nothing
// else. It can never change: a StatefulSet's selector is immutable.
func Selector(cluster string) map[string]string {
	return map[string]string{labelComponent: componentMember, v1alpha1.LabelCluster: cluster}
}

// CacheLabels returns the labels that a member's pod or PVC needs in order to be found in the operator's cache.
func CacheLabels(cluster string) map[string]string {
	return mergeMaps(Selector(cluster), map[string]string{ManagedByLabel: ManagedByValue})
}

// HasLabels reports whether an object has all of the given labels.
func HasLabels(o Object, labels map[string]string) bool {
	for k, v := range labels {
		if o.GetLabels()[k] != v {
			return false
		}
	}
	return true
}

// servingSelector selects the members that may receive client traffic. A member stops matching it before it is restarted.
func servingSelector(cluster string) map[string]string {
	return mergeMaps(Selector(cluster), map[string]string{v1alpha1.LabelServing: servingLabelValue})
}

// IsServing reports whether the client Service selects a member's pod.
func IsServing(pod Object) bool {
	return pod.GetLabels()[v1alpha1.LabelServing] == servingLabelValue
}

func labelSelector(cluster string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: Selector(cluster)}
}

// OwnerRefs returns the controller reference for objects that are garbage-collected with the EtcdCluster.
func OwnerRefs(cluster *v1alpha1.EtcdCluster) []metav1.OwnerReference {
	return []metav1.OwnerReference{
		*metav1.NewControllerRef(cluster, v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdCluster)),
	}
}

// VolumeOwnerRefs returns the owner references for the PVCs, and for the CA Secrets that are needed to reuse them. It
// returns nil unless spec.storage.whenDeleted is Delete.
func VolumeOwnerRefs(cluster *v1alpha1.EtcdCluster) []metav1.OwnerReference {
	if cluster.Spec.Storage.WhenDeleted == v1alpha1.RetentionDelete {
		return OwnerRefs(cluster)
	}
	return nil
}

// ownedObjectMeta returns the metadata of an object that the EtcdCluster controls.
func ownedObjectMeta(cluster *v1alpha1.EtcdCluster, name string) metav1.ObjectMeta {
	meta := metav1.ObjectMeta{
		Name:            name,
		Namespace:       cluster.Namespace,
		Labels:          ownedLabels(cluster.Name),
		OwnerReferences: OwnerRefs(cluster),
	}
	podsettings.AddMetadata(&meta, cluster.Spec.CommonMetadata)
	return meta
}

func typeMeta(apiVersion, kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: apiVersion, Kind: kind}
}

// mergeMaps returns a new map with the entries of both maps. overrides takes precedence.
func mergeMaps(base, overrides map[string]string) map[string]string {
	merged := make(map[string]string, len(base)+len(overrides))
	maps.Copy(merged, base)
	maps.Copy(merged, overrides)
	return merged
}

// IsOrphan reports whether Quorate created an object for a cluster with this name, and the object has no controller.
// It also requires the applied-hash annotation, because a user may have copied the labels.
func IsOrphan(o Object, cluster *v1alpha1.EtcdCluster) bool {
	return metav1.GetControllerOf(o) == nil && o.GetDeletionTimestamp() == nil &&
		HasLabels(o, Labels(cluster.Name)) && o.GetAnnotations()[v1alpha1.AnnotationAppliedHash] != ""
}
