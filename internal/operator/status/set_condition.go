package status

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxConditionMessageLength is the API server's limit for the message of a condition.
const maxConditionMessageLength = 32768

// SetCondition adds or updates c in conds, with the given observed generation. The transition time changes only if the
// status does.
func SetCondition(conds *[]metav1.Condition, c metav1.Condition, generation int64, now metav1.Time) {
	c.ObservedGeneration, c.LastTransitionTime, c.Message = generation, now, bounds.Truncate(c.Message, maxConditionMessageLength)
	meta.SetStatusCondition(conds, c)
}

// ConditionStatus returns True or False.
func ConditionStatus(isTrue bool) metav1.ConditionStatus {
	if isTrue {
		return metav1.ConditionTrue
	}
	return metav1.ConditionFalse
}

// WithKstatusCondition returns a copy of conds with the kstatus condition that Flux and Helm wait on. activeType is
// Reconciling while the object is in progress, Stalled if the user must intervene, and "" if it has finished. The
// condition copies its reason and message from sourceType, which must be present, but has its own transition time.
func WithKstatusCondition(conds []metav1.Condition, activeType, sourceType string, now metav1.Time) []metav1.Condition {
	conds = slices.Clone(conds)
	c := *meta.FindStatusCondition(conds, sourceType)
	for _, conditionType := range []string{v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled} {
		if conditionType != activeType {
			meta.RemoveStatusCondition(&conds, conditionType)
			continue
		}
		c.Type, c.Status, c.LastTransitionTime = activeType, metav1.ConditionTrue, now
		meta.SetStatusCondition(&conds, c)
	}
	return conds
}

// dependencyGracePeriod is how long a backup, schedule or restore may wait for a cluster, a quorum or a node before it
// is stalled. The cluster may be applied a moment later, and an autoscaler may add a node.
const dependencyGracePeriod = 5 * time.Minute

// StalledAfterGracePeriod returns Reconciling until sourceType has had its status for dependencyGracePeriod, and then Stalled.
func StalledAfterGracePeriod(conds []metav1.Condition, sourceType string, now metav1.Time) string {
	if now.Sub(meta.FindStatusCondition(conds, sourceType).LastTransitionTime.Time) < dependencyGracePeriod {
		return v1alpha1.ConditionReconciling
	}
	return v1alpha1.ConditionStalled
}
