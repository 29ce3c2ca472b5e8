package observe

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Exit codes of a validation pod with invalid settings. The member binary exits with 1. The Go runtime, which reads
// some settings first, exits with 2.
const (
	exitCodeRejected     = 1
	exitCodeRuntimeFatal = 2
)

// blockedValidationRetryDelay is how long a validation pod is kept, and reported, if an injected init container has failed.
const blockedValidationRetryDelay = 2 * time.Minute

// observeValidation stores the results of the pods that validate the desired template and the operator's image in
// res.Observation. It marks validation pods that are no longer needed as surplus.
func (o *Observer) observeValidation(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	pods := &corev1.PodList{}
	if err := o.Cached.List(ctx, pods, client.InNamespace(c.Namespace), client.MatchingLabels(resource.ValidatorSelector(c.Name))); err != nil {
		return fmt.Errorf("list the validating pods of %s: %w", c.Name, err)
	}
	obs := &res.Observation
	for i := range pods.Items {
		pod, isNeeded := &pods.Items[i], false
		switch {
		case !metav1.IsControlledBy(pod, c):
			continue
		case pod.Name == resource.ValidatorName(res.NewImageStatefulSet):
			isNeeded = o.observeImageValidator(c, pod, &obs.Image)
		case pod.Name == resource.ValidatorName(res.NextStatefulSet) && pod.DeletionTimestamp == nil:
			isNeeded = o.observeSpecValidator(c, pod, &obs.Template)
		}
		if !isNeeded && pod.DeletionTimestamp == nil {
			obs.Objects = append(obs.Objects, state.Object{Kind: "Pod", Name: pod.Name, State: state.ObjectUnneeded})
		}
	}
	if obs.Image.Validation == state.ValidationPassed && res.NextStatefulSet != nil { // That pod ran with the new spec.
		res.NextStatefulSet = res.NewImageStatefulSet
		obs.Template.Validation, obs.Template.ValidationError, obs.Template.ValidationProblem = state.ValidationPassed, "", nil
	}
	return nil
}

// observeSpecValidator stores the result of a pod in template. It returns false if the pod must be replaced.
func (o *Observer) observeSpecValidator(c *v1alpha1.EtcdCluster, pod *corev1.Pod, template *state.Template) (isNeeded bool) {
	template.Validation, template.ValidationError = readValidationResult(pod)
	if _, failed := podstatus.Blocker(pod, resource.ContainerName); failed && o.Now().Sub(pod.CreationTimestamp.Time) < blockedValidationRetryDelay {
		template.Validation = state.ValidationRunning
	}
	if template.Validation == state.ValidationRunning {
		template.ValidationProblem = o.diagnoseValidator(c, pod)
	}
	return template.Validation != ""
}

func (o *Observer) diagnoseValidator(c *v1alpha1.EtcdCluster, pod *corev1.Pod) *state.Problem {
	return cmp.Or(findSchedulingProblem(c, pod), diagnoseMemberContainer(c, pod), diagnoseSidecars(pod, o.Now()))
}

// readValidationResult returns the state and failure message of a validation pod. The state is empty if the pod ended
// without a result. It reads the container status, because the pod phase follows a second later, or never if a webhook
// has injected a sidecar.
func readValidationResult(pod *corev1.Pod) (state.Validation, string) {
	for _, status := range pod.Status.ContainerStatuses {
		terminated := status.State.Terminated
		if status.Name != resource.ContainerName || terminated == nil {
			continue
		}
		switch terminated.ExitCode {
		case 0:
			return state.ValidationPassed, ""
		case exitCodeRejected, exitCodeRuntimeFatal:
			return state.ValidationFailed, extractFatalLine(terminated.Message)
		}
		return "", ""
	}
	if IsPodFinished(pod) {
		return "", ""
	}
	return state.ValidationRunning, ""
}

// extractFatalLine returns only the log line that explains why the process exited. Other lines may contain values from
// Secrets.
func extractFatalLine(log string) (line string) {
	for line = range strings.SplitSeq(strings.TrimSpace(log), "\n") {
		if fatal, ok := strings.CutPrefix(line, "fatal error: "); ok { // The Go runtime prints this before a stack trace.
			return fatal
		}
	}
	return strings.TrimPrefix(line, "member: ")
}
