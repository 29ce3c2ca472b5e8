package act

import (
	"context"
	"errors"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// A quota or a policy may reject these actions for months while the cluster is steady. They therefore record their
// intent only after a dry run, so that a retry writes nothing.

var errNoNewImage = errors.New("the cluster already has the operator's member image")

// validateImage creates the pod that validates the operator's member image.
func (a *Actor) validateImage(ctx context.Context, s *Scope, step action.ValidateImage) error {
	if s.NewImageStatefulSet == nil {
		return errNoNewImage
	}
	next := a.previewStatefulSet(ctx, s.NewImageStatefulSet)
	if err := createValidator(ctx, a.DryRun, s.Cluster, next, client.DryRunAll); err != nil {
		return err
	}
	if err := a.recordIntent(ctx, s, step, func(*v1alpha1.EtcdClusterStatus) {}); err != nil {
		return err
	}
	return createValidator(ctx, a.Client, s.Cluster, next)
}

// updateImage writes the operator's member image to the pod template, and deletes the pod that validated it.
func (a *Actor) updateImage(ctx context.Context, s *Scope, step action.UpdateImage) error {
	if s.NewImageStatefulSet == nil {
		return errNoNewImage
	}
	live, err := a.getLiveStatefulSet(ctx, s)
	if err != nil {
		return err
	}
	want := resource.WithReplicas(s.NewImageStatefulSet, ptr.Deref(live.Spec.Replicas, 1))
	if err := a.checkApply(ctx, live, want); err != nil {
		if override, ok := errors.AsType[*OverrideError](err); ok {
			override.Objects = nil // The StatefulSet is intact, so only this action must wait.
		}
		return err
	}
	if err := a.recordIntent(ctx, s, step, func(*v1alpha1.EtcdClusterStatus) {}); err != nil {
		return err
	}
	if err := a.applyIfUnchanged(ctx, s, live, want); err != nil {
		return err
	}
	return a.pruneObject(ctx, s, "Pod/"+resource.ValidatorName(want))
}
