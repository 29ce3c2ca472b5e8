package act

import (
	"context"
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/resource"
)

// holdEvictions keeps a drain from taking the quorum that remains when a ready voter is removed. The budget counts
// that voter's pod until it is not ready, so one more must stay. The observer asks for the same after the removal.
func (a *Actor) holdEvictions(ctx context.Context, s *Scope, leaving etcd.MemberName, remaining int) error {
	raised := resource.BudgetForRemoval(s.Wanted, remaining)
	if raised == nil || !resource.Available(s.Pods[leaving]) {
		return nil
	}
	switch err := a.applyOne(ctx, s.Cluster, raised); {
	case apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err):
		// Policies often refuse a budget that allows no eviction. To wait would keep a corrupt member for ever.
		log.FromContext(ctx).Info("the PodDisruptionBudget may not be raised for a removal", "member", leaving, "cause", err.Error())
	case err != nil:
		return fmt.Errorf("raise the PodDisruptionBudget before %s is removed: %w", leaving, err)
	}
	budget := &policyv1.PodDisruptionBudget{}
	if _, err := a.found(ctx, client.ObjectKeyFromObject(raised), budget); err != nil {
		return err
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
			return notYetf("pod %q is being evicted or deleted", name)
		}
	}
	return nil
}
