package observe

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// nodePatience is how long a node may take to come for a pod: those who add nodes by need
// have one within minutes.
const nodePatience = 5 * time.Minute

func (o *Observer) unscheduled(pod *corev1.Pod) *state.Problem {
	trouble := unscheduled(pod)
	if trouble != nil {
		trouble.Transient = o.Now().Sub(pod.CreationTimestamp.Time) < nodePatience
	}
	return trouble
}

func unscheduled(pod *corev1.Pod) *state.Problem {
	message := unschedulable(pod)
	if message == "" {
		return nil
	}
	trouble := &state.Problem{Reason: reason.Unschedulable, Message: "its pod cannot be scheduled: " + message, Causes: classify.Scheduling(message)}
	advice := schedulingAdvice(trouble)
	if trouble.Has(state.CauseVolumeNodeAffinity) && trouble.Has(state.CauseNodeCordoned) {
		advice = "If its volume is on a cordoned node (SchedulingDisabled in kubectl get nodes), uncordon that node: kubectl uncordon NODE. Otherwise add a node that can mount the volume, or free resources on one"
	}
	trouble.Message += " " + advice
	return trouble
}

// schedulingAdvice names only the fields that the scheduler's message is about.
func schedulingAdvice(problem *state.Problem) string {
	advice := "Add a node that fits"
	for _, a := range []struct {
		cause state.Cause
		step  string
	}{
		{state.CauseInsufficientResources, "free resources on one, or lower the requests in spec.podTemplate.resources"},
		{state.CauseNodeSelector, "correct spec.podTemplate.nodeSelector or spec.podTemplate.affinity"},
		{state.CausePodAffinity, "relax spec.podTemplate.affinity"},
		{state.CauseTaint, "set spec.podTemplate.tolerations, if members are meant to run on a tainted node"},
		{state.CauseTopologySpread, "let members share nodes: set spec.podTemplate.topologySpreadConstraints (docs/install.md)"},
	} {
		if problem.Has(a.cause) {
			advice += ". Or " + a.step
		}
	}
	return advice
}

// unschedulable is the scheduler's sentence on a pod that no node takes. Why it evicts no other pods is left out.
func unschedulable(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && c.Reason == corev1.PodReasonUnschedulable {
			cause, _, _ := strings.Cut(c.Message, " preemption: ")
			cause = strings.ReplaceAll(cause, "not found. not found", "not found") // of a claim it says so twice
			return strings.TrimRight(cause, ".,") + "."
		}
	}
	return ""
}
