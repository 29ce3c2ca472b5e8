package act

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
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

// validateSpec creates the pod that validates the new settings.
func (a *Actor) validateSpec(ctx context.Context, s *Scope, _ action.ValidateSpec) error {
	if s.NextStatefulSet == nil {
		return fmt.Errorf("nothing has changed")
	}
	return createValidator(ctx, a.Client, s.Cluster, a.previewStatefulSet(ctx, s.NextStatefulSet))
}

// createValidator creates the pod that validates next. If admission rejects the pod, it retries with the resources or
// the metadata of a member pod.
func createValidator(ctx context.Context, writer client.Writer, c *v1alpha1.EtcdCluster, next *appsv1.StatefulSet, options ...client.CreateOption) error {
	create := func(pod *corev1.Pod) error {
		_, err := createCopy(ctx, writer, pod, options...)
		return client.IgnoreAlreadyExists(err)
	}
	pod := resource.Validator(c, next)
	err := create(pod)
	if admission.IsLimitRangeViolation(err) {
		pod = resource.WithMemberResources(pod, c)
		err = create(pod)
	}
	if admission.IsPolicyRejection(err) {
		err = create(resource.WithUserMetadata(pod, c))
	}
	if err != nil {
		return fmt.Errorf("start pod %q: %w", pod.Name, err)
	}
	return nil
}

// updateTemplate updates the StatefulSet's pod template to match the spec. It uses optimistic locking and keeps the
// live replica count.
func (a *Actor) updateTemplate(ctx context.Context, s *Scope, _ action.UpdateTemplate) error {
	if s.NextStatefulSet == nil {
		return fmt.Errorf("nothing has changed")
	}
	live, err := a.getLiveStatefulSet(ctx, s)
	if err != nil {
		return err
	}
	return a.applyIfUnchanged(ctx, s, live, resource.WithReplicas(s.NextStatefulSet, ptr.Deref(live.Spec.Replicas, 1)))
}

// restartMember evicts the observed pod, after a fresh member list has confirmed the member's identity. With an
// eviction, the PodDisruptionBudget arbitrates between this restart and node drains.
func (a *Actor) restartMember(ctx context.Context, s *Scope, step action.RestartMember) error {
	if _, _, err := a.fetchMember(ctx, s, step.Name, step.ID); err != nil {
		return err
	}
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil || pod == nil || pod.DeletionTimestamp != nil {
		return err
	}
	eviction := &policyv1.Eviction{
		Namespace: pod.Namespace, Name: pod.Name,
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	}
	err = a.Client.SubResource("eviction").Create(ctx, pod, eviction)
	switch {
	case apierrors.IsTooManyRequests(err):
		return NotYetf("the PodDisruptionBudget does not let pod %q go: %w", pod.Name, err)
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("evict pod %q: %w", pod.Name, err)
	default:
		return nil
	}
}

// updatePod updates a running pod: first its resources, then its labels and annotations. One annotation records the
// applied values, so an interrupted update is repeated. If the API server rejects the resize, updatePod annotates the
// pod with the error, which leads to a restart.
func (a *Actor) updatePod(ctx context.Context, s *Scope, step action.UpdatePod) error {
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil || pod == nil {
		return err
	}
	buildUpdatedPod := resource.WithUpdatedMetadata
	if err := a.resizePod(ctx, s, pod); requiresNewPod(err) {
		buildUpdatedPod = func(pod *corev1.Pod, spec v1alpha1.EtcdClusterSpec) *corev1.Pod {
			return resource.WithResizeRejection(pod, spec, err.Error())
		}
	} else if err != nil {
		return err
	}
	if err := a.Patch(ctx, pod, buildUpdatedPod(pod, s.Cluster.Spec)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("label pod %q: %w", pod.Name, err)
	}
	return nil
}

// resizePod changes the resources of the member container in place, and updates pod with the API server's response.
func (a *Actor) resizePod(ctx context.Context, s *Scope, pod *corev1.Pod) error {
	if !resource.NeedsResize(pod, s.Cluster.Spec) {
		return nil
	}
	sts, err := a.getLiveStatefulSet(ctx, s)
	if err != nil {
		return err
	}
	want := resource.AdmittedResources(sts, s.Cluster.Spec)
	for _, c := range pod.Spec.Containers {
		if c.Name == resource.ContainerName && containsResources(c.Resources.Requests, want.Requests) && containsResources(c.Resources.Limits, want.Limits) {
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

// requiresNewPod reports whether a resize error means that only a new pod can get the requested resources. A restart
// does not help against a missing permission, a ResourceQuota or a LimitRange: the new pod would be rejected too.
func requiresNewPod(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsForbidden(err) &&
		!admission.IsQuotaExceeded(err) && !admission.IsLimitRangeViolation(err) &&
		!strings.Contains(err.Error(), "cannot patch resource")
}

func containsResources(have, want corev1.ResourceList) bool {
	for name, amount := range want {
		if !equality.Semantic.DeepEqual(have[name], amount) {
			return false
		}
	}
	return true
}
