package act

import (
	"context"
	"fmt"

	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plan"
)

// restartMember evicts the very pod that was seen, once the cluster itself has
// answered that its member is still the one: the budget arbitrates between us
// and whoever drains nodes.
func (a *Actor) restartMember(ctx context.Context, s *Situation, action plan.RestartMember) error {
	if _, _, err := a.listed(ctx, s, action.Name, action.ID); err != nil {
		return err
	}
	pod, err := a.livePod(ctx, s, action.Name)
	if err != nil || pod == nil || pod.DeletionTimestamp != nil {
		return err
	}
	eviction := &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name},
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	}
	err = a.Client.SubResource("eviction").Create(ctx, pod, eviction)
	switch {
	case apierrors.IsTooManyRequests(err):
		return fmt.Errorf("%w: the PodDisruptionBudget does not let pod %q go: %w", ErrNotYet, pod.Name, err)
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("evict pod %q: %w", pod.Name, err)
	default:
		return nil
	}
}
