package observe

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// manyNodes lists nodes in pages, as the API server does. The last ones have a label, and more memory.
type manyNodes struct {
	client.Reader
	nodes, labelled int
	failsAt         int // the page that cannot be read; 0: none
	pages           int
}

func (m *manyNodes) List(_ context.Context, list client.ObjectList, opts ...client.ListOption) error {
	asked := client.ListOptions{}
	asked.ApplyOptions(opts)
	if m.pages++; m.pages == m.failsAt {
		return errors.New("the API server is away")
	}
	first, _ := strconv.Atoi(asked.Continue)
	end := min(first+int(asked.Limit), m.nodes)
	page := list.(*corev1.NodeList)
	for i := first; i < end; i++ {
		node := corev1.Node{}
		node.Name = fmt.Sprint("node-", i)
		node.Status.Allocatable = ofMemory("4Gi")
		if i >= m.nodes-m.labelled {
			node.Status.Allocatable = ofMemory("8Gi")
			node.Labels = map[string]string{"pool": "etcd"}
		}
		node.Status.Allocatable[corev1.ResourceEphemeralStorage] = quantity.MustParse("50Gi")
		page.Items = append(page.Items, node)
	}
	if end < m.nodes {
		page.Continue = strconv.Itoa(end)
	}
	return nil
}

// TestNodesAreCounted: the nodes that a cluster may use are found wherever they are in the list. Few are told only where
// all nodes are known: members would share a node.
func TestNodesAreCounted(t *testing.T) {
	t.Parallel()
	labelled := v1alpha1.PodTemplate{NodeSelector: map[string]string{"pool": "etcd"}}
	named := v1alpha1.PodTemplate{Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{"node-7"}}},
		}}},
	}}}
	for name, c := range map[string]struct {
		live        manyNodes
		template    v1alpha1.PodTemplate
		want, pages int
	}{
		"all fit":                  {manyNodes{nodes: 1000}, v1alpha1.PodTemplate{}, 3, 1},
		"the last ones fit":        {manyNodes{nodes: 250, labelled: 3}, labelled, 3, 3},
		"too few fit":              {manyNodes{nodes: 250, labelled: 2}, labelled, 2, 3},
		"one fits by its name":     {manyNodes{nodes: 250}, named, 1, 3},
		"a page cannot be read":    {manyNodes{nodes: 250, labelled: 120, failsAt: 3}, labelled, 3, 2},
		"the others are not known": {manyNodes{nodes: 250, labelled: 51, failsAt: 3}, labelled, 0, 3},
		"more than are read":       {manyNodes{nodes: 2 * nodesMost, labelled: 3}, labelled, 0, nodesMost / nodesPage},
	} {
		o := &Observer{Live: &c.live, Nodes: &Nodes{}, Now: func() time.Time { return now }}
		cluster := cluster(func(e *v1alpha1.EtcdCluster) { e.Spec.PodTemplate = c.template })
		for range 2 { // the second time nothing is read
			if got := o.nodes(t.Context(), cluster); got != c.want || c.live.pages != c.pages {
				t.Errorf("%s: %d nodes after %d pages, want %d after %d", name, got, c.live.pages, c.want, c.pages)
			}
		}
	}
}

func ofMemory(amount string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: quantity.MustParse(amount)}
}

func TestRequestsExceedNodes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		live     manyNodes
		requests corev1.ResourceList
		want     bool
	}{
		"all are too small":        {manyNodes{nodes: 250}, ofMemory("8Gi"), true},
		"the last is large enough": {manyNodes{nodes: 250, labelled: 1}, ofMemory("8Gi"), false},
		"some are not known":       {manyNodes{nodes: 250, failsAt: 3}, ofMemory("8Gi"), false},
		"all disks are too small":  {manyNodes{nodes: 3}, corev1.ResourceList{corev1.ResourceEphemeralStorage: quantity.MustParse("1Ti")}, true},
		"none is listed":           {manyNodes{}, ofMemory("8Gi"), false},
	} {
		o := &Observer{Live: &c.live, Nodes: &Nodes{}, Now: func() time.Time { return now }}
		if got := o.exceedsNodes(t.Context(), c.requests); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// TestSlowAffinityHoldsUpNobody: a tenant's affinity may have thousands of terms, and is matched with each node.
func TestSlowAffinityHoldsUpNobody(t *testing.T) {
	t.Parallel()
	nodes := &Nodes{}
	nodes.count(t.Context(), &manyNodes{nodes: 1}, now, 1, func(*corev1.Node) bool {
		if !nodes.mu.TryLock() {
			t.Fatal("the clusters of all other tenants wait while a node is matched")
		}
		nodes.mu.Unlock()
		return true
	})
}
