package act

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// updateMetadata writes spec.commonMetadata to PVCs and Secrets. It tries all of them, and returns the first error.
func (a *Actor) updateMetadata(ctx context.Context, s *Scope, step action.UpdateMetadata) error {
	var failures []error
	for _, name := range step.PVCs {
		failures = append(failures, a.setCommonMetadata(ctx, s, &corev1.PersistentVolumeClaim{}, name))
	}
	for _, name := range step.Secrets {
		failures = append(failures, a.setCommonMetadata(ctx, s, &corev1.Secret{}, name))
		a.InvalidateSecret(client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name})
	}
	return cmp.Or(failures...)
}

func (a *Actor) setCommonMetadata(ctx context.Context, s *Scope, live client.Object, name string) error {
	found, err := a.getLive(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: name}, live)
	if err != nil || !found || resource.HasCommonMetadata(live, s.Cluster) {
		return err
	}
	base := live.DeepCopyObject().(client.Object)
	resource.SetCommonMetadata(live, s.Cluster)
	if err := a.Patch(ctx, base, live); err != nil {
		return fmt.Errorf("label %s: %w", name, err)
	}
	return nil
}
