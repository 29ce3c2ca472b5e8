package resource

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// PodDisruptionBudget builds the budget that keeps a quorum of voters available during node drains and Quorate's own
// restarts. Learners are never ready, so they never count. The pod of a removed member counts briefly, so minAvailable
// is raised for it.
//
// It returns nil for a single member. A drain moves that member with its data, and a budget would block the
// drain forever.
func PodDisruptionBudget(in Inputs) *policyv1.PodDisruptionBudget {
	if in.Voters <= 1 {
		return nil
	}
	minAvailable := etcd.Quorum(in.Voters) + in.RemovedReadyPods
	if in.SerialEvictions {
		minAvailable = max(minAvailable, in.Voters-1)
	}
	return setAppliedHash(&policyv1.PodDisruptionBudget{
		TypeMeta:   typeMeta("policy/v1", "PodDisruptionBudget"),
		ObjectMeta: ownedObjectMeta(in.Cluster, in.Cluster.Name),
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable: new(intstr.FromInt(minAvailable)),
			Selector:     labelSelector(in.Cluster.Name),
			// An unready member may be evicted while the ready members form a quorum.
			UnhealthyPodEvictionPolicy: new(policyv1.IfHealthyBudget),
		},
	})
}

// IsPodAvailable reports whether the budget counts a pod: it exists, is ready, and is not being deleted.
func IsPodAvailable(pod *corev1.Pod) bool {
	return pod != nil && pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// BudgetForRemoval returns a copy of the PodDisruptionBudget in objects, raised to a quorum of the remaining voters
// plus the ready pod of the removed member. It returns nil if objects has no budget.
func BudgetForRemoval(objects []Object, remainingVoters int) *policyv1.PodDisruptionBudget {
	for _, o := range objects {
		if budget, ok := o.(*policyv1.PodDisruptionBudget); ok {
			budget = budget.DeepCopy()
			budget.Spec.MinAvailable = new(intstr.FromInt(max(budget.Spec.MinAvailable.IntValue(), etcd.Quorum(remainingVoters)+1)))
			return setAppliedHash(budget)
		}
	}
	return nil
}
