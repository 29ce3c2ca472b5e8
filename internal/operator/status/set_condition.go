package status

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxMessage is what the API server accepts in a condition.
const maxMessage = 32768

// setCondition writes a condition of a generation. It keeps its transition time if its status stays.
func setCondition(all *[]metav1.Condition, c metav1.Condition, generation int64, now metav1.Time) {
	c.ObservedGeneration, c.LastTransitionTime, c.Message = generation, now, bounds.Cut(c.Message, maxMessage)
	meta.SetStatusCondition(all, c)
}

func statusOf(is bool) metav1.ConditionStatus {
	if is {
		return metav1.ConditionTrue
	}
	return metav1.ConditionFalse
}

// forWaiters returns conditions with the one by which Flux and Helm learn that an object has
// not come to its end (Reconciling), or that a person is needed (Stalled); with neither it is
// finished. It says what the condition of type from says, and has a transition time of its own.
func forWaiters(all []metav1.Condition, kind, from string, now metav1.Time) []metav1.Condition {
	all = slices.Clone(all)
	c := *meta.FindStatusCondition(all, from)
	for _, one := range []string{v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled} {
		if one != kind {
			meta.RemoveStatusCondition(&all, one)
			continue
		}
		c.Type, c.Status, c.LastTransitionTime = kind, metav1.ConditionTrue, now
		meta.SetStatusCondition(&all, c)
	}
	return all
}
