package network

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

const (
	netnsDir = "/run/netns"
	bridge   = "quorate0"
	uplink   = "eth0"
)

// Path returns the file of a named network namespace, as nsenter takes it.
func Path(netns string) string { return filepath.Join(netnsDir, netns) }

// Exists reports whether there is a namespace of that name.
func Exists(netns string) bool {
	var st unix.Statfs_t
	const nsfs = 0x6e736673
	return unix.Statfs(Path(netns), &st) == nil && st.Type == nsfs
}

// EnsureControlPlane creates the control plane's namespace with its bridge, unless the namespace exists.
func EnsureControlPlane(ctx context.Context, p Plan, netns string) error {
	if Exists(netns) {
		return nil
	}
	commands := []string{"link set lo up", "link add " + bridge + " type bridge", "link set " + bridge + " up"}
	for _, a := range p.ControlPlaneIPs() {
		commands = append(commands, fmt.Sprintf("addr add %s/%d dev %s nodad", a, p.machinePrefixLen(a), bridge))
	}
	return removeOnError(ctx, netns, createNamespace(ctx, netns, commands))
}

// removeOnError deletes a partially configured namespace if err is not nil, so that the next attempt recreates it.
func removeOnError(ctx context.Context, netns string, err error) error {
	if err == nil {
		return nil
	}
	return errors.Join(err, Remove(context.WithoutCancel(ctx), netns))
}

// Machine is the network identity of a node: the index that determines its addresses, and its namespace.
type Machine struct {
	Index int
	Netns string
}

// bridgePort returns the name of the node's veth interface on the bridge.
func (m Machine) bridgePort() string { return fmt.Sprintf("node%d", m.Index) }

// EnsureNode creates a node's namespace and attaches it to the bridge, unless the namespace exists.
func EnsureNode(ctx context.Context, p Plan, m Machine, controlPlaneNetns string) error {
	if Exists(m.Netns) {
		return nil
	}
	return removeOnError(ctx, m.Netns, createNode(ctx, p, m, controlPlaneNetns))
}

func createNode(ctx context.Context, p Plan, m Machine, controlPlaneNetns string) error {
	if err := createNamespace(ctx, m.Netns, []string{"link set lo up"}); err != nil {
		return err
	}
	vethCommands := []string{
		fmt.Sprintf("link add %s type veth peer name %s netns %s", m.bridgePort(), uplink, m.Netns),
		fmt.Sprintf("link set %s master %s up", m.bridgePort(), bridge),
	}
	if err := runIPBatch(ctx, controlPlaneNetns, vethCommands); err != nil {
		return err
	}
	commands := []string{"link set " + uplink + " up"}
	for _, a := range p.NodeIPs(m.Index) {
		commands = append(commands, fmt.Sprintf("addr add %s/%d dev %s nodad", a, p.machinePrefixLen(a), uplink))
	}
	// The default route makes Service addresses routable before DNAT. It leads no further than the bridge.
	for _, gw := range p.ControlPlaneIPs() {
		commands = append(commands, fmt.Sprintf("route add default via %s", gw))
	}
	if err := runIPBatch(ctx, m.Netns, commands); err != nil || m.Index != ControlPlaneNode {
		return err
	}
	return forwardEtcdPort(ctx, p, m.Netns)
}

// RoutePods adds routes to the pods of all nodes in every namespace of the cluster.
func RoutePods(ctx context.Context, p Plan, controlPlaneNetns string, machines []Machine) error {
	if err := runIPBatch(ctx, controlPlaneNetns, podRoutes(p, machines, noNodeIndex)); err != nil {
		return err
	}
	for _, m := range machines {
		if !Exists(m.Netns) {
			continue
		}
		if err := runIPBatch(ctx, m.Netns, podRoutes(p, machines, m.Index)); err != nil {
			return err
		}
	}
	return nil
}

const noNodeIndex = -1

// podRoutes returns the `ip` commands that add routes to the pods of all nodes except the one with skipIndex.
func podRoutes(p Plan, machines []Machine, skipIndex int) []string {
	var commands []string
	for _, m := range machines {
		if m.Index == skipIndex {
			continue
		}
		for i, pods := range p.NodePodCIDRs(m.Index) {
			commands = append(commands, fmt.Sprintf("route replace %s via %s", pods, p.NodeIPs(m.Index)[i]))
		}
	}
	return commands
}

// SetPartitioned disconnects a node from the bridge, or reconnects it.
func SetPartitioned(ctx context.Context, m Machine, controlPlaneNetns string, partitioned bool) error {
	linkState := "up"
	if partitioned {
		linkState = "down"
	}
	return runIPBatch(ctx, controlPlaneNetns, []string{"link set " + m.bridgePort() + " " + linkState})
}

// Remove deletes a namespace, and with it its links and nftables.
func Remove(ctx context.Context, netns string) error {
	if _, err := os.Stat(Path(netns)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if out, err := exec.CommandContext(ctx, "ip", "netns", "del", netns).CombinedOutput(); err != nil {
		return fmt.Errorf("delete network namespace %s: %w: %s", netns, err, strings.TrimSpace(string(out)))
	}
	return nil
}

// RemoveNetnsDir unmounts and removes /run/netns, which the first `ip netns add` creates, if it is empty.
func RemoveNetnsDir() {
	if entries, err := os.ReadDir(netnsDir); err != nil || len(entries) > 0 {
		return
	}
	_ = unix.Unmount(netnsDir, unix.MNT_DETACH)
	_ = os.Remove(netnsDir)
}

// createNamespace creates a network namespace, sets its sysctls, and runs the `ip` commands in it.
func createNamespace(ctx context.Context, netns string, commands []string) error {
	if out, err := exec.CommandContext(ctx, "ip", "netns", "add", netns).CombinedOutput(); err != nil {
		return fmt.Errorf("add network namespace %s: %w: %s", netns, err, strings.TrimSpace(string(out)))
	}
	args := append([]string{"--net=" + Path(netns), "sysctl", "-q", "-e", "-w"}, namespaceSysctls...)
	if out, err := exec.CommandContext(ctx, "nsenter", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("set up network namespace %s: %w: %s", netns, err, strings.TrimSpace(string(out)))
	}
	return runIPBatch(ctx, netns, commands)
}

// namespaceSysctls enable forwarding for pods and disable the wait for duplicate address detection. They also pass
// bridged packets through nftables, so that a Service's DNAT is reversed for replies from a pod on the same node.
var namespaceSysctls = []string{
	"net.ipv4.ip_forward=1",
	"net.ipv6.conf.all.forwarding=1",
	"net.ipv6.conf.default.accept_dad=0",
	"net.ipv6.conf.all.accept_dad=0",
	"net.bridge.bridge-nf-call-iptables=1",
	"net.bridge.bridge-nf-call-ip6tables=1",
}

// runIPBatch runs the commands in a namespace with a single `ip -batch`.
func runIPBatch(ctx context.Context, netns string, commands []string) error {
	if len(commands) == 0 {
		return nil
	}
	cmd := exec.CommandContext(ctx, "nsenter", "--net="+Path(netns), "ip", "-batch", "-")
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("configure network namespace %s: %w: %s", netns, err, strings.TrimSpace(string(out)))
	}
	return nil
}
