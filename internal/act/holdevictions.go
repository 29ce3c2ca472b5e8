package act

import (
	"context"
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/resource"
)

// holdEvictions keeps a drain from taking the quorum that remains when a ready voter is removed. The budget counts
// that voter's pod until it is not ready, so one more must stay. The observer asks for the same after the removal.
func (a *Actor) holdEvictions(ctx context.Context, s *Situation, leaving etcd.MemberName, remaining int) error {
	if !resource.Available(s.Pods[leaving]) {
		return nil
	}
	budget := &policyv1.PodDisruptionBudget{}
	if found, err := a.found(ctx, client.ObjectKeyFromObject(s.Cluster), budget); err != nil || !found {
		return err
	}
	if needed := etcd.Quorum(remaining) + 1; budget.Spec.MinAvailable == nil || budget.Spec.MinAvailable.IntValue() < needed {
		base := budget.DeepCopy()
		budget.Spec.MinAvailable, budget.Spec.MaxUnavailable = new(intstr.FromInt(needed)), nil
		if err := a.patch(ctx, base, budget); err != nil {
			return fmt.Errorf("raise the PodDisruptionBudget before %s is removed: %w", leaving, err)
		}
	}
	// An eviction that was allowed before shows in the budget first, and then in its pod.
	for name, seen := range s.Pods {
		if name == leaving || !resource.Available(seen) {
			continue
		}
		pod, err := a.livePod(ctx, s, name)
		if err != nil {
			return err
		}
		if _, evicted := budget.Status.DisruptedPods[string(name)]; evicted || pod == nil || pod.DeletionTimestamp != nil {
			return fmt.Errorf("%w: pod %q is being evicted or deleted", ErrNotYet, name)
		}
	}
	return nil
}
