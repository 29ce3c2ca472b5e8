package act

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// leaveService takes pods out of the client Service, and notes since when.
func (a *Actor) leaveService(ctx context.Context, s *Scope, step action.LeaveService) error {
	return a.serving(ctx, s, step.Members, func(pod *corev1.Pod) {
		if pod.Labels[v1alpha1.LabelServing] == "false" && pod.Annotations[v1alpha1.AnnotationWithdrawn] != "" {
			return
		}
		metav1.SetMetaDataLabel(&pod.ObjectMeta, v1alpha1.LabelServing, "false")
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, v1alpha1.AnnotationWithdrawn, a.Now().UTC().Format(time.RFC3339Nano))
	})
}

// joinService puts pods back into the client Service.
func (a *Actor) joinService(ctx context.Context, s *Scope, step action.JoinService) error {
	return a.serving(ctx, s, step.Members, func(pod *corev1.Pod) {
		metav1.SetMetaDataLabel(&pod.ObjectMeta, v1alpha1.LabelServing, "true")
		delete(pod.Annotations, v1alpha1.AnnotationWithdrawn)
	})
}

// serving changes the very pods that were seen; one that is gone serves nobody.
func (a *Actor) serving(ctx context.Context, s *Scope, names []etcd.MemberName, change func(*corev1.Pod)) error {
	var errs []error
	for _, name := range names {
		pod, err := a.livePod(ctx, s, name)
		if err != nil || pod == nil {
			errs = append(errs, err)
			continue
		}
		base := pod.DeepCopy()
		change(pod)
		if err := a.patch(ctx, base, pod); client.IgnoreNotFound(err) != nil {
			errs = append(errs, fmt.Errorf("label pod %q: %w", pod.Name, err))
		}
	}
	return errors.Join(errs...)
}

// disconnectClients tells a member to send its clients elsewhere, for the withdrawal that
// its pod bears: one that is back in the client Service keeps them.
func (a *Actor) disconnectClients(ctx context.Context, s *Scope, step action.DisconnectClients) error {
	pod, err := a.livePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	agent, reachable := s.Agents[step.Name]
	if pod == nil || !reachable || pod.Labels[v1alpha1.LabelServing] != "false" {
		return fmt.Errorf("%s is not withdrawn from the client Service", step.Name)
	}
	report, err := a.reportAgain(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if report.Etcd == nil {
		return notYetf("%s does not run etcd", step.Name)
	}
	request := memberapi.DrainRequest{
		ClusterID: report.Etcd.ClusterID, MemberID: report.Etcd.MemberID,
		Withdrawal: pod.Annotations[v1alpha1.AnnotationWithdrawn],
	}
	_, err = a.Agents.Client(agent).Drain(ctx, request)
	if answered(err) {
		return err
	}
	return notYetf("%s: %w", step.Name, err) // it may have heard
}
