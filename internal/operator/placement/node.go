package placement

import (
	"context"
	"slices"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	podresources "k8s.io/component-helpers/resource"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/admission"
)

// autoscalerTaints mark a node that the Cluster Autoscaler or Karpenter drains. They do not set spec.unschedulable.
var autoscalerTaints = []string{"ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted", "karpenter.sh/disruption"}

// CordonTaints returns the taints by which a node is cordoned. spec.unschedulable counts as corev1.TaintNodeUnschedulable,
// which Kubernetes adds and removes a moment later.
func CordonTaints(node *corev1.Node) (taints []corev1.Taint) {
	cordon := corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}
	for _, taint := range node.Spec.Taints {
		if taint.Key == cordon.Key {
			cordon = taint
		} else if blocksScheduling(&taint) && slices.Contains(autoscalerTaints, taint.Key) {
			taints = append(taints, taint)
		}
	}
	if node.Spec.Unschedulable {
		taints = append(taints, cordon)
	}
	return taints
}

func blocksScheduling(taint *corev1.Taint) bool {
	return taint.Effect != corev1.TaintEffectPreferNoSchedule
}

// listNodes returns all nodes by name, with only the fields that the filters read.
func listNodes(ctx context.Context, reader client.Reader) (map[string]*corev1.Node, error) {
	nodes := map[string]*corev1.Node{}
	return nodes, visitAll(ctx, reader, &corev1.NodeList{}, func(n *corev1.Node) {
		nodes[n.Name] = &corev1.Node{
			Name: n.Name, Labels: n.Labels, DeletionTimestamp: n.DeletionTimestamp, Spec: n.Spec,
			Status: corev1.NodeStatus{Allocatable: n.Status.Allocatable, Conditions: n.Status.Conditions},
		}
	})
}

func buildNodeFilters(pod *corev1.Pod) []filter {
	return []filter{
		{"cordoned", func(n *corev1.Node) bool { return len(CordonTaints(n)) == 0 && n.DeletionTimestamp == nil }},
		{"not Ready", isReady},
		{"untolerated taint", func(n *corev1.Node) bool { return toleratesTaints(pod, n) }},
		{"node selector or affinity", func(n *corev1.Node) bool { return selectsNode(pod, n) }},
	}
}

func isReady(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	})
}

func toleratesTaints(pod *corev1.Pod, node *corev1.Node) bool {
	_, untolerated := scheduling.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, pod.Spec.Tolerations, blocksScheduling, true)
	return !untolerated
}

func selectsNode(pod *corev1.Pod, node *corev1.Node) bool {
	matches, err := nodeaffinity.GetRequiredNodeAffinity(pod).Match(node)
	return matches && err == nil
}

func hasFinished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// checkPodsOnNode returns why the pods on a node leave no room for another pod, or "" if they do.
func checkPodsOnNode(ctx context.Context, reader client.Reader, pod *corev1.Pod, node *corev1.Node) (string, error) {
	total, repelled := requestsOf(pod), false
	err := visitAll(ctx, reader, &corev1.PodList{}, func(other *corev1.Pod) {
		if hasFinished(other) {
			return
		}
		repelled = repelled || repels(other, pod)
		for name, amount := range requestsOf(other) {
			if sum := total[name]; !sum.IsZero() {
				sum.Add(amount)
				total[name] = sum
			}
		}
	}, client.MatchingFields{"spec.nodeName": node.Name})
	if err != nil {
		return "", err
	}
	if repelled {
		return causeAntiAffinity, nil
	}
	for name, sum := range total {
		if sum.Cmp(node.Status.Allocatable[name]) > 0 {
			return "insufficient resources", nil
		}
	}
	return "", nil
}

func requestsOf(pod *corev1.Pod) corev1.ResourceList {
	requests := podresources.PodRequests(admission.CopyWithCappedAmounts(pod), podresources.PodResourcesOptions{UseStatusResources: true})
	requests[corev1.ResourcePods] = *resource.NewQuantity(1, resource.DecimalSI)
	return requests
}
