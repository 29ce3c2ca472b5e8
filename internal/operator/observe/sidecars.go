package observe

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// sidecarGracePeriod is how long an injected container may take to start or to stop before it is reported.
const sidecarGracePeriod = time.Minute

// describeBlocker names the injected container that keeps one of Quorate's from starting, or returns "".
func describeBlocker(pod *corev1.Pod, container string, now time.Time) string {
	blocker, failed := podstatus.Blocker(pod, container)
	if blocker == "" || !failed && now.Sub(pod.CreationTimestamp.Time) < sidecarGracePeriod {
		return ""
	}
	return blocker
}

// diagnoseSidecars returns a problem if an injected container blocks the member container, or does not run. A mesh's
// proxy that does not run cuts the member off.
func diagnoseSidecars(pod *corev1.Pod, now time.Time) *state.Problem {
	if blocker := describeBlocker(pod, resource.ContainerName, now); blocker != "" {
		return newProblem(reason.SidecarFailed, blocker, advice.FixInjectedContainer)
	}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if cause := podstatus.WaitingCause(status); cause != "" && status.Name != resource.ContainerName {
			return newProblem(reason.SidecarFailed, fmt.Sprintf("the injected container %q does not run (%s)", status.Name, cause), advice.FixInjectedContainer)
		}
	}
	return nil
}

// hasSandbox reports whether the pod's volumes and network are set up, so that Events about their failure are outdated.
func hasSandbox(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue
	})
}
