package resource

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// DiffPVCTemplate describes how the volume claim template of a live StatefulSet differs from the spec. If the spec
// sets no storage class, a class that admission chose matches.
func DiffPVCTemplate(c *v1alpha1.EtcdCluster, live *appsv1.StatefulSet) string {
	var diffs []string
	for _, t := range live.Spec.VolumeClaimTemplates {
		if t.Name != PVCTemplateName(Epoch(c)) {
			continue
		}
		want := c.Spec.Storage
		if have := t.Spec.Resources.Requests[corev1.ResourceStorage]; want.Size.Cmp(have) != 0 {
			diffs = append(diffs, fmt.Sprintf("storage.size is %s, the template says %s", &want.Size, &have))
		}
		namesClass := want.StorageClassName != nil || metav1.HasAnnotation(t.ObjectMeta, annotationRequestedClass)
		if have := t.Spec.StorageClassName; namesClass && !ptr.Equal(want.StorageClassName, have) && !RequestedSpecClass(c, &t) {
			diffs = append(diffs, fmt.Sprintf("storage.storageClassName is %s, the template says %s", formatClass(want.StorageClassName), formatClass(have)))
		}
		if !HasCommonMetadata(&t, c) {
			diffs = append(diffs, "commonMetadata has changed")
		}
	}
	return strings.Join(diffs, "; ")
}

func formatClass(name *string) string { return cmp.Or(ptr.Deref(name, "none"), `""`) }

// WasNeverBound reports whether a PVC comes from the cluster's claim template and cannot lead to data. Being Pending
// is not enough: a PVC that a backup tool restores is Pending too, but has a member's annotations or names its source.
func WasNeverBound(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim) bool {
	wasUsed := slices.ContainsFunc([]string{
		v1alpha1.AnnotationFormed, v1alpha1.AnnotationMember, v1alpha1.AnnotationJoining, v1alpha1.AnnotationForeign, v1alpha1.AnnotationSuperseded,
		"pv.kubernetes.io/bind-completed",
	}, func(key string) bool { return pvc.Annotations[key] != "" })
	hasSource := pvc.Spec.VolumeName != "" || pvc.Spec.Selector != nil || pvc.Spec.DataSource != nil || pvc.Spec.DataSourceRef != nil
	return pvc.Status.Phase == corev1.ClaimPending && !wasUsed && !hasSource && HasLabels(pvc, CacheLabels(c.Name))
}

// keepVolumeSize returns the cluster with spec.storage.size raised to the size that all of its volumes have reached.
// The database may already need that size, so neither the default quota nor the volume of a new member may be smaller.
func (p LiveState) keepVolumeSize(c *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	if p.SmallestRequest == nil {
		return c
	}
	sizes := []resource.Quantity{*p.SmallestRequest}
	if p.SmallestCapacity != nil {
		sizes = append(sizes, *p.SmallestCapacity) // An expansion may never finish.
	}
	// Only the spec raises a live claim template. Otherwise the size would flap while the smallest volume is replaced.
	if p.StatefulSet != nil && UsesCurrentEpoch(c, p.StatefulSet) {
		for _, t := range p.StatefulSet.Spec.VolumeClaimTemplates {
			sizes = append(sizes, *t.Spec.Resources.Requests.Storage())
		}
	}
	minSize := slices.MinFunc(sizes, func(a, b resource.Quantity) int { return a.Cmp(b) })
	if minSize.Cmp(c.Spec.Storage.Size) <= 0 {
		return c
	}
	c = c.DeepCopy()
	c.Spec.Storage.Size = minSize
	return c
}

// UsesCurrentEpoch reports whether a StatefulSet creates PVCs for the cluster's current epoch. A StatefulSet without
// volume claim templates matches every epoch.
func UsesCurrentEpoch(c *v1alpha1.EtcdCluster, live *appsv1.StatefulSet) bool {
	return !slices.ContainsFunc(live.Spec.VolumeClaimTemplates, func(t corev1.PersistentVolumeClaim) bool { return t.Name != PVCTemplateName(Epoch(c)) })
}

// HasDesiredPVCOwner reports whether a PVC has the correct owner: this EtcdCluster if spec.storage.whenDeleted is
// Delete, and otherwise no EtcdCluster.
func HasDesiredPVCOwner(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim) bool {
	owned := false
	for _, ref := range pvc.OwnerReferences {
		if ref.Kind != v1alpha1.KindEtcdCluster {
			continue
		}
		if ref.UID != c.UID {
			return false
		}
		owned = true
	}
	return owned == (len(VolumeOwnerRefs(c)) > 0)
}

// OldPVCNeedsOwner reports whether a PVC from before a restore should be deleted with the EtcdCluster, but has no
// owner reference. It returns false for a PVC that no restore has annotated, or that has any owner.
func OldPVCNeedsOwner(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim) bool {
	markedByRestore := pvc.Annotations[v1alpha1.AnnotationSuperseded] != "" || pvc.Annotations[v1alpha1.AnnotationKeptUntil] != ""
	return len(VolumeOwnerRefs(c)) > 0 && markedByRestore && ParsePVCEpoch(c.Name, pvc.Name) < Epoch(c) &&
		len(pvc.OwnerReferences) == 0 && pvc.DeletionTimestamp == nil
}
