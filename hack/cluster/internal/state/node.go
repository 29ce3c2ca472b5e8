package state

import (
	"fmt"
	"path/filepath"

	"github.com/quorate/quorate/hack/cluster/internal/network"
)

// Node is one machine of the cluster. The Index of a removed node is never reused.
type Node struct {
	Name  string `json:"name"`
	Index int    `json:"index"`
	// Stopped is true between stop-node and start-node.
	Stopped bool `json:"stopped,omitempty"`
	// Partitioned is true between the commands `cut` and `heal`.
	Partitioned bool `json:"cut,omitempty"`
}

// ControlPlaneNode returns the node that represents the control plane's machine.
func ControlPlaneNode() Node { return NewNode(network.ControlPlaneNode) }

// IsControlPlane reports whether n is the control-plane node, whose taint repels ordinary pods.
func (n Node) IsControlPlane() bool { return n.Index == network.ControlPlaneNode }

// NewNode returns the node with the given index.
func NewNode(index int) Node { return Node{Name: fmt.Sprintf("node-%d", index), Index: index} }

// Zone returns the node's topology zone. Nodes are assigned to z1, z2 and z3 round-robin.
func (n Node) Zone() string { return fmt.Sprintf("z%d", (n.Index+2)%3+1) }

// NodeLayout names the files, directories and kernel objects of one node.
type NodeLayout struct {
	Layout
	Node Node
}

// ForNode returns the layout of a node.
func (l Layout) ForNode(n Node) NodeLayout { return NodeLayout{Layout: l, Node: n} }

// Dir is the node's persistent directory, which survives a reboot.
func (l NodeLayout) Dir() string { return filepath.Join(l.Root, "nodes", l.Node.Name) }

// Path returns a path below Dir.
func (l NodeLayout) Path(elem ...string) string {
	return filepath.Join(append([]string{l.Dir()}, elem...)...)
}

// RunPath returns a path below the directory that a reboot of the node clears.
func (l NodeLayout) RunPath(elem ...string) string {
	return filepath.Join(append([]string{l.RunDir(), l.Node.Name}, elem...)...)
}

// Netns is the node's network namespace.
func (l NodeLayout) Netns() string { return fmt.Sprintf("q%s-n%d", l.ID, l.Node.Index) }

// Cgroup is the node's cgroup and the kubelet's cgroup root. It contains both the daemons and the pods.
func (l NodeLayout) Cgroup() string { return l.Layout.Cgroup() + "/" + l.Node.Name }

// SystemCgroup holds the node's containerd, shims, kubelet and kube-proxy.
func (l NodeLayout) SystemCgroup() string { return l.Cgroup() + "/system" }

// Socket is containerd's socket.
func (l NodeLayout) Socket() string { return l.RunPath("containerd.sock") }

// VolumesDir is the directory of the node's volumes. Each volume has a file NAME.img and a mount point NAME.
func (l NodeLayout) VolumesDir() string { return filepath.Join(l.VolumeRoot(), l.Node.Name) }

// DaemonName returns the cluster-wide name of one of the node's daemons, such as "node-1.kubelet".
func (l NodeLayout) DaemonName(name string) string { return l.Node.Name + "." + name }
