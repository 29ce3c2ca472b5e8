package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"github.com/quorate/quorate/hack/cluster/internal/network"
)

// Cluster is the state of a cluster that persists between commands. It is stored in cluster.json.
type Cluster struct {
	Family network.Family `json:"family"`
	Domain string         `json:"domain"`
	// Loopback is the subnet of an embedded cluster. It is unset if the nodes run kubelets.
	Loopback netip.Prefix `json:"loopback,omitzero"`
	// Port is the API server's port on the host.
	Port      int    `json:"port"`
	NextIndex int    `json:"nextIndex"`
	Nodes     []Node `json:"nodes"`
}

// IsEmbedded reports whether the cluster's pods are plain processes on loopback addresses, rather than containers of
// kubelets.
func (c *Cluster) IsEmbedded() bool { return c.Loopback.IsValid() }

// Plan returns the cluster's address plan.
func (c *Cluster) Plan() network.Plan { return network.Plan{Family: c.Family, Loopback: c.Loopback} }

// ControlPlaneAddress returns a port on the control plane's address inside the cluster.
func (c *Cluster) ControlPlaneAddress(port uint16) netip.AddrPort {
	return netip.AddrPortFrom(c.Plan().ControlPlaneIPs()[0], port)
}

// ServerURL is the URL at which the host reaches the API server.
func (c *Cluster) ServerURL() string {
	if c.IsEmbedded() {
		return "https://" + c.ControlPlaneAddress(uint16(c.Port)).String()
	}
	return fmt.Sprintf("https://127.0.0.1:%d", c.Port)
}

// ErrNoCluster means that the state directory contains no cluster.
var ErrNoCluster = errors.New("there is no cluster here; start one with: make cluster-up")

func (l Layout) clusterFile() string { return filepath.Join(l.Root, "cluster.json") }

// Load reads cluster.json. It returns ErrNoCluster if the file does not exist.
func (l Layout) Load() (*Cluster, error) {
	text, err := os.ReadFile(l.clusterFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", l.Root, ErrNoCluster)
	}
	if err != nil {
		return nil, err
	}
	c := &Cluster{}
	if err := json.Unmarshal(text, c); err != nil {
		return nil, fmt.Errorf("%s is damaged (%w); remove the cluster with: make cluster-down", l.clusterFile(), err)
	}
	return c, nil
}

// Save replaces cluster.json atomically, so that a crash leaves either the old or the new file.
func (l Layout) Save(c *Cluster) error {
	text, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return err
	}
	tmpPath := l.clusterFile() + ".next"
	if err := os.WriteFile(tmpPath, append(text, '\n'), 0o644); err != nil {
		return fmt.Errorf("remember the cluster: %w", err)
	}
	return os.Rename(tmpPath, l.clusterFile())
}

// WorkerCount returns the number of nodes, not counting the control-plane node.
func (c *Cluster) WorkerCount() int {
	if c.HasControlPlane() {
		return len(c.Nodes) - 1
	}
	return len(c.Nodes)
}

// HasControlPlane reports whether the control plane has a node of its own.
func (c *Cluster) HasControlPlane() bool { return slices.ContainsFunc(c.Nodes, Node.IsControlPlane) }

// EnsureWorkers adds worker nodes until there are at least count.
func (c *Cluster) EnsureWorkers(count int) {
	for c.WorkerCount() < count {
		c.NextIndex++
		c.Nodes = append(c.Nodes, NewNode(c.NextIndex))
	}
}

// FindNode returns the named node, or an error that lists the existing nodes.
func (c *Cluster) FindNode(name string) (*Node, error) {
	for i := range c.Nodes {
		if c.Nodes[i].Name == name {
			return &c.Nodes[i], nil
		}
	}
	names := make([]string, len(c.Nodes))
	for i, n := range c.Nodes {
		names[i] = n.Name
	}
	return nil, fmt.Errorf("there is no node %s; there are %v", name, names)
}

// RemoveNode removes the named node from Nodes.
func (c *Cluster) RemoveNode(name string) {
	c.Nodes = slices.DeleteFunc(c.Nodes, func(n Node) bool { return n.Name == name })
}
