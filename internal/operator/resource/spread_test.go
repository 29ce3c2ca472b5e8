package resource

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Members are kept apart where there are nodes enough and no running one would have to move;
// decided once, it stays.
func TestApart(t *testing.T) {
	t.Parallel()
	on := func(nodes ...string) (pods []*corev1.Pod) {
		for _, n := range nodes {
			pods = append(pods, &corev1.Pod{Spec: corev1.PodSpec{NodeName: n}})
		}
		return pods
	}
	kept := &appsv1.StatefulSet{}
	kept.Spec.Template.Spec.TopologySpreadConstraints = spread(Inputs{Cluster: &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Replicas: 3}}, Apart: true})
	before := &appsv1.StatefulSet{}
	before.Spec.Replicas = new(int32(3))
	for name, c := range map[string]struct {
		replicas int32
		present  Present
		want     bool
	}{
		"three nodes":                          {3, Present{Nodes: 3}, true},
		"two nodes":                            {3, Present{Nodes: 2}, false},
		"minikube":                             {3, Present{Nodes: 1}, false},
		"five on three nodes":                  {5, Present{Nodes: 3}, true},
		"five on two nodes":                    {5, Present{Nodes: 2}, false},
		"one member":                           {1, Present{Nodes: 3}, false},
		"nodes may not be listed":              {3, Present{}, false},
		"not listed, and on three":             {3, Present{Pods: on("a", "b", "c")}, false},
		"two on one node already":              {3, Present{Nodes: 5, Pods: on("a", "b", "a")}, false},
		"one is not scheduled":                 {3, Present{Nodes: 3, Pods: on("a", "b", "")}, false},
		"one has no pod at the moment":         {3, Present{Nodes: 3, Pods: on("a", "b"), StatefulSet: before}, false},
		"hibernated":                           {3, Present{Nodes: 3, StatefulSet: before}, false},
		"all have their own":                   {3, Present{Nodes: 3, Pods: on("a", "b", "c"), StatefulSet: before}, true},
		"decided, and a node is away":          {3, Present{Nodes: 2, StatefulSet: kept}, true},
		"decided for three, and grown to five": {5, Present{Nodes: 2, StatefulSet: kept}, false},
	} {
		if got := c.present.apart(c.replicas); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestFits(t *testing.T) {
	t.Parallel()
	node := &corev1.Node{}
	node.Name, node.Labels = "a", map[string]string{"disk": "nvme"}
	node.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}, {Key: "etcd", Value: "only", Effect: corev1.TaintEffectNoSchedule}}
	for name, c := range map[string]struct {
		template v1alpha1.PodTemplate
		want     bool
	}{
		"a taint":             {v1alpha1.PodTemplate{}, false},
		"tolerated":           {v1alpha1.PodTemplate{Tolerations: []corev1.Toleration{{Key: "etcd", Value: "only"}}}, true},
		"all tolerated":       {v1alpha1.PodTemplate{Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}}, true},
		"another tolerated":   {v1alpha1.PodTemplate{Tolerations: []corev1.Toleration{{Key: "etcd", Value: "never"}}}, false},
		"selected by a label": {v1alpha1.PodTemplate{NodeSelector: map[string]string{"disk": "tape"}, Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}}, false},
		"required by a label": {required(corev1.NodeSelectorTerm{MatchExpressions: where("disk", corev1.NodeSelectorOpIn, "ssd", "nvme")}), true},
		"excluded by a label": {required(corev1.NodeSelectorTerm{MatchExpressions: where("disk", corev1.NodeSelectorOpNotIn, "nvme")}), false},
		"required by name":    {required(corev1.NodeSelectorTerm{MatchFields: where("metadata.name", corev1.NodeSelectorOpIn, "a")}), true},
		"another is required": {required(corev1.NodeSelectorTerm{MatchFields: where("metadata.name", corev1.NodeSelectorOpIn, "b")}), false},
		"one of two terms": {required(
			corev1.NodeSelectorTerm{MatchExpressions: where("gpu", corev1.NodeSelectorOpExists)},
			corev1.NodeSelectorTerm{MatchExpressions: where("disk", corev1.NodeSelectorOpExists)},
		), true},
	} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Spec.PodTemplate = c.template
		if got := Fits(cluster, node); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// required is a template for nodes that match one of these terms; it tolerates all taints.
func required(terms ...corev1.NodeSelectorTerm) v1alpha1.PodTemplate {
	return v1alpha1.PodTemplate{
		Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: terms},
		}},
	}
}

func where(key string, operator corev1.NodeSelectorOperator, values ...string) []corev1.NodeSelectorRequirement {
	return []corev1.NodeSelectorRequirement{{Key: key, Operator: operator, Values: values}}
}

// No node may have more members than the others can do without.
func TestMembersOfOneNode(t *testing.T) {
	t.Parallel()
	for replicas, most := range map[int32]int32{2: 1, 3: 1, 5: 2, 7: 3, 9: 4} {
		got := spread(Inputs{Cluster: &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Replicas: replicas}}, Apart: true})[0]
		if got.TopologyKey != corev1.LabelHostname || got.WhenUnsatisfiable != corev1.DoNotSchedule || got.MaxSkew != most || *got.MinDomains != replicas {
			t.Errorf("%d members: %s", replicas, &got)
		}
	}
}
