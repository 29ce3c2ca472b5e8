package resource

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestShouldSpreadStrictly verifies that strict spreading is enabled if there are enough nodes and no running member
// would have to move, and that it then stays enabled.
func TestShouldSpreadStrictly(t *testing.T) {
	t.Parallel()
	podsOnNodes := func(nodes ...string) (pods []*corev1.Pod) {
		for _, n := range nodes {
			pods = append(pods, &corev1.Pod{Spec: corev1.PodSpec{NodeName: n}})
		}
		return pods
	}
	strictSet := &appsv1.StatefulSet{}
	strictSet.Spec.Template.Spec.TopologySpreadConstraints = buildSpreadConstraints(Inputs{
		Cluster: &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Replicas: 3}}, StrictSpread: true,
	})
	relaxedSet := &appsv1.StatefulSet{}
	relaxedSet.Spec.Replicas = new(int32(3))
	for name, c := range map[string]struct {
		replicas int32
		live     LiveState
		want     bool
	}{
		"three nodes":                          {3, LiveState{Nodes: 3}, true},
		"two nodes":                            {3, LiveState{Nodes: 2}, false},
		"minikube":                             {3, LiveState{Nodes: 1}, false},
		"five on three nodes":                  {5, LiveState{Nodes: 3}, true},
		"five on two nodes":                    {5, LiveState{Nodes: 2}, false},
		"one member":                           {1, LiveState{Nodes: 3}, false},
		"nodes may not be listed":              {3, LiveState{}, false},
		"not listed, and on three":             {3, LiveState{Pods: podsOnNodes("a", "b", "c")}, false},
		"two on one node already":              {3, LiveState{Nodes: 5, Pods: podsOnNodes("a", "b", "a")}, false},
		"one is not scheduled":                 {3, LiveState{Nodes: 3, Pods: podsOnNodes("a", "b", "")}, false},
		"one has no pod at the moment":         {3, LiveState{Nodes: 3, Pods: podsOnNodes("a", "b"), StatefulSet: relaxedSet}, false},
		"hibernated":                           {3, LiveState{Nodes: 3, StatefulSet: relaxedSet}, false},
		"one member per node":                  {3, LiveState{Nodes: 3, Pods: podsOnNodes("a", "b", "c"), StatefulSet: relaxedSet}, true},
		"enabled, and a node is missing":       {3, LiveState{Nodes: 2, StatefulSet: strictSet}, true},
		"enabled for three, and grown to five": {5, LiveState{Nodes: 2, StatefulSet: strictSet}, false},
	} {
		if got := c.live.shouldSpreadStrictly(c.replicas); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestIsNodeEligible(t *testing.T) {
	t.Parallel()
	node := &corev1.Node{}
	node.Name, node.Labels = "a", map[string]string{"disk": "nvme"}
	node.Spec.Taints = []corev1.Taint{
		{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule},
		{Key: "etcd", Value: "only", Effect: corev1.TaintEffectNoSchedule},
	}
	for name, c := range map[string]struct {
		template v1alpha1.PodTemplate
		want     bool
	}{
		"a taint":           {v1alpha1.PodTemplate{}, false},
		"tolerated":         {v1alpha1.PodTemplate{Tolerations: []corev1.Toleration{{Key: "etcd", Value: "only"}}}, true},
		"all tolerated":     {v1alpha1.PodTemplate{Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}}, true},
		"another tolerated": {v1alpha1.PodTemplate{Tolerations: []corev1.Toleration{{Key: "etcd", Value: "never"}}}, false},
		"selected by a label": {v1alpha1.PodTemplate{
			NodeSelector: map[string]string{"disk": "tape"}, Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		}, false},
		"required by a label": {withAffinity(corev1.NodeSelectorTerm{MatchExpressions: requirement("disk", corev1.NodeSelectorOpIn, "ssd", "nvme")}), true},
		"excluded by a label": {withAffinity(corev1.NodeSelectorTerm{MatchExpressions: requirement("disk", corev1.NodeSelectorOpNotIn, "nvme")}), false},
		"required by name":    {withAffinity(corev1.NodeSelectorTerm{MatchFields: requirement("metadata.name", corev1.NodeSelectorOpIn, "a")}), true},
		"another is required": {withAffinity(corev1.NodeSelectorTerm{MatchFields: requirement("metadata.name", corev1.NodeSelectorOpIn, "b")}), false},
		"one of two terms": {withAffinity(
			corev1.NodeSelectorTerm{MatchExpressions: requirement("gpu", corev1.NodeSelectorOpExists)},
			corev1.NodeSelectorTerm{MatchExpressions: requirement("disk", corev1.NodeSelectorOpExists)},
		), true},
	} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Spec.PodTemplate = c.template
		if got := IsNodeEligible(cluster, node); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// withAffinity returns a pod template that requires a node matching one of the terms, and tolerates all taints.
func withAffinity(terms ...corev1.NodeSelectorTerm) v1alpha1.PodTemplate {
	return v1alpha1.PodTemplate{
		Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: terms},
		}},
	}
}

