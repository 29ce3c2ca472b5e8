package observe

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// isLeftoverPod reports whether a pod occupies a name that the live StatefulSet needs, and will never be adopted by
// that StatefulSet.
func isLeftoverPod(pod *corev1.Pod, sts *appsv1.StatefulSet) bool {
	if metav1.GetControllerOf(pod) == nil {
		return pod.DeletionTimestamp != nil
	}
	return sts == nil || !metav1.IsControlledBy(pod, sts)
}

// podTerminationTimeout is how long a pod may remain after its grace period before it is reported as stuck.
const podTerminationTimeout = time.Minute

// diagnoseLeftoverPod returns a problem if a pod of an earlier StatefulSet is stuck terminating, and nil otherwise.
// The StatefulSet controller emits no Event when a pod name is taken.
func (o *Observer) diagnoseLeftoverPod(pod *corev1.Pod) *state.Problem {
	if pod == nil || pod.DeletionTimestamp == nil || o.Now().Sub(pod.DeletionTimestamp.Time) < podTerminationTimeout {
		return nil
	}
	const cause = "its pod cannot be created, because an old pod of that name is still being deleted"
	if len(pod.Finalizers) > 0 || pod.Spec.NodeName == "" {
		return newProblem(reason.PodRejected, cause, advice.RemovePodFinalizers.With("pod", pod.Name))
	}
	return newProblem(reason.PodRejected, cause, adviseOnLostNode(pod.Spec.NodeName)...)
}
