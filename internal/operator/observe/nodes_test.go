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

// fakeNodeLister lists nodes in pages, like the API server. The last labelled nodes have the label pool=etcd and more
// memory.
type fakeNodeLister struct {
	client.Reader
	nodes, labelled int
	failingPage     int // Pages count from 1, so 0 means no failure.
	pagesRead       int
}

func (m *fakeNodeLister) List(_ context.Context, list client.ObjectList, opts ...client.ListOption) error {
	options := client.ListOptions{}
	options.ApplyOptions(opts)
	if m.pagesRead++; m.pagesRead == m.failingPage {
		return errors.New("the API server is unavailable")
	}
	first, _ := strconv.Atoi(options.Continue)
	end := min(first+int(options.Limit), m.nodes)
	page := list.(*corev1.NodeList)
	for i := first; i < end; i++ {
		node := corev1.Node{}
		node.Name = fmt.Sprint("node-", i)
		node.Status.Allocatable = memoryResources("4Gi")
		if i >= m.nodes-m.labelled {
			node.Status.Allocatable = memoryResources("8Gi")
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

// TestNodesAreCounted verifies that eligible nodes are found on any page. A low count lets members share a node, so it
// must be reported only if all nodes were read.
func TestNodesAreCounted(t *testing.T) {
	t.Parallel()
	selectByLabel := v1alpha1.PodTemplate{NodeSelector: map[string]string{"pool": "etcd"}}
	selectByName := v1alpha1.PodTemplate{Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{"node-7"}}},
		}}},
	}}}
	for name, c := range map[string]struct {
		lister          fakeNodeLister
		template        v1alpha1.PodTemplate
		want, wantPages int
	}{
		"all fit":                  {fakeNodeLister{nodes: 1000}, v1alpha1.PodTemplate{}, 3, 1},
		"the last ones fit":        {fakeNodeLister{nodes: 250, labelled: 3}, selectByLabel, 3, 3},
		"too few fit":              {fakeNodeLister{nodes: 250, labelled: 2}, selectByLabel, 2, 3},
		"one fits by its name":     {fakeNodeLister{nodes: 250}, selectByName, 1, 3},
		"a page cannot be read":    {fakeNodeLister{nodes: 250, labelled: 120, failingPage: 3}, selectByLabel, 3, 2},
		"the others are not known": {fakeNodeLister{nodes: 250, labelled: 51, failingPage: 3}, selectByLabel, 0, 3},
		"more than are read":       {fakeNodeLister{nodes: 2 * maxNodes, labelled: 3}, selectByLabel, 0, maxNodes / nodePageSize},
	} {
		o := &Observer{Live: &c.lister, Nodes: &NodeCache{}, Now: func() time.Time { return now }}
		cluster := newCluster(func(e *v1alpha1.EtcdCluster) { e.Spec.PodTemplate = c.template })
		for range 2 { // The second call must use the cache.
			if got := o.countEligibleNodes(t.Context(), cluster, false); got != c.want || c.lister.pagesRead != c.wantPages {
				t.Errorf("%s: %d nodes after %d pages, want %d after %d", name, got, c.lister.pagesRead, c.want, c.wantPages)
			}
		}
	}
}

// TestNewClusterSeesCurrentNodes verifies that the spread of a new cluster is not chosen from the list of an earlier one.
func TestNewClusterSeesCurrentNodes(t *testing.T) {
	t.Parallel()
	lister, clock := &fakeNodeLister{nodes: 1}, now
	o := &Observer{Live: lister, Nodes: &NodeCache{}, Now: func() time.Time { return clock }}
	o.countEligibleNodes(t.Context(), newCluster(), true)

	lister.nodes, clock = 3, now.Add(10*time.Second)
	if got := o.countEligibleNodes(t.Context(), newCluster(), true); got != 1 {
		t.Errorf("a running cluster sees %d nodes, want the cached one", got)
	}
	if got := o.countEligibleNodes(t.Context(), newCluster(), false); got != 3 {
		t.Errorf("a new cluster sees %d of 3 nodes", got)
	}
}

func memoryResources(amount string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: quantity.MustParse(amount)}
}

func TestRequestsExceedNodes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		lister   fakeNodeLister
		requests corev1.ResourceList
		want     bool
	}{
		"all are too small":        {fakeNodeLister{nodes: 250}, memoryResources("8Gi"), true},
		"the last is large enough": {fakeNodeLister{nodes: 250, labelled: 1}, memoryResources("8Gi"), false},
		"some are not known":       {fakeNodeLister{nodes: 250, failingPage: 3}, memoryResources("8Gi"), false},
		"all disks are too small":  {fakeNodeLister{nodes: 3}, corev1.ResourceList{corev1.ResourceEphemeralStorage: quantity.MustParse("1Ti")}, true},
		"none is listed":           {fakeNodeLister{}, memoryResources("8Gi"), false},
	} {
		o := &Observer{Live: &c.lister, Nodes: &NodeCache{}, Now: func() time.Time { return now }}
		if got := o.exceedsAllNodes(t.Context(), c.requests); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// TestNodeMatchingHoldsNoLock verifies that nodes are matched outside the lock, because a tenant's affinity may have
// thousands of terms.
func TestNodeMatchingHoldsNoLock(t *testing.T) {
	t.Parallel()
	nodes := &NodeCache{}
	nodes.countMatching(t.Context(), &fakeNodeLister{nodes: 1}, now, 1, func(*corev1.Node) bool {
		if !nodes.mu.TryLock() {
			t.Fatal("the clusters of all other tenants wait while a node is matched")
		}
		nodes.mu.Unlock()
		return true
	})
}
