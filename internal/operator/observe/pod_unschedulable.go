package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/placement"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// schedulingGracePeriod is how long an unschedulable pod counts as a transient problem. Node autoscalers add a node
// within minutes.
const schedulingGracePeriod = 5 * time.Minute

// diagnoseScheduling returns the pod's scheduling problem, or nil. The problem is transient during schedulingGracePeriod.
func (o *Observer) diagnoseScheduling(c *v1alpha1.EtcdCluster, pod *corev1.Pod) *state.Problem {
	problem := findSchedulingProblem(c, pod)
	if problem != nil {
		problem.Transient = o.Now().Sub(pod.CreationTimestamp.Time) < schedulingGracePeriod
	}
	return problem
}

func findSchedulingProblem(c *v1alpha1.EtcdCluster, pod *corev1.Pod) *state.Problem {
	text := unschedulableMessage(pod)
	if text == "" {
		return nil
	}
	problem := &state.Problem{Reason: reason.Unschedulable, Message: "its pod cannot be scheduled: " + message.Clause(text), Causes: classify.Scheduling(text)}
	if problem.Has(state.CauseTopologySpread) && resource.IgnoresNodeSharing(c) {
		problem.Message += ". The constraint that lets members share nodes is ignored, because it matches no member"
		problem.Advice = resource.DescribeIneffectiveSelectors(c).Advice
		return problem
	}
	template, has := c.Spec.PodTemplate, problem.Has
	affinity := cmp.Or(template.Affinity, &corev1.Affinity{})
	hasOwnSpread := slices.ContainsFunc(template.TopologySpreadConstraints, func(s corev1.TopologySpreadConstraint) bool {
		return s.WhenUnsatisfiable == corev1.DoNotSchedule
	})
	problem.Advice = listAdvice(
		lowerRequests(c, isNamedIn(text, "Insufficient ")),
		removePodSetting("affinity").If(has(state.CausePodAffinity) && template.Affinity != nil),
		removePodSetting("nodeSelector").If(has(state.CauseNodeSelector) && len(template.NodeSelector) > 0),
		removePodSetting("affinity").If(has(state.CauseNodeSelector) && affinity.NodeAffinity != nil),
		removePodSetting("topologySpreadConstraints").If(has(state.CauseTopologySpread) && hasOwnSpread),
		advice.ShareNodes.If(has(state.CauseTopologySpread)),
		advice.UncordonNode.If(has(state.CauseNodeCordoned)),
		advice.TolerateTaint.If(has(state.CauseTaint) && len(problem.Causes) == 1 && len(template.Tolerations) == 0), // Most control planes have a taint.
		advice.AddFittingNode,
	)
	return problem
}

// adviseOnNodes puts the advice about a node first, if only its state keeps the pod off it. volumeNode is the only node that can
// mount the pod's volume, or nil.
func (o *Observer) adviseOnNodes(ctx context.Context, c *v1alpha1.EtcdCluster, problem *state.Problem, volumeNode *corev1.Node) {
	if !problem.Has(state.CauseTaint) && !problem.Has(state.CauseNodeCordoned) {
		return
	}
	var found []advice.Advice
	switch {
	case volumeNode == nil:
		for _, node := range o.listFirstNodes(ctx) {
			if _, isControlPlane := node.Labels["node-role.kubernetes.io/control-plane"]; len(found) == 0 && !isControlPlane && !isNodeDown(&node) {
				found = adviseOnNode(c, &node)
			}
		}
	case isNodeDown(volumeNode):
		problem.Message += fmt.Sprintf(". Its volume is on node %q, which is not ready", volumeNode.Name)
		problem.Advice = adviseOnLostNode(volumeNode.Name)
	default:
		found = adviseOnNode(c, volumeNode)
	}
	problem.Advice = append(found, slices.DeleteFunc(problem.Advice, func(a advice.Advice) bool {
		return (len(found) > 0 || volumeNode != nil) && (a == advice.UncordonNode || a == advice.TolerateTaint)
	})...)
}

// adviseOnNode returns how to let members onto a cordoned or tainted node. It is nil if they would not fit there anyway.
func adviseOnNode(c *v1alpha1.EtcdCluster, node *corev1.Node) []advice.Advice {
	for name := range defaultRequests {
		if _, isKnown := node.Status.Allocatable[name]; isKnown && requestOf(c, name) > amountOf(node.Status.Allocatable, name) {
			return nil
		}
	}
	taint := resource.FindUntoleratedTaint(c, node)
	switch {
	case !resource.SelectsNode(c, node):
		return nil
	case len(placement.CordonTaints(node)) > 0 || taint == "":
		return adviseOnCordon(node)
	}
	hasNoTolerations := len(c.Spec.PodTemplate.Tolerations) == 0 // The patch replaces the list.
	return listAdvice(advice.TolerateTaint.With("taint", taint).If(hasNoTolerations), advice.RemoveNodeTaint.With("node", node.Name, "taint", taint))
}

func adviseOnCordon(node *corev1.Node) (all []advice.Advice) {
	for _, taint := range placement.CordonTaints(node) {
		a := advice.RemoveNodeTaint
		if taint.Key == corev1.TaintNodeUnschedulable {
			a = advice.UncordonNode
		}
		all = append(all, a.With("node", node.Name, "taint", taint.Key))
	}
	return all
}

// listFirstNodes returns one page of nodes, or nil if they cannot be read. NodeCache would miss a taint for minutes.
func (o *Observer) listFirstNodes(ctx context.Context) []corev1.Node {
	const key = "nodes"
	if o.Placements != nil {
		if cached, found := o.Placements.Get(key); found {
			return cached.([]corev1.Node)
		}
	}
	nodes := &corev1.NodeList{}
	_ = o.Live.List(ctx, nodes, client.Limit(nodePageSize))
	if o.Placements != nil {
		o.Placements.Set(key, nodes.Items, placementCacheTTL)
	}
	return nodes.Items
}

// unschedulableMessage returns the scheduler's message without the part about preemption, or "" if the pod is not
// unschedulable.
func unschedulableMessage(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && c.Reason == corev1.PodReasonUnschedulable {
			cause, _, _ := strings.Cut(c.Message, " preemption: ")
			return strings.TrimSuffix(strings.TrimRight(cause, ".,"), ". not found") + "." // The scheduler adds this if a PVC is missing or unbound.
		}
	}
	return ""
}
