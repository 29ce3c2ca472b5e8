package cluster

import (
	"context"
	"fmt"
	"io"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/node"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// StopNode simulates a power failure: all processes of the node are killed at once, and the node becomes unreachable.
// Its volumes keep only what was synced.
func StopNode(ctx context.Context, l state.Layout, name string, out io.Writer) error {
	return withNode(ctx, l, name, func(c *state.Cluster, n *state.Node) error {
		n.Stopped, n.Partitioned = true, false
		if err := l.Save(c); err != nil {
			return err
		}
		if err := node.CutPower(ctx, l.ForNode(*n)); err != nil {
			return err
		}
		fmt.Fprintf(out, "%s is off\n", name)
		return nil
	})
}

// StartNode boots a stopped node and waits until it is Ready.
func StartNode(ctx context.Context, l state.Layout, name string, out io.Writer) error {
	return withNode(ctx, l, name, func(c *state.Cluster, n *state.Node) error {
		progress := newProgressLogger(out)
		images, err := buildSystemImages(l)
		if err != nil {
			return err
		}
		if err := node.Boot(ctx, l.ForNode(*n), c, images); err != nil {
			return err
		}
		n.Stopped = false
		if err := l.Save(c); err != nil {
			return err
		}
		if err := network.RoutePods(ctx, c.Plan(), l.ControlPlaneNetns(), networkMachines(l, c)); err != nil {
			return err
		}
		if err := node.Join(l.ForNode(*n), c); err != nil {
			return err
		}
		if err := waitForNodes(ctx, l, c, []state.Node{*n}); err != nil {
			return err
		}
		progress.logf("%s is Ready", name)
		return nil
	})
}

// SetPartitioned disconnects a node from the other nodes and the control plane, or reconnects it.
func SetPartitioned(ctx context.Context, l state.Layout, name string, partitioned bool, out io.Writer) error {
	return withNode(ctx, l, name, func(c *state.Cluster, n *state.Node) error {
		if n.Stopped {
			return fmt.Errorf("%s is off; start it first with: quorate-cluster start-node %s", name, name)
		}
		if err := network.SetPartitioned(ctx, node.Machine(l.ForNode(*n)), l.ControlPlaneNetns(), partitioned); err != nil {
			return err
		}
		n.Partitioned = partitioned
		state := map[bool]string{true: "cut off", false: "connected"}[partitioned]
		fmt.Fprintf(out, "%s is %s\n", name, state)
		return l.Save(c)
	})
}

// RemoveNode permanently removes a node and its volumes. Unless deleteNodeObject is set, the Node object remains, as it
// does when a real machine is lost.
func RemoveNode(ctx context.Context, l state.Layout, name string, deleteObject bool, out io.Writer) error {
	return withNode(ctx, l, name, func(c *state.Cluster, n *state.Node) error {
		removedNode := *n
		if err := node.Destroy(ctx, l.ForNode(removedNode)); err != nil {
			return err
		}
		c.RemoveNode(name)
		if err := l.Save(c); err != nil {
			return err
		}
		fmt.Fprintf(out, "%s is gone, and its volumes with it\n", name)
		if !deleteObject {
			return nil
		}
		return deleteNodeObject(ctx, l, name)
	})
}

func deleteNodeObject(ctx context.Context, l state.Layout, name string) error {
	clientset, err := newAdminClient(l)
	if err != nil {
		return err
	}
	if err := clientset.CoreV1().Nodes().Delete(ctx, name, metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete the Node object: %w", err)
	}
	return nil
}

// withNode calls fn for the named node while it holds the cluster's lock.
func withNode(ctx context.Context, l state.Layout, name string, fn func(*state.Cluster, *state.Node) error) error {
	if _, err := loadWithKubelets(l); err != nil {
		return err
	}
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	c, err := l.Load()
	if err != nil {
		return err
	}
	n, err := c.FindNode(name)
	if err != nil {
		return err
	}
	if !network.Exists(l.ControlPlaneNetns()) {
		return fmt.Errorf("the cluster does not run (has the machine been restarted?); start it with: quorate-cluster up")
	}
	return fn(c, n)
}
