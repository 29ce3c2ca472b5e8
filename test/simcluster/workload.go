package simcluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/resource"
)

// Workload plays Kubernetes for the objects of one EtcdCluster. It has no state, so a test may change the same objects.
type Workload struct {
	// Key names the EtcdCluster, and thus its StatefulSet and its PodDisruptionBudget.
	Key client.ObjectKey
	// Client has no cache.
	Client client.Client
	// Cache serves the reads that may be stale, which are those of SyncBudget and CompleteValidators. It may be Client.
	Cache client.Reader
}

// SyncBudget updates the status of the PodDisruptionBudget, without which the API server allows no eviction.
func (w Workload) SyncBudget(ctx context.Context) error {
	budget, pods := &policyv1.PodDisruptionBudget{}, &corev1.PodList{}
	if err := w.Cache.Get(ctx, w.Key, budget); err != nil {
		return client.IgnoreNotFound(err)
	}
	if err := w.listMembers(ctx, w.Cache, pods); err != nil {
		return err
	}

	status := policyv1.PodDisruptionBudgetStatus{
		ObservedGeneration: budget.Generation, ExpectedPods: int32(len(pods.Items)), DesiredHealthy: budget.Spec.MinAvailable.IntVal,
	}
	for _, pod := range pods.Items {
		if resource.IsPodAvailable(&pod) {
			status.CurrentHealthy++
		}
	}
	status.DisruptionsAllowed = max(0, status.CurrentHealthy-status.DesiredHealthy)

	if equality.Semantic.DeepEqual(budget.Status, status) {
		return nil
	}
	budget.Status = status
	return w.Client.Status().Update(ctx, budget)
}

// CompleteValidators lets the pods that validate a changed spec succeed.
func (w Workload) CompleteValidators(ctx context.Context) error {
	pods := &corev1.PodList{}
	if err := w.Cache.List(ctx, pods, client.InNamespace(w.Key.Namespace), client.MatchingLabels(resource.ValidatorSelector(w.Key.Name))); err != nil {
		return err
	}

	for _, pod := range pods.Items {
		if pod.Status.Phase == corev1.PodSucceeded {
			continue
		}
		pod.Status.Phase = corev1.PodSucceeded
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: resource.ContainerName, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Completed"}}},
		}
		if err := w.Client.Status().Update(ctx, &pod); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// listMembers lists the pods or the PVCs of the members.
func (w Workload) listMembers(ctx context.Context, reader client.Reader, into client.ObjectList) error {
	return reader.List(ctx, into, client.InNamespace(w.Key.Namespace), client.MatchingLabels(resource.Selector(w.Key.Name)))
}
