package resource

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// staleClaims says how the claim template of a live StatefulSet differs from
// what the spec asks for. Without a class in the spec every class will do.
func staleClaims(c *v1alpha1.EtcdCluster, live *appsv1.StatefulSet) string {
	var found []string
	for _, t := range live.Spec.VolumeClaimTemplates {
		if t.Name != ClaimTemplate(Epoch(c)) {
			continue
		}
		want := c.Spec.Storage
		if have := t.Spec.Resources.Requests[corev1.ResourceStorage]; want.Size != nil && want.Size.Cmp(have) != 0 {
			found = append(found, fmt.Sprintf("storage.size is %s, the template says %s", want.Size, &have))
		}
		if have := t.Spec.StorageClassName; want.StorageClassName != nil && *want.StorageClassName != ptr.Deref(have, "") {
			found = append(found, fmt.Sprintf("storage.storageClassName is %s, the template says %s", *want.StorageClassName, ptr.Deref(have, "none")))
		}
	}
	return strings.Join(found, "; ")
}

// keepVolumeSize returns the cluster with spec.storage.size raised to the size that all of its volumes have reached.
// The database may already need that size, so neither the default quota nor the volume of a new member may be smaller.
func (p Present) keepVolumeSize(c *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	if c.Spec.Storage.Size == nil || p.SmallestRequest == nil {
		return c
	}
	sizes := []resource.Quantity{*p.SmallestRequest}
	if p.Smallest != nil {
		sizes = append(sizes, *p.Smallest) // an expansion may never finish
	}
	// Only the spec raises a live claim template. Otherwise the size would flap while the smallest volume is replaced.
	if p.StatefulSet != nil && OfEpoch(c, p.StatefulSet) {
		for _, t := range p.StatefulSet.Spec.VolumeClaimTemplates {
			sizes = append(sizes, *t.Spec.Resources.Requests.Storage())
		}
	}
	reached := slices.MinFunc(sizes, func(a, b resource.Quantity) int { return a.Cmp(b) })
	if reached.Cmp(*c.Spec.Storage.Size) <= 0 {
		return c
	}
	c = c.DeepCopy()
	c.Spec.Storage.Size = &reached
	return c
}

// OfEpoch reports whether a StatefulSet makes volumes of the epoch that its cluster
// is in. One without volumes is of any.
func OfEpoch(c *v1alpha1.EtcdCluster, live *appsv1.StatefulSet) bool {
	return !slices.ContainsFunc(live.Spec.VolumeClaimTemplates, func(t corev1.PersistentVolumeClaim) bool { return t.Name != ClaimTemplate(Epoch(c)) })
}

// ClaimOwned reports whether a claim has the owner that it shall have: the
// EtcdCluster where the volumes go with it, otherwise no EtcdCluster.
func ClaimOwned(c *v1alpha1.EtcdCluster, claim *corev1.PersistentVolumeClaim) bool {
	owned := false
	for _, ref := range claim.OwnerReferences {
		if ref.Kind != v1alpha1.KindEtcdCluster {
			continue
		}
		if ref.UID != c.UID {
			return false
		}
		owned = true
	}
	return owned == (len(RetainedOwners(c)) > 0)
}

// OldClaimUnowned reports whether a restore has left a claim behind that is to go with the
// EtcdCluster, and would stay. One that somebody else has made, or owns, is not.
func OldClaimUnowned(c *v1alpha1.EtcdCluster, claim *corev1.PersistentVolumeClaim) bool {
	left := claim.Annotations[v1alpha1.AnnotationSuperseded] != "" || claim.Annotations[v1alpha1.AnnotationKeptUntil] != ""
	return len(RetainedOwners(c)) > 0 && left && EpochOf(c.Name, claim.Name) < Epoch(c) &&
		len(claim.OwnerReferences) == 0 && claim.DeletionTimestamp == nil
}
