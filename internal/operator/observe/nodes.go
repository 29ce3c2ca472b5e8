package observe

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	// nodesAge is how old a list of nodes may be: it says only whether there are enough, and how large.
	nodesAge = 5 * time.Minute
	// nodesPage is how many are read at once.
	nodesPage = 100
	// nodesMost is how many are read at most: Kubernetes is made for as many.
	nodesMost = 5000
)

// Nodes are those of Kubernetes, as they were a while ago: as many of them as were needed.
type Nodes struct {
	mu   sync.Mutex
	at   time.Time
	list []corev1.Node
	next string // where the list continues
	all  bool   // it has no more
	fail bool   // the others cannot be read
}

// nodes counts the nodes that may have members of a cluster, but not more than it has members; zero
// where that is not known. Nothing waits for it: who may not list nodes has none.
func (o *Observer) nodes(ctx context.Context, c *v1alpha1.EtcdCluster) int {
	if o.Nodes == nil || c.Spec.Replicas < 2 {
		return 0
	}
	count, _ := o.Nodes.count(ctx, o.Live, o.Now(), int(c.Spec.Replicas), func(node *corev1.Node) bool { return resource.Fits(c, node) })
	return count
}

// exceedsNodes reports whether every node is known to be too small for a member.
func (o *Observer) exceedsNodes(ctx context.Context, requests corev1.ResourceList) bool {
	if o.Nodes == nil {
		return false
	}
	count, known := o.Nodes.count(ctx, o.Live, o.Now(), 1, func(node *corev1.Node) bool { return admission.LargeEnough(node, requests) })
	return known && count == 0
}

// count reads on until enough nodes fit. Fewer are an answer only where all nodes were read. No lock is held
// while fits runs: a tenant's affinity decides how long that takes.
func (n *Nodes) count(ctx context.Context, live client.Reader, now time.Time, enough int, fits func(*corev1.Node) bool) (_ int, known bool) {
	for count, seen := 0, 0; ; {
		nodes, all := n.after(ctx, live, now, seen)
		switch {
		case len(nodes) == 0 && all:
			return count, seen > 0
		case len(nodes) == 0:
			return 0, false
		}
		for i := range nodes {
			if fits(&nodes[i]) {
				count++
			}
			if count == enough {
				return count, true
			}
		}
		seen += len(nodes)
	}
}

// after returns the nodes that follow those seen, and whether the list is complete.
func (n *Nodes) after(ctx context.Context, live client.Reader, now time.Time, seen int) (nodes []corev1.Node, all bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if now.Sub(n.at) >= nodesAge {
		n.at, n.list, n.next, n.all, n.fail = now, nil, "", false, false
	}
	for len(n.list) <= seen && len(n.list) < nodesMost && !n.all && !n.fail {
		n.read(ctx, live)
	}
	return n.list[min(seen, len(n.list)):], n.all
}

// read adds the next page.
func (n *Nodes) read(ctx context.Context, live client.Reader) {
	page := &corev1.NodeList{}
	if err := live.List(ctx, page, client.Limit(nodesPage), client.Continue(n.next)); err != nil {
		n.fail = true
		return
	}
	for _, node := range page.Items { // of each only what is asked for
		n.list = append(n.list, corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: node.Name, Labels: node.Labels}, Spec: corev1.NodeSpec{Taints: node.Spec.Taints},
			Status: corev1.NodeStatus{Allocatable: node.Status.Allocatable},
		})
	}
	n.next, n.all = page.Continue, page.Continue == ""
}
