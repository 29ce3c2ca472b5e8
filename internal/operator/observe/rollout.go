package observe

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// How a member's image ends that does not accept its settings; and how Go's runtime does, which
// reads some of them first.
const (
	refusedCode = 1
	crashedCode = 2
)

// validation finds the pod that validates what is wanted, and those that nobody
// waits for any more.
func (o *Observer) validation(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	pods := &corev1.PodList{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(c.Namespace), client.MatchingLabels(resource.ValidatorSelector(c.Name))); err != nil {
		return fmt.Errorf("list the validating pods of %s: %w", c.Name, err)
	}
	t := &s.Observation.Template
	for i := range pods.Items {
		pod := &pods.Items[i]
		if !metav1.IsControlledBy(pod, c) || pod.DeletionTimestamp != nil {
			continue
		}
		stateName, message := verdict(pod)
		if !t.Changes.Any() || pod.Name != resource.ValidatorName(c.Name, t.Wanted) || stateName == "" {
			s.Observation.Objects = append(s.Observation.Objects, state.Object{Kind: "Pod", Name: pod.Name, State: state.ObjectSurplus})
			continue
		}
		t.Validation, t.Verdict = stateName, message
		if stateName == state.ValidationRuns {
			t.Problem = cmp.Or(unscheduled(pod), stuckContainer(pod))
		}
	}
	return nil
}

// verdict is what a validating pod has found; empty when it ended without any. The container tells it: the
// pod's phase follows a second later, and never where a webhook has added a container that goes on.
func verdict(pod *corev1.Pod) (state.Validation, string) {
	for _, status := range pod.Status.ContainerStatuses {
		end := status.State.Terminated
		if status.Name != resource.ContainerName || end == nil {
			continue
		}
		switch end.ExitCode {
		case 0:
			return state.ValidationPassed, ""
		case refusedCode, crashedCode:
			return state.ValidationFailed, cause(end.Message)
		}
		return "", ""
	}
	if finished(pod) {
		return "", ""
	}
	return state.ValidationRuns, ""
}

// cause is the one line of a log that says why its process has ended. Other lines may have the value of a Secret.
func cause(log string) (line string) {
	for line = range strings.SplitSeq(strings.TrimSpace(log), "\n") {
		if fatal, ok := strings.CutPrefix(line, "fatal error: "); ok { // of Go's runtime, before a stack trace
			return fatal
		}
	}
	return strings.TrimPrefix(line, "member: ")
}
