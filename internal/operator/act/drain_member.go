package act

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// leaveService removes pods from the client Service, and records the time in an annotation.
func (a *Actor) leaveService(ctx context.Context, s *Scope, step action.LeaveService) error {
	for _, name := range step.Members {
		a.drainEarly(ctx, s, name)
	}

	return a.patchPods(ctx, s, step.Members, func(pod *corev1.Pod) {
		if pod.Labels[v1alpha1.LabelServing] == "false" && pod.Annotations[v1alpha1.AnnotationWithdrawn] != "" {
			return
		}
		metav1.SetMetaDataLabel(&pod.ObjectMeta, v1alpha1.LabelServing, "false")
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, v1alpha1.AnnotationWithdrawn, a.Now().UTC().Format(time.RFC3339Nano))
	})
}

// earlyDrainID is the same each time, so that a label that cannot be written does not make clients reconnect again and again.
const earlyDrainID = "before the withdrawal"

// drainEarly moves most clients while the pod is still in the Service. Cilium may reset the connections to a pod as soon as it leaves,
// with their requests in flight. Some clients return to this member, so the usual drain must follow, and makes up for a failure here.
func (a *Actor) drainEarly(ctx context.Context, s *Scope, name etcd.MemberName) {
	report, err := a.refreshReport(ctx, s, name)
	if err == nil && report.Etcd != nil && !ptr.Equal(report.Etcd.Drained, new(earlyDrainID)) {
		_ = a.sendDrain(ctx, s, name, report.Etcd, earlyDrainID)
	}
}

// joinService puts pods back into the client Service.
func (a *Actor) joinService(ctx context.Context, s *Scope, step action.JoinService) error {
	return a.patchPods(ctx, s, step.Members, func(pod *corev1.Pod) {
		metav1.SetMetaDataLabel(&pod.ObjectMeta, v1alpha1.LabelServing, "true")
		delete(pod.Annotations, v1alpha1.AnnotationWithdrawn)
	})
}

// patchPods applies mutate to the observed pods of the named members. It skips pods that no longer exist, because they
// serve no clients.
func (a *Actor) patchPods(ctx context.Context, s *Scope, names []etcd.MemberName, mutate func(*corev1.Pod)) error {
	var errs []error
	for _, name := range names {
		pod, err := a.getLivePod(ctx, s, name)
		if err != nil || pod == nil {
			errs = append(errs, err)
			continue
		}
		base := pod.DeepCopy()
		mutate(pod)
		if err := a.Patch(ctx, base, pod); client.IgnoreNotFound(err) != nil {
			errs = append(errs, fmt.Errorf("label pod %q: %w", pod.Name, err))
		}
	}
	return errors.Join(errs...)
}

// disconnectClients asks an agent to send its clients to other members. The request refers to the withdrawal that is
// annotated on the pod. A member that is back in the client Service keeps its clients.
func (a *Actor) disconnectClients(ctx context.Context, s *Scope, step action.DisconnectClients) error {
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if pod == nil || pod.Labels[v1alpha1.LabelServing] != "false" {
		return fmt.Errorf("%s is not withdrawn from the client Service", step.Name)
	}
	return a.drainAgent(ctx, s, step.Name, pod.Annotations[v1alpha1.AnnotationWithdrawn])
}

func (a *Actor) reconnectClients(ctx context.Context, s *Scope, step action.ReconnectClients) error {
	return a.drainAgent(ctx, s, step.Name, step.DrainID)
}

func (a *Actor) drainAgent(ctx context.Context, s *Scope, name etcd.MemberName, drainID string) error {
	report, err := a.refreshReport(ctx, s, name)
	if err != nil {
		return err
	}
	if report.Etcd == nil {
		return NotYetf("%s does not run etcd", name)
	}
	return a.sendDrain(ctx, s, name, report.Etcd, drainID)
}

func (a *Actor) sendDrain(ctx context.Context, s *Scope, name etcd.MemberName, status *memberapi.Etcd, drainID string) error {
	request := memberapi.DrainRequest{ClusterID: status.ClusterID, MemberID: status.MemberID, DrainID: drainID}
	_, err := a.Agents.Client(s.Agents[name]).Drain(ctx, request)
	if hasAgentResponded(err) {
		return err
	}
	return NotYetf("%s: %w", name, err) // The agent may have received the request.
}
