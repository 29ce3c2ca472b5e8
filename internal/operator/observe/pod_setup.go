package observe

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// mountPatience is how long a node may fail to mount a volume or a Secret: what it lacks may be
// made by then, and it tries again every minute or two.
const mountPatience = 2 * time.Minute

// failedSetUp says why a node cannot give a pod its volumes or its network: at first, or again after the node's restart.
func (o *Observer) failedSetUp(ctx context.Context, pod *corev1.Pod) (*state.Problem, error) {
	since, match := pod.CreationTimestamp.Time, setUpFailed
	if memberStarted(pod) {
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse
		})
		if i < 0 {
			return nil, nil
		}
		since = pod.Status.Conditions[i].LastTransitionTime.Time
		match = func(e corev1.Event) bool { return setUpFailed(e) && !seen(e).Before(since) }
	}
	if o.Now().Sub(since) < patience {
		return nil, nil
	}
	message, err := o.warning(ctx, pod, "Pod", match)
	if err != nil || message == "" {
		return nil, err
	}
	if strings.Contains(message, "secret") {
		o.Secrets.forgetAll(pod.Namespace) // what a node does not find may have been deleted since it was read
	}
	return &state.Problem{
		Reason: reason.MountFailed, Message: "its pod cannot start: " + strings.TrimSuffix(message, ".") + ". If this lasts, fix what it names",
		Transient: o.Now().Sub(since) < mountPatience,
	}, nil
}

// setUpFailed reports whether an Event says that a node cannot give a pod its volumes or its network.
func setUpFailed(e corev1.Event) bool {
	return e.Reason == "FailedMount" || e.Reason == "FailedAttachVolume" || e.Reason == "FailedCreatePodSandBox"
}
