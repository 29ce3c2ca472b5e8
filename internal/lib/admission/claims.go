package admission

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// CheckClaim says whether a PVC of that size and class can be created once the old one is deleted.
// It is calculated: a dry run would need the right to create PVCs.
func (f *Forecast) CheckClaim(old *corev1.PersistentVolumeClaim, size resource.Quantity, class *string) Verdict {
	if why := f.ClaimRefused(size); why != "" {
		return Verdict{ClaimBreaksLimitRange, why}
	}
	needed, freed, held := Usage{}, Usage{}, old.Spec.Resources.Requests.DeepCopy()
	capAmounts(held)
	needed.AddClaims(1, size, class)
	freed.AddClaims(1, *held.Storage(), old.Spec.StorageClassName)
	needed.addEach(-1, corev1.ResourceList(freed))
	if why := f.claimsLack(needed); why != "" {
		return Verdict{ExceedsQuota, why}
	}
	return Verdict{Outcome: Accepted}
}

// claimsLack says which quota for the PVCs of members has no room; empty if all have.
func (f *Forecast) claimsLack(needed Usage) string {
	for _, q := range f.quotas {
		if why := lacks(q, needed); why != "" && countsClaims(q) {
			return why
		}
	}
	return ""
}

// ClaimRefused says which LimitRange lets nobody create or update a PVC of that size; empty if none does.
func (f *Forecast) ClaimRefused(requested resource.Quantity) string {
	claim := corev1.ResourceList{corev1.ResourceStorage: requested}
	capAmounts(claim)
	size := claim.Storage()
	for _, r := range f.ranges {
		for _, item := range r.Spec.Limits {
			least, most := item.Min.Storage(), item.Max.Storage()
			switch {
			case item.Type != corev1.LimitTypePersistentVolumeClaim:
			case size.Cmp(*least) < 0:
				return fmt.Sprintf("LimitRange %q refuses a PVC of %s: its minimum is %s", r.Name, size, least)
			case !most.IsZero() && size.Cmp(*most) > 0:
				return fmt.Sprintf("LimitRange %q refuses a PVC of %s: its maximum is %s", r.Name, size, most)
			}
		}
	}
	return ""
}
