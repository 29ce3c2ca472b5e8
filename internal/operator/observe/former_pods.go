package observe

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ofFormerSet reports whether a pod has a name that the live StatefulSet needs, and will never be adopted by it.
func ofFormerSet(pod *corev1.Pod, live *appsv1.StatefulSet) bool {
	if metav1.GetControllerOf(pod) == nil {
		return pod.DeletionTimestamp != nil
	}
	return live == nil || !metav1.IsControlledBy(pod, live)
}

// endPatience is how long a pod may stay after its grace period.
const endPatience = time.Minute

// stuckFormerPod says that a pod of an earlier StatefulSet does not end; nil where there is none, or it still may.
// No Event tells that: the StatefulSet's controller is silent about a name that is taken.
func (o *Observer) stuckFormerPod(pod *corev1.Pod) *state.Problem {
	if pod == nil || pod.DeletionTimestamp == nil || o.Now().Sub(pod.DeletionTimestamp.Time) < endPatience {
		return nil
	}
	return &state.Problem{Reason: reason.PodRejected, Message: "its pod cannot be created, because an old pod of that name is still being deleted. " +
		"If the old pod has finalizers, remove them. If its node is down, bring the node back, or delete the Node if the machine is off for good"}
}
