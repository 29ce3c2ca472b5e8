package observe

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// schedulingGracePeriod is how long an unschedulable pod counts as a transient problem. Node autoscalers add a node
// within minutes.
const schedulingGracePeriod = 5 * time.Minute

// diagnoseScheduling returns the pod's scheduling problem, or nil. The problem is transient during schedulingGracePeriod.
func (o *Observer) diagnoseScheduling(pod *corev1.Pod) *state.Problem {
	problem := findSchedulingProblem(pod)
	if problem != nil {
		problem.Transient = o.Now().Sub(pod.CreationTimestamp.Time) < schedulingGracePeriod
	}
	return problem
}

func findSchedulingProblem(pod *corev1.Pod) *state.Problem {
	message := unschedulableMessage(pod)
	if message == "" {
		return nil
	}
	problem := &state.Problem{Reason: reason.Unschedulable, Message: "its pod cannot be scheduled: " + message, Causes: classify.Scheduling(message)}
	advice := schedulingAdvice(problem)
	if problem.Has(state.CauseVolumeNodeAffinity) && problem.Has(state.CauseNodeCordoned) {
		advice = "If its volume is on a cordoned node (SchedulingDisabled in kubectl get nodes), uncordon that node: kubectl uncordon NODE. " +
			"To retire the node of a local volume, see https://github.com/quorate/quorate/blob/main/docs/upgrade-nodes.md#move-a-member-manually. " +
			"Otherwise add a node that can mount the volume, or free resources on one"
	}
	problem.Message += " " + advice
	return problem
}

// explainIgnoredNodeSharing replaces the advice for pods that wait for a node of their own, although the user has tried to let
// members share nodes.
func (res *Result) explainIgnoredNodeSharing(c *v1alpha1.EtcdCluster) {
	for _, m := range res.Observation.Members {
		if m.Problem.Has(state.CauseTopologySpread) && resource.IgnoresNodeSharing(c) {
			m.Problem.Message = "its pod cannot be scheduled: " + unschedulableMessage(res.Pods[m.Name]) + " The constraint that lets members share nodes " +
				"is ignored, because it matches no member. Remove its labelSelector in spec.podTemplate.topologySpreadConstraints"
		}
	}
}

// schedulingAdvice returns advice that names only the spec fields related to the scheduler's causes.
func schedulingAdvice(problem *state.Problem) string {
	advice := "Add a node that fits"
	for _, a := range []struct {
		cause  state.Cause
		remedy string
	}{
		{state.CauseInsufficientResources, "free resources on one, or lower the requests in spec.podTemplate.resources"},
		{state.CauseNodeSelector, "correct spec.podTemplate.nodeSelector or spec.podTemplate.affinity"},
		{state.CausePodAffinity, "relax spec.podTemplate.affinity"},
		{state.CauseTaint, "set spec.podTemplate.tolerations, if members are meant to run on a tainted node"},
		{state.CauseTopologySpread, "let members share nodes: set spec.podTemplate.topologySpreadConstraints for kubernetes.io/hostname " +
			"(https://github.com/quorate/quorate/blob/main/docs/install.md)"},
	} {
		if problem.Has(a.cause) {
			advice += ". Or " + a.remedy
		}
	}
	return advice
}

// unschedulableMessage returns the scheduler's message without the part about preemption, or "" if the pod is not
// unschedulable.
func unschedulableMessage(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && c.Reason == corev1.PodReasonUnschedulable {
			cause, _, _ := strings.Cut(c.Message, " preemption: ")
			cause = strings.ReplaceAll(cause, "not found. not found", "not found") // The scheduler repeats this for a missing PVC.
			return strings.TrimRight(cause, ".,") + "."
		}
	}
	return ""
}
