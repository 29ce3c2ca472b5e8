package act

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// expandVolumes asks for larger volumes. None is ever asked to shrink.
func (a *Actor) expandVolumes(ctx context.Context, s *Scope, step action.ExpandVolumes) error {
	size := *resource.NewQuantity(step.Size, resource.BinarySI)
	var errs []error
	for name, seen := range s.Claims {
		if slices.Contains(step.Claims, seen.Name) {
			errs = append(errs, a.growClaim(ctx, s, name, size))
		}
	}
	return errors.Join(errs...)
}

func (a *Actor) growClaim(ctx context.Context, s *Scope, name etcd.MemberName, size resource.Quantity) error {
	claim, err := a.liveClaim(ctx, s, name)
	if err != nil || claim == nil || claim.DeletionTimestamp != nil {
		return err
	}
	if have := claim.Spec.Resources.Requests[corev1.ResourceStorage]; have.Cmp(size) >= 0 {
		return nil
	}
	base := claim.DeepCopy()
	claim.Spec.Resources.Requests[corev1.ResourceStorage] = size
	if err := a.patch(ctx, base, claim); err != nil {
		return fmt.Errorf("grow claim %s: %w", claim.Name, err)
	}
	return nil
}
