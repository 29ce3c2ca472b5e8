package status

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// forWaiters returns conditions with the one by which Flux and Helm learn that an object has
// not come to its end (Reconciling), or that a person is needed (Stalled); with neither it is
// finished. It says what the condition says that it is made from.
func forWaiters(all []metav1.Condition, kind string, c metav1.Condition) []metav1.Condition {
	all = slices.Clone(all)
	for _, one := range []string{v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled} {
		if one != kind {
			meta.RemoveStatusCondition(&all, one)
			continue
		}
		c.Type, c.Status = kind, metav1.ConditionTrue
		meta.SetStatusCondition(&all, c)
	}
	return all
}
