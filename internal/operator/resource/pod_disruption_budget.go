package resource

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// PodDisruptionBudget builds the budget that arbitrates between node drains
// and Quorate's own restarts: a quorum of the voters stays. Learners are never
// ready, so they never count. The pod of a removed member counts for a moment, so one more stays.
//
// It returns nil for one member on a volume: a drain moves it, data and all,
// while a budget would only block the drain for ever. Without a volume a drain
// loses everything, and is blocked.
func PodDisruptionBudget(in Inputs) *policyv1.PodDisruptionBudget {
	if in.Voters <= 1 && in.Cluster.Spec.Storage.Ephemeral == nil {
		return nil
	}
	return setAppliedHash(&policyv1.PodDisruptionBudget{
		TypeMeta:   typeMeta("policy/v1", "PodDisruptionBudget"),
		ObjectMeta: meta(in.Cluster, in.Cluster.Name),
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable: new(intstr.FromInt(etcd.Quorum(in.Voters) + in.Removed)),
			Selector:     labelSelector(in.Cluster.Name),
			// A member that is not ready may be drained while the others are a quorum.
			UnhealthyPodEvictionPolicy: new(policyv1.IfHealthyBudget),
		},
	})
}

// Available reports whether the budget counts a pod: it exists, is ready, and is not being deleted.
func Available(pod *corev1.Pod) bool {
	return pod != nil && pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// BudgetForRemoval is the budget among a cluster's objects, as it shall be once a ready member is
// removed and so many voters remain. It is nil where there is none.
func BudgetForRemoval(objects []Object, remaining int) *policyv1.PodDisruptionBudget {
	for _, o := range objects {
		if budget, ok := o.(*policyv1.PodDisruptionBudget); ok {
			budget = budget.DeepCopy()
			budget.Spec.MinAvailable = new(intstr.FromInt(max(budget.Spec.MinAvailable.IntValue(), etcd.Quorum(remaining)+1)))
			budget.Annotations = nil
			return setAppliedHash(budget)
		}
	}
	return nil
}
