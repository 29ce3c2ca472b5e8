package resource

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
)

// buildSpreadConstraints returns the user's constraints, and the defaults for the topology keys that those do not
// use. A constraint on the hostname replaces all defaults: it is how a user allows members to share a node.
// A constraint that does not select the members is left out, because Kubernetes allows no default beside it.
func buildSpreadConstraints(in Inputs) []corev1.TopologySpreadConstraint {
	configured := slices.DeleteFunc(slices.Clone(in.Cluster.Spec.PodTemplate.TopologySpreadConstraints), func(c corev1.TopologySpreadConstraint) bool {
		return missesMembers(in.Cluster, c.LabelSelector)
	})
	isConfigured := func(key string) bool {
		return slices.ContainsFunc(configured, func(c corev1.TopologySpreadConstraint) bool { return c.TopologyKey == key })
	}
	defaults := slices.DeleteFunc(defaultSpreadConstraints(in), func(c corev1.TopologySpreadConstraint) bool {
		return isConfigured(corev1.LabelHostname) || isConfigured(c.TopologyKey)
	})
	return withDefaultSelector(in.Cluster, slices.Concat(configured, defaults))
}

// defaultSpreadConstraints spreads members over nodes so that the loss of one node never breaks quorum, and over zones
// where possible.
//
// If all nodes but one are cordoned, MinDomains keeps members pending; MaxSkew alone would schedule all of them onto
// that node. With too few nodes, members share the nodes evenly. A node with an untolerated taint does not count as an
// empty domain.
func defaultSpreadConstraints(in Inputs) []corev1.TopologySpreadConstraint {
	cluster := in.Cluster
	byNode := corev1.TopologySpreadConstraint{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
		NodeTaintsPolicy: new(corev1.NodeInclusionPolicyHonor),
	}
	byZone := corev1.TopologySpreadConstraint{TopologyKey: corev1.LabelTopologyZone, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway}
	if !in.StrictSpread {
		if in.TooFewNodes {
			byNode.WhenUnsatisfiable = corev1.ScheduleAnyway // A volume may pin a member to a node that already runs other members.
		}
		return []corev1.TopologySpreadConstraint{byNode, byZone}
	}
	byNode.MaxSkew, byNode.MinDomains = maxMembersPerNode(cluster.Spec.Replicas), new(cluster.Spec.Replicas)
	byNodePreferred := corev1.TopologySpreadConstraint{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: selectLastingMembers(cluster),
	}
	return []corev1.TopologySpreadConstraint{byNode, byNodePreferred, byZone}
}

// selectLastingMembers leaves out the extra member that stands in while the others get new volumes. If it counted, its node would look
// taken, and two lasting members could end up on another one.
func selectLastingMembers(cluster *v1alpha1.EtcdCluster) *metav1.LabelSelector {
	selector, extra := labelSelector(cluster.Name), names.Pod(cluster.Name, int(cluster.Spec.Replicas))
	selector.MatchExpressions = []metav1.LabelSelectorRequirement{
		{Key: appsv1.StatefulSetPodNameLabel, Operator: metav1.LabelSelectorOpNotIn, Values: []string{string(extra)}},
	}
	return selector
}

// maxMembersPerNode returns how many members one node may run, so that the cluster keeps quorum without that node.
func maxMembersPerNode(replicas int32) int32 { return max(1, (replicas-1)/2) }

// minNodeCount returns how many nodes are needed so that the loss of one never breaks quorum.
func minNodeCount(replicas int32) int {
	limit := maxMembersPerNode(replicas)
	return int((replicas + limit - 1) / limit)
}

