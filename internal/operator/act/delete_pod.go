package act

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// recreatePods deletes pods that hold no voter. Each is read again first: one that
// has started meanwhile in a formed cluster stays.
func (a *Actor) recreatePods(ctx context.Context, s *Scope, step action.RecreatePods) error {
	for _, name := range step.Members {
		seen := s.Pods[name]
		if seen == nil {
			continue
		}
		pod := &corev1.Pod{}
		if err := a.Live.Get(ctx, client.ObjectKeyFromObject(seen), pod); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read pod %q: %w", seen.Name, err)
		} else if err != nil || pod.UID != seen.UID {
			continue
		}
		if s.Cluster.Status.ClusterID != "" && running(pod) && !a.etcdNotStarted(ctx, s, name) {
			continue
		}
		if err := a.Client.Delete(ctx, pod, asRead(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete pod %q: %w", pod.Name, err)
		}
	}
	return nil
}

// etcdNotStarted reports whether the agent that runs in a pod has not started etcd, by its own
// word: it refuses to, or its volume is empty.
func (a *Actor) etcdNotStarted(ctx context.Context, s *Scope, name etcd.MemberName) bool {
	report, err := a.report(ctx, s, name)
	return err == nil && (report.State == memberapi.StateRefused || report.State == memberapi.StateWaiting)
}

func running(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.State.Running != nil })
}

// forceDeletePod deletes a pod by force, once a live read says that its node does not
// exist: nobody is left to stop it.
func (a *Actor) forceDeletePod(ctx context.Context, s *Scope, step action.ForceDeletePod) error {
	pod, err := a.livePod(ctx, s, step.Name)
	if err != nil || pod == nil {
		return err
	}
	if pod.Spec.NodeName == "" {
		return fmt.Errorf("pod %q was never on a node", pod.Name)
	}
	exists, err := a.found(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, &corev1.Node{})
	if err != nil {
		return err
	}
	if exists {
		return fmt.Errorf("node %q exists", pod.Spec.NodeName)
	}
	return a.deleteAsRead(ctx, pod, client.GracePeriodSeconds(0))
}
