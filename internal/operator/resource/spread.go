package resource

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// spread returns how members are spread: over nodes such that the loss of one never costs
// quorum, and over zones as far as possible. Where all nodes but one are cordoned, members wait
// for another one: MaxSkew alone would let them all onto that one. Where Kubernetes has not
// nodes enough, they share those that there are, evenly. A node that members may not use (a
// taint) does not count as empty. The user's constraints replace all of it.
func spread(in Inputs) []corev1.TopologySpreadConstraint {
	cluster := in.Cluster
	if user := cluster.Spec.PodTemplate.TopologySpreadConstraints; len(user) > 0 {
		return counted(cluster.Name, user)
	}
	apart := corev1.TopologySpreadConstraint{
		TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule,
		NodeTaintsPolicy: new(corev1.NodeInclusionPolicyHonor),
	}
	zones := corev1.TopologySpreadConstraint{TopologyKey: corev1.LabelTopologyZone, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway}
	if !in.Apart {
		if in.Few {
			apart.WhenUnsatisfiable = corev1.ScheduleAnyway // a volume may bind a member to a node that has others
		}
		return counted(cluster.Name, []corev1.TopologySpreadConstraint{apart, zones})
	}
	apart.MaxSkew, apart.MinDomains = perNode(cluster.Spec.Replicas), new(cluster.Spec.Replicas)
	evenly := corev1.TopologySpreadConstraint{TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway}
	return counted(cluster.Name, []corev1.TopologySpreadConstraint{apart, evenly, zones})
}

// perNode is how many members one node may have, so that the others are a quorum without it.
func perNode(replicas int32) int32 { return max(1, (replicas-1)/2) }

// nodesFor is how many nodes members need, so that the loss of one never costs quorum.
func nodesFor(replicas int32) int {
	most := perNode(replicas)
	return int((replicas + most - 1) / most)
}

// apart reports whether the loss of one node shall never cost quorum. That is decided as a cluster
// begins, and later only while all its pods have nodes, none of which has too many: nobody then has
// to leave the node that has its volume. It stays so, for nodes that are away for a while come back.
func (p Present) apart(replicas int32) bool {
	if replicas < 2 {
		return false
	}
	expected := 0
	if p.StatefulSet != nil {
		for _, c := range p.StatefulSet.Spec.Template.Spec.TopologySpreadConstraints {
			if c.TopologyKey == corev1.LabelHostname && ptr.Deref(c.MinDomains, 0) == replicas {
				return true
			}
		}
		expected = max(1, int(ptr.Deref(p.StatefulSet.Spec.Replicas, 1)))
	}
	members := map[string]int32{}
	for _, pod := range p.Pods {
		members[pod.Spec.NodeName]++
		if pod.Spec.NodeName == "" || members[pod.Spec.NodeName] > perNode(replicas) {
			return false
		}
	}
	return p.Nodes >= nodesFor(replicas) && len(p.Pods) >= expected
}

// counted makes a constraint without a selector, which Kubernetes would let
// count nothing, count this cluster's members.
func counted(cluster string, constraints []corev1.TopologySpreadConstraint) []corev1.TopologySpreadConstraint {
	var all []corev1.TopologySpreadConstraint
	for _, c := range constraints {
		if c.LabelSelector == nil {
			c.LabelSelector = labelSelector(cluster)
		}
		all = append(all, c)
	}
	return all
}

// Fits reports whether a node may ever have members of a cluster: by its name and labels, and by
// its taints but for those that pass.
func Fits(cluster *v1alpha1.EtcdCluster, node *corev1.Node) bool {
	user := cluster.Spec.PodTemplate
	if matches, err := nodeaffinity.NewRequiredNodeAffinity(user.NodeSelector, user.Affinity).Match(node); err != nil || !matches {
		return false
	}
	for _, taint := range node.Spec.Taints {
		binding := taint.Effect != corev1.TaintEffectPreferNoSchedule && !slices.Contains(passingTaints, taint.Key)
		if binding && !tolerated(user.Tolerations, taint) {
			return false
		}
	}
	return true
}

// passingTaints are those that Kubernetes itself puts on nodes for a while.
var passingTaints = []string{
	corev1.TaintNodeUnschedulable, corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable,
	corev1.TaintNodeMemoryPressure, corev1.TaintNodeDiskPressure, corev1.TaintNodePIDPressure, corev1.TaintNodeNetworkUnavailable,
}

func tolerated(tolerations []corev1.Toleration, taint corev1.Taint) bool {
	return slices.ContainsFunc(tolerations, func(t corev1.Toleration) bool {
		alike := t.Key == "" || t.Key == taint.Key
		same := t.Operator == corev1.TolerationOpExists || t.Value == taint.Value
		return alike && same && (t.Effect == "" || t.Effect == taint.Effect)
	})
}
