package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/quorate/quorate/hack/cluster/internal/addon"
	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/controlplane"
	"github.com/quorate/quorate/hack/cluster/internal/image"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/node"
	"github.com/quorate/quorate/hack/cluster/internal/run"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// loadOrNew returns the saved cluster or, if there is none, a cluster with default settings and no nodes.
func loadOrNew(l state.Layout) (*state.Cluster, error) {
	c, err := l.Load()
	if !errors.Is(err, state.ErrNoCluster) {
		return c, err
	}
	port, err := controlplane.FindFreePort()
	if err != nil {
		return nil, err
	}
	return &state.Cluster{Family: network.IPv4, Domain: "cluster.local", Port: port}, nil
}

// runningNodes returns the nodes that have not been stopped with stop-node.
func runningNodes(c *state.Cluster) []state.Node {
	var nodes []state.Node
	for _, n := range c.Nodes {
		if !n.Stopped {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// networkMachines returns the network identity of every node.
func networkMachines(l state.Layout, c *state.Cluster) []network.Machine {
	result := make([]network.Machine, len(c.Nodes))
	for i, n := range c.Nodes {
		result[i] = node.Machine(l.ForNode(n))
	}
	return result
}

type systemImage struct {
	file string
	spec image.Spec
}

// systemImages describes the images that every node needs. They contain the binaries that build.sh has built.
func systemImages(l state.Layout) []systemImage {
	return []systemImage{
		{"pause.tar", image.Spec{
			Name: config.PauseImage, User: "65535:65535", Files: map[string]string{"/pause": l.Bin("pause")},
		}},
		{"coredns.tar", image.Spec{
			Name: addon.DNSImage, User: "65532:65532", Files: map[string]string{"/coredns": l.Bin("coredns")},
		}},
	}
}

// applyAddons installs DNS and the default StorageClass.
func applyAddons(ctx context.Context, l state.Layout, c *state.Cluster) error {
	text, err := addon.RenderManifests(c)
	if err != nil {
		return fmt.Errorf("render add-ons: %w", err)
	}
	file := l.Config("addons.yaml")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		return err
	}
	return run.Quiet(ctx, l.Bin("kubectl"), "--kubeconfig", l.Kubeconfig(), "apply", "--server-side", "--force-conflicts", "-f", file)
}
