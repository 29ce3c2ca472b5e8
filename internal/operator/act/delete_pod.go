package act

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// recreatePods deletes pods that run no voter. It reads each pod again first, and skips a pod of a formed cluster that
// has started since the observation.
func (a *Actor) recreatePods(ctx context.Context, s *Scope, step action.RecreatePods) error {
	for _, name := range step.Members {
		observed := s.Pods[name]
		if observed == nil {
			continue
		}
		pod := &corev1.Pod{}
		if err := a.APIReader.Get(ctx, client.ObjectKeyFromObject(observed), pod); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read pod %q: %w", observed.Name, err)
		} else if err != nil || pod.UID != observed.UID {
			continue
		}
		if s.Cluster.Status.ClusterID != "" && isMemberRunning(pod) && !a.isEtcdUnstarted(ctx, s, name) {
			continue
		}
		if err := a.Client.Delete(ctx, pod, PreconditionsFor(pod)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete pod %q: %w", pod.Name, err)
		}
	}
	return nil
}

// isEtcdUnstarted reports whether the agent confirms that it has not started etcd, either because it refuses to or
// because its volume is empty.
func (a *Actor) isEtcdUnstarted(ctx context.Context, s *Scope, name etcd.MemberName) bool {
	report, err := a.fetchReport(ctx, s, name)
	return err == nil && (report.State == memberapi.StateRefused || report.State == memberapi.StateWaiting)
}

func isMemberRunning(pod *corev1.Pod) bool {
	return podstatus.Container(pod, resource.ContainerName).State.Running != nil
}

// forceDeletePod force-deletes a pod after a live read has confirmed that its node no longer exists. No kubelet is
// left to terminate such a pod.
func (a *Actor) forceDeletePod(ctx context.Context, s *Scope, step action.ForceDeletePod) error {
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil || pod == nil {
		return err
	}
	if pod.Spec.NodeName == "" {
		return fmt.Errorf("pod %q was never on a node", pod.Name)
	}
	exists, err := a.getLive(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, &corev1.Node{})
	if err != nil {
		return err
	}
	if exists {
		return fmt.Errorf("node %q exists", pod.Spec.NodeName)
	}
	return a.deleteIfUnchanged(ctx, pod, client.GracePeriodSeconds(0))
}
