package act

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// validateSpec starts the pod that asks the image to come. Where it is refused, one that is more like a member may pass.
func (a *Actor) validateSpec(ctx context.Context, s *Scope, step action.ValidateSpec) error {
	if s.Next == nil {
		return fmt.Errorf("nothing has changed")
	}
	pod := resource.Validator(s.Cluster, step.Wanted, s.Next)
	err := a.create(ctx, pod)
	if admission.ByLimitRange(err) {
		pod = resource.WithMemberResources(pod, s.Cluster)
		err = a.create(ctx, pod)
	}
	if admission.ByPolicy(err) {
		err = a.create(ctx, resource.WithUserMetadata(pod, s.Cluster))
	}
	if err != nil {
		return fmt.Errorf("start pod %q: %w", pod.Name, err)
	}
	return nil
}

// updateTemplate makes the StatefulSet's template what the spec asks for, upon the
// very one that was read, with as many pods as that runs.
func (a *Actor) updateTemplate(ctx context.Context, s *Scope, _ action.UpdateTemplate) error {
	if s.Next == nil {
		return fmt.Errorf("nothing has changed")
	}
	live, err := a.liveSet(ctx, s)
	if err != nil {
		return err
	}
	return a.applyUpon(ctx, live, resource.WithReplicas(s.Next, ptr.Deref(live.Spec.Replicas, 1)))
}

// restartMember evicts the very pod that was seen, once the cluster itself has
// answered that its member is still the one: the budget arbitrates between us
// and whoever drains nodes.
func (a *Actor) restartMember(ctx context.Context, s *Scope, step action.RestartMember) error {
	if _, _, err := a.listed(ctx, s, step.Name, step.ID); err != nil {
		return err
	}
	pod, err := a.livePod(ctx, s, step.Name)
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
		return notYetf("the PodDisruptionBudget does not let pod %q go: %w", pod.Name, err)
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("evict pod %q: %w", pod.Name, err)
	default:
		return nil
	}
}

// updatePod changes resources first, then labels and annotations, among them the
// one that says what the pod has: cut short in between, it is done again. Where
// the API server refuses the resources the pod is told so, and restarts for them.
func (a *Actor) updatePod(ctx context.Context, s *Scope, step action.UpdatePod) error {
	pod, err := a.livePod(ctx, s, step.Name)
	if err != nil || pod == nil {
		return err
	}
	next := resource.Adjusted
	if err := a.resizePod(ctx, pod, resource.Resources(s.Cluster.Spec)); refusesResize(err) {
		next = func(pod *corev1.Pod, spec v1alpha1.EtcdClusterSpec) *corev1.Pod {
			return resource.ResizeRefused(pod, spec, err.Error())
		}
	} else if err != nil {
		return err
	}
	if err := a.patch(ctx, pod, next(pod, s.Cluster.Spec)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("label pod %q: %w", pod.Name, err)
	}
	return nil
}

// resizePod changes the resources of the member's container, and notes the pod's
// new version in it.
func (a *Actor) resizePod(ctx context.Context, pod *corev1.Pod, want corev1.ResourceRequirements) error {
	for _, c := range pod.Spec.Containers {
		if c.Name == resource.ContainerName && holds(c.Resources.Requests, want.Requests) && holds(c.Resources.Limits, want.Limits) {
			return nil
		}
	}
	containers := []corev1.Container{{Name: resource.ContainerName, Resources: want}}
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"containers": containers}})
	if err != nil {
		return fmt.Errorf("encode resources: %w", err)
	}
	err = a.Client.SubResource("resize").Patch(ctx, pod, client.RawPatch(types.StrategicMergePatchType, patch), client.FieldOwner(FieldManager))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("resize pod %q: %w", pod.Name, err)
	}
	return nil
}

// refusesResize reports whether only a new pod can get what was asked for. That is no help against
// a right that we lack, a ResourceQuota or a LimitRange: the new pod would be refused too.
func refusesResize(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsForbidden(err) && !admission.ByQuota(err) && !admission.ByLimitRange(err) &&
		!strings.Contains(err.Error(), "cannot patch resource")
}

func holds(have, want corev1.ResourceList) bool {
	for name, amount := range want {
		if !equality.Semantic.DeepEqual(have[name], amount) {
			return false
		}
	}
	return true
}
