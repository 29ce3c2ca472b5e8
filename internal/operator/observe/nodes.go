package observe

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	// nodeCacheTTL can be long, because the list only shows whether there are enough nodes and how large they are.
	nodeCacheTTL = 5 * time.Minute
	// newClusterNodeTTL applies while the spread of a new cluster is chosen. That choice lasts, because volumes may pin the members.
	newClusterNodeTTL = 2 * time.Second
	nodePageSize      = 100
	// maxNodes limits how many nodes are read. It is the largest cluster size that Kubernetes supports.
	maxNodes = 5000
)

// NodeCache caches the Kubernetes nodes for up to five minutes, and reads only as many pages as its callers need. The
// zero value is ready to use, and it is safe for concurrent use.
type NodeCache struct {
	mu            sync.Mutex
	listedAt      time.Time
	nodes         []corev1.Node
	continueToken string
	complete      bool // The last page was read.
	listFailed    bool // The remaining pages could not be read.
}

// countEligibleNodes returns how many nodes can run a member, up to spec.replicas. It returns 0 if the number is
// unknown, so a missing permission to list nodes does not block the reconcile.
func (o *Observer) countEligibleNodes(ctx context.Context, c *v1alpha1.EtcdCluster, hasStatefulSet bool) int {
	if o.Nodes == nil || c.Spec.Replicas < 2 {
		return 0
	}
	if !hasStatefulSet {
		o.Nodes.expire(o.Now(), newClusterNodeTTL)
	}
	count, _ := o.Nodes.countMatching(ctx, o.Live, o.Now(), int(c.Spec.Replicas), func(node *corev1.Node) bool { return resource.IsNodeEligible(c, node) })
	return count
}

// exceedsAllNodes reports whether every node is known to be too small for the requests.
func (o *Observer) exceedsAllNodes(ctx context.Context, requests corev1.ResourceList) bool {
	if o.Nodes == nil {
		return false
	}
	count, known := o.Nodes.countMatching(ctx, o.Live, o.Now(), 1, func(node *corev1.Node) bool { return admission.CanFitOnNode(node, requests) })
	return known && count == 0
}

// countMatching counts the nodes that fit, and stops at limit. A lower count is known only if all nodes were read. The
// lock is not held while fits runs, because a tenant's affinity rules determine how long that takes.
func (n *NodeCache) countMatching(ctx context.Context, live client.Reader, now time.Time, limit int, fits func(*corev1.Node) bool) (_ int, known bool) {
	for count, offset := 0, 0; ; {
		nodes, complete := n.listFrom(ctx, live, now, offset)
		switch {
		case len(nodes) == 0 && complete:
			return count, offset > 0
		case len(nodes) == 0:
			return 0, false
		}
		for i := range nodes {
			if fits(&nodes[i]) {
				count++
			}
			if count == limit {
				return count, true
			}
		}
		offset += len(nodes)
	}
}

// expire empties the cache if it is at least as old as ttl.
func (n *NodeCache) expire(now time.Time, ttl time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.expireLocked(now, ttl)
}

func (n *NodeCache) expireLocked(now time.Time, ttl time.Duration) {
	if now.Sub(n.listedAt) >= ttl {
		n.listedAt, n.nodes, n.continueToken, n.complete, n.listFailed = now, nil, "", false, false
	}
}

// listFrom returns the nodes from offset on, and whether the list is complete. It reads more pages if necessary.
func (n *NodeCache) listFrom(ctx context.Context, live client.Reader, now time.Time, offset int) (nodes []corev1.Node, complete bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.expireLocked(now, nodeCacheTTL)
	for len(n.nodes) <= offset && len(n.nodes) < maxNodes && !n.complete && !n.listFailed {
		n.readNextPage(ctx, live)
	}
	return n.nodes[min(offset, len(n.nodes)):], n.complete
}

// readNextPage appends the next page to the cache. The caller must hold n.mu.
func (n *NodeCache) readNextPage(ctx context.Context, live client.Reader) {
	page := &corev1.NodeList{}
	if err := live.List(ctx, page, client.Limit(nodePageSize), client.Continue(n.continueToken)); err != nil {
		n.listFailed = true
		return
	}
	for _, node := range page.Items { // Cache only the fields that callers use.
		n.nodes = append(n.nodes, corev1.Node{
			Name: node.Name, Labels: node.Labels, Spec: corev1.NodeSpec{Taints: node.Spec.Taints},
			Status: corev1.NodeStatus{Allocatable: node.Status.Allocatable},
		})
	}
	n.continueToken, n.complete = page.Continue, page.Continue == ""
}
