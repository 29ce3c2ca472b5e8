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

// expandVolumes raises the storage requests of PVCs. It never lowers a request.
func (a *Actor) expandVolumes(ctx context.Context, s *Scope, step action.ExpandVolumes) error {
	size := *resource.NewQuantity(step.SizeBytes, resource.BinarySI)
	var errs []error
	for name, observed := range s.PVCs {
		if slices.Contains(step.PVCs, observed.Name) {
			errs = append(errs, a.expandPVC(ctx, s, name, size))
		}
	}
	return errors.Join(errs...)
}

func (a *Actor) expandPVC(ctx context.Context, s *Scope, name etcd.MemberName, size resource.Quantity) error {
	pvc, err := a.getLivePVC(ctx, s, name)
	if err != nil || pvc == nil || pvc.DeletionTimestamp != nil {
		return err
	}
	if have := pvc.Spec.Resources.Requests[corev1.ResourceStorage]; have.Cmp(size) >= 0 {
		return nil
	}
	base := pvc.DeepCopy()
	pvc.Spec.Resources.Requests[corev1.ResourceStorage] = size
	if err := a.Patch(ctx, base, pvc); err != nil {
		return fmt.Errorf("grow claim %s: %w", pvc.Name, err)
	}
	return nil
}
