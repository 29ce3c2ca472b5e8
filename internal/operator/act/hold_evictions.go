package act

import (
	"context"
	"errors"
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// holdEvictions prevents a node drain from breaking the quorum that remains after a ready voter is removed. The
// PodDisruptionBudget counts that voter's pod until it becomes unready, so it must require one more pod. The observer
// renders the same budget after the removal.
func (a *Actor) holdEvictions(ctx context.Context, s *Scope, step action.RemoveMember, remainingVoters int) error {
	leaving := step.Name
	raisedBudget := resource.BudgetForRemoval(s.DesiredObjects, remainingVoters)
	if raisedBudget == nil || !resource.IsPodAvailable(s.Pods[leaving]) {
		return nil
	}
	err := a.applyObject(ctx, s, raisedBudget, false)
	switch _, overridden := errors.AsType[*OverrideError](err); {
	case overridden && step.BudgetOverridden, apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err):
		// Admission policies often reject a budget that allows no eviction. Waiting would keep a corrupt member forever.
		log.FromContext(ctx).Info("the PodDisruptionBudget may not be raised for a removal", "member", leaving, "cause", err.Error())
	case err != nil:
		return fmt.Errorf("raise the PodDisruptionBudget before %s is removed: %w", leaving, err)
	}
	budget := &policyv1.PodDisruptionBudget{}
	if _, err := a.getLive(ctx, client.ObjectKeyFromObject(raisedBudget), budget); err != nil {
		return err
	}
	// An eviction that was already allowed appears first in the budget's status, and only later on the pod.
	for name, observed := range s.Pods {
		if name == leaving || !resource.IsPodAvailable(observed) {
			continue
		}
		pod, err := a.getLivePod(ctx, s, name)
		if err != nil {
			return err
		}
		if _, evicted := budget.Status.DisruptedPods[string(name)]; evicted || pod == nil || pod.DeletionTimestamp != nil {
			return NotYetf("pod %q is being evicted or deleted", name)
		}
	}
	return nil
}
