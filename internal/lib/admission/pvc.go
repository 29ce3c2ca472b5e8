package admission

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// CheckPVC predicts whether a PVC of the given size and StorageClass can be created after the old PVC is deleted. The
// result is calculated, because a dry run would need permission to create PVCs.
func (f *Forecast) CheckPVC(old *corev1.PersistentVolumeClaim, size resource.Quantity, class *string) Verdict {
	if message := f.CheckPVCLimitRanges(size); message != "" {
		return Verdict{PVCBreaksLimitRange, message}
	}
	needed, freed, oldRequests := Usage{}, Usage{}, old.Spec.Resources.Requests.DeepCopy()
	capAmounts(oldRequests)
	needed.AddPVCs(1, size, class)
	freed.AddPVCs(1, *oldRequests.Storage(), old.Spec.StorageClassName)
	needed.addResources(-1, corev1.ResourceList(freed))
	if message := f.checkPVCQuotas(needed); message != "" {
		return Verdict{ExceedsQuota, message}
	}
	return Verdict{Outcome: Accepted}
}

// checkPVCQuotas returns a message about the first quota that applies to member PVCs and would be exceeded, or "" if
// there is none.
func (f *Forecast) checkPVCQuotas(needed Usage) string {
	for _, q := range f.quotas {
		if message := checkQuota(q, needed); message != "" && appliesToMemberPVCs(q) {
			return message
		}
	}
	return ""
}

// CheckPVCLimitRanges returns a message about the first LimitRange that forbids creating or updating a PVC of the
// requested size, or "" if there is none.
func (f *Forecast) CheckPVCLimitRanges(requested resource.Quantity) string {
	requests := corev1.ResourceList{corev1.ResourceStorage: requested}
	capAmounts(requests)
	size := requests.Storage()
	for _, r := range f.limitRanges {
		for _, item := range r.Spec.Limits {
			minSize, maxSize := item.Min.Storage(), item.Max.Storage()
			switch {
			case item.Type != corev1.LimitTypePersistentVolumeClaim:
			case size.Cmp(*minSize) < 0:
				return fmt.Sprintf("LimitRange %q refuses a PVC of %s: its minimum is %s", r.Name, size, minSize)
			case !maxSize.IsZero() && size.Cmp(*maxSize) > 0:
				return fmt.Sprintf("LimitRange %q refuses a PVC of %s: its maximum is %s", r.Name, size, maxSize)
			}
		}
	}
	return ""
}