func requirement(key string, operator corev1.NodeSelectorOperator, values ...string) []corev1.NodeSelectorRequirement {
	return []corev1.NodeSelectorRequirement{{Key: key, Operator: operator, Values: values}}
}

// TestMembersOfOneNode verifies that the constraints limit the members per node to the number that the cluster can lose.
func TestMembersOfOneNode(t *testing.T) {
	t.Parallel()
	for replicas, wantMaxSkew := range map[int32]int32{2: 1, 3: 1, 5: 2, 7: 3, 9: 4} {
		got := buildSpreadConstraints(Inputs{Cluster: &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Replicas: replicas}}, StrictSpread: true})[0]
		if got.TopologyKey != corev1.LabelHostname || got.WhenUnsatisfiable != corev1.DoNotSchedule || got.MaxSkew != wantMaxSkew || *got.MinDomains != replicas {
			t.Errorf("%d members: %s", replicas, &got)
		}
	}
}

// TestExtraMemberTakesNoNode verifies that a member with a new volume prefers the node that has only the extra member.
func TestExtraMemberTakesNoNode(t *testing.T) {
	t.Parallel()
	cluster := &v1alpha1.EtcdCluster{Name: "demo", Spec: v1alpha1.EtcdClusterSpec{Replicas: 3}}
	selector, err := metav1.LabelSelectorAsSelector(buildSpreadConstraints(Inputs{Cluster: cluster, StrictSpread: true})[1].LabelSelector)
	if err != nil {
		t.Fatal(err)
	}

	for pod, want := range map[string]bool{"demo-0": true, "demo-2": true, "demo-3": false} {
		if got := selector.Matches(labels.Merge(memberPodLabels(cluster), labels.Set{appsv1.StatefulSetPodNameLabel: pod})); got != want {
			t.Errorf("%s counts: %t", pod, got)
		}
	}
}

// TestUserSpreadConstraints verifies that only a constraint on the hostname removes the default spread over nodes.
func TestUserSpreadConstraints(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]string{
		"rack":                   "rack/7 hostname/2 hostname/1 zone/1",
		corev1.LabelTopologyZone: "zone/7 hostname/2 hostname/1",
		corev1.LabelHostname:     "hostname/7",
	} {
		c := &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Replicas: 5}}
		c.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{TopologyKey: key, MaxSkew: 7, WhenUnsatisfiable: corev1.ScheduleAnyway}}
		var got []string
		for _, constraint := range buildSpreadConstraints(Inputs{Cluster: c, StrictSpread: true}) {
			got = append(got, fmt.Sprintf("%s/%d", filepath.Base(constraint.TopologyKey), constraint.MaxSkew))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("with a constraint on %s: got keys and skews %v, want %s", key, got, want)
		}
	}
}

// TestSamplesKeepStrictSpread verifies that the samples fit on three nodes, and never put a quorum at risk on one of
// them. With fewer nodes than minDomains, maxSkew is the limit of pods for each node.
func TestSamplesKeepStrictSpread(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]int32{"etcdcluster.yaml": 1, "production.yaml": 2} {
		text, err := os.ReadFile("../../../config/samples/" + name)
		if err != nil {
			t.Fatal(err)
		}
		c := &v1alpha1.EtcdCluster{}
		if err := yaml.UnmarshalStrict(text[bytes.Index(text, []byte("kind: EtcdCluster")):], c); err != nil {
			t.Fatal(err)
		}
		got := buildSpreadConstraints(Inputs{Cluster: c, StrictSpread: LiveState{Nodes: 3}.shouldSpreadStrictly(c.Spec.Replicas)})
		if !slices.ContainsFunc(got, func(s corev1.TopologySpreadConstraint) bool {
			return s.TopologyKey == corev1.LabelHostname && s.WhenUnsatisfiable == corev1.DoNotSchedule &&
				s.MaxSkew == limit && ptr.Deref(s.MinDomains, 0) == c.Spec.Replicas
		}) {
			t.Errorf("%s does not limit a node to %d members: %v", name, limit, got)
		}
	}
}
