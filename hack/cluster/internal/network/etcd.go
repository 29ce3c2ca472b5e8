package network

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
)

// ControlPlaneNode is the index of the node that represents the control plane's machine.
const ControlPlaneNode = 0

// EtcdPort is where the control plane's etcd listens.
const EtcdPort = 2379

// forwardEtcdPort forwards EtcdPort of the control-plane node to the control plane's etcd, so that etcd appears to run
// on that node.
func forwardEtcdPort(ctx context.Context, p Plan, netns string) error {
	cmd := exec.CommandContext(ctx, "nsenter", "--net="+Path(netns), "nft", "-f", "-")
	cmd.Stdin = strings.NewReader(etcdNATRules(p))
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("lead %s to etcd: %w: %s", netns, err, strings.TrimSpace(string(out)))
	}
	return nil
}

// etcdNATRules returns the nftables rules for forwardEtcdPort. They also masquerade the source address, because
// replies to any client must return through this node.
func etcdNATRules(p Plan) string {
	var dnatRules, masqueradeRules strings.Builder
	for i, node := range p.NodeIPs(ControlPlaneNode) {
		family, etcd := "ip", p.ControlPlaneIPs()[i]
		if node.Is6() {
			family = "ip6"
		}
		fmt.Fprintf(&dnatRules, "    %s daddr %s tcp dport %d dnat %s to %s\n", family, node, EtcdPort, family, etcd)
		fmt.Fprintf(&masqueradeRules, "    %s daddr %s tcp dport %d masquerade\n", family, etcd, EtcdPort)
	}
	return "table inet quorate-etcd {\n" +
		"  chain prerouting {\n    type nat hook prerouting priority -100\n" + dnatRules.String() + "  }\n" +
		"  chain output {\n    type nat hook output priority -100\n" + dnatRules.String() + "  }\n" +
		"  chain postrouting {\n    type nat hook postrouting priority 100\n" + masqueradeRules.String() + "  }\n}\n"
}