// shouldSpreadStrictly decides Inputs.StrictSpread. Strict spreading is enabled when a cluster is created, or later
// when all pods are scheduled and no node has too many, so that no member must leave the node with its volume. It then
// stays enabled, because missing nodes usually return.
func (p LiveState) shouldSpreadStrictly(replicas int32) bool {
	if replicas < 2 {
		return false
	}
	expectedPods := 0
	if p.StatefulSet != nil {
		for _, c := range p.StatefulSet.Spec.Template.Spec.TopologySpreadConstraints {
			if c.TopologyKey == corev1.LabelHostname && ptr.Deref(c.MinDomains, 0) == replicas {
				return true
			}
		}
		expectedPods = max(1, int(ptr.Deref(p.StatefulSet.Spec.Replicas, 1)))
	}
	membersByNode := map[string]int32{}
	for _, pod := range p.Pods {
		membersByNode[pod.Spec.NodeName]++
		if pod.Spec.NodeName == "" || membersByNode[pod.Spec.NodeName] > maxMembersPerNode(replicas) {
			return false
		}
	}
	return p.Nodes >= minNodeCount(replicas) && len(p.Pods) >= expectedPods
}

// withDefaultSelector sets the cluster's selector on constraints that have none or an empty one. Kubernetes would count
// no pods for such a constraint, unless matchLabelKeys fills the empty selector.
func withDefaultSelector(cluster *v1alpha1.EtcdCluster, constraints []corev1.TopologySpreadConstraint) []corev1.TopologySpreadConstraint {
	var result []corev1.TopologySpreadConstraint
	for _, c := range constraints {
		isEmpty := c.LabelSelector != nil && len(c.LabelSelector.MatchLabels)+len(c.LabelSelector.MatchExpressions) == 0
		if c.LabelSelector == nil || isEmpty && !slices.ContainsFunc(c.MatchLabelKeys, memberPodLabels(cluster).Has) {
			c.LabelSelector = labelSelector(cluster.Name)
			c.MatchLabelKeys = slices.DeleteFunc(slices.Clone(c.MatchLabelKeys), labels.Set(c.LabelSelector.MatchLabels).Has) // A key must not be in both.
		}
		result = append(result, c)
	}
	return result
}

// IsNodeEligible reports whether a node can run members of the cluster, based on its name, labels and taints.
// Transient taints are ignored.
func IsNodeEligible(cluster *v1alpha1.EtcdCluster, node *corev1.Node) bool {
	return SelectsNode(cluster, node) && FindUntoleratedTaint(cluster, node) == ""
}

// SelectsNode reports whether a node matches the node selector and the node affinity of the members.
func SelectsNode(cluster *v1alpha1.EtcdCluster, node *corev1.Node) bool {
	matches, err := nodeaffinity.NewRequiredNodeAffinity(cluster.Spec.PodTemplate.NodeSelector, cluster.Spec.PodTemplate.Affinity).Match(node)
	return err == nil && matches
}

// FindUntoleratedTaint returns the key of a taint that keeps members off a node and is not transient, or "".
func FindUntoleratedTaint(cluster *v1alpha1.EtcdCluster, node *corev1.Node) string {
	for _, taint := range node.Spec.Taints {
		blocksScheduling := taint.Effect != corev1.TaintEffectPreferNoSchedule && !slices.Contains(transientTaints, taint.Key)
		if blocksScheduling && !isTolerated(cluster.Spec.PodTemplate.Tolerations, taint) {
			return taint.Key
		}
	}
	return ""
}

// transientTaints are the taints that Kubernetes itself sets on nodes temporarily.
var transientTaints = []string{
	corev1.TaintNodeUnschedulable, corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable,
	corev1.TaintNodeMemoryPressure, corev1.TaintNodeDiskPressure, corev1.TaintNodePIDPressure, corev1.TaintNodeNetworkUnavailable,
}

func isTolerated(tolerations []corev1.Toleration, taint corev1.Taint) bool {
	return slices.ContainsFunc(tolerations, func(t corev1.Toleration) bool {
		keyMatches := t.Key == "" || t.Key == taint.Key
		valueMatches := t.Operator == corev1.TolerationOpExists || t.Value == taint.Value
		return keyMatches && valueMatches && (t.Effect == "" || t.Effect == taint.Effect)
	})
}
