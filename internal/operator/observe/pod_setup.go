package observe

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// mountGracePeriod is how long a failure to mount a volume or Secret counts as transient. The missing object may still
// be created, and the kubelet retries every one to two minutes.
const mountGracePeriod = 2 * time.Minute

// diagnosePodSetup returns why the kubelet cannot set up a pod's volumes or network, or nil. This can happen at the
// first start or after a node restart.
func (o *Observer) diagnosePodSetup(ctx context.Context, c *v1alpha1.EtcdCluster, pod *corev1.Pod) (*state.Problem, error) {
	since, match := pod.CreationTimestamp.Time, isSetupFailure
	if hasMemberStarted(pod) {
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse
		})
		if i < 0 {
			return nil, nil
		}
		since = pod.Status.Conditions[i].LastTransitionTime.Time
		match = func(e corev1.Event) bool { return isSetupFailure(e) && !lastEventTime(e).Before(since) }
	}
	if o.Now().Sub(since) < diagnosisDelay {
		return nil, nil
	}
	cause, err := o.findLastEventMessage(ctx, pod, "Pod", match)
	if err != nil || cause == "" {
		return nil, err
	}
	if classify.IsOutOfMemory(cause) {
		return describeOutOfMemory(c, pod, reason.MountFailed), nil
	}
	if strings.Contains(cause, "secret") {
		// A Secret of the pod's cluster may have been deleted since it was cached.
		cluster := metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelCluster]}
		o.Secrets.ForgetAll(SecretsOf(&v1alpha1.EtcdCluster{ObjectMeta: cluster}))
	}
	return &state.Problem{
		Reason: reason.MountFailed, Message: "its pod cannot start: " + message.Clause(cause), Advice: []advice.Advice{advice.InspectPod.With("pod", pod.Name)},
		Transient: o.Now().Sub(since) < mountGracePeriod,
	}, nil
}

// isSetupFailure reports whether an Event is about a failure to set up a pod's volumes or network.
func isSetupFailure(e corev1.Event) bool {
	return e.Reason == "FailedMount" || e.Reason == "FailedAttachVolume" || e.Reason == "FailedCreatePodSandBox"
}
