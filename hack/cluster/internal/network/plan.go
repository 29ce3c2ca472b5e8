package network

import (
	"fmt"
	"net/netip"
	"strings"
)

// MaxNodes is the highest node index that the address plan supports.
const MaxNodes = 200

// stack is the address layout of one IP version.
type stack struct {
	machines    netip.Prefix // control plane and nodes
	pods        netip.Prefix // all pods
	services    netip.Prefix
	podBits     int // prefix length of one node's pods
	bindAddress string
}

var (
	v4 = stack{
		machines:    netip.MustParsePrefix("10.89.0.0/24"),
		pods:        netip.MustParsePrefix("10.244.0.0/16"),
		services:    netip.MustParsePrefix("10.96.0.0/16"),
		podBits:     24,
		bindAddress: "0.0.0.0",
	}
	v6 = stack{
		machines:    netip.MustParsePrefix("fd00:89::/64"),
		pods:        netip.MustParsePrefix("fd00:244::/48"),
		services:    netip.MustParsePrefix("fd00:96::/112"),
		podBits:     64,
		bindAddress: "::",
	}
)

// Plan assigns addresses to the parts of a cluster. Methods that return a slice return one entry per IP version, the
// preferred version first.
type Plan struct {
	Family Family
	// Loopback, if valid, is the subnet that holds all addresses of an embedded cluster.
	Loopback netip.Prefix
}

func (p Plan) stacks() []stack {
	if p.Loopback.IsValid() {
		return []stack{loopbackStack(p.Loopback)}
	}
	return p.Family.stacks()
}

// ControlPlaneIPs returns the API server's addresses on the bridge. They are also the nodes' gateways.
func (p Plan) ControlPlaneIPs() []netip.Addr {
	return p.collectAddrs(func(s stack) netip.Addr { return nthAddr(s.machines.Addr(), 1) })
}

// NodeIPs returns the addresses of the node with the given index.
func (p Plan) NodeIPs(index int) []netip.Addr {
	return p.collectAddrs(func(s stack) netip.Addr { return nthAddr(s.machines.Addr(), 10+index) })
}

// APIServiceIPs returns the cluster IPs of the Service kubernetes.default.
func (p Plan) APIServiceIPs() []netip.Addr {
	return p.collectAddrs(func(s stack) netip.Addr { return nthAddr(s.services.Addr(), 1) })
}

// DNSServiceIPs returns the cluster IPs of the DNS Service.
func (p Plan) DNSServiceIPs() []netip.Addr {
	return p.collectAddrs(func(s stack) netip.Addr { return nthAddr(s.services.Addr(), 10) })
}

// ServiceCIDRs returns the address ranges of Services.
func (p Plan) ServiceCIDRs() []netip.Prefix {
	return p.collectPrefixes(func(s stack) netip.Prefix { return s.services })
}

// PodCIDRs returns the address ranges of all pods.
func (p Plan) PodCIDRs() []netip.Prefix {
	return p.collectPrefixes(func(s stack) netip.Prefix { return s.pods })
}

// NodePodCIDRs returns the address ranges of the pods on the node with the given index.
func (p Plan) NodePodCIDRs(index int) []netip.Prefix {
	return p.collectPrefixes(func(s stack) netip.Prefix { return s.nodePodCIDR(index) })
}

// BindAddress returns the address that the API server binds to: the unspecified address of the preferred IP version
// or, in an embedded cluster, the control plane's loopback address.
func (p Plan) BindAddress() string { return p.stacks()[0].bindAddress }

// machinePrefixLen returns the prefix length of the node network for the IP version of a.
func (p Plan) machinePrefixLen(a netip.Addr) int {
	if a.Is4() {
		return v4.machines.Bits()
	}
	return v6.machines.Bits()
}

func (p Plan) collectAddrs(pick func(stack) netip.Addr) []netip.Addr {
	var out []netip.Addr
	for _, s := range p.stacks() {
		out = append(out, pick(s))
	}
	return out
}

func (p Plan) collectPrefixes(pick func(stack) netip.Prefix) []netip.Prefix {
	var out []netip.Prefix
	for _, s := range p.stacks() {
		out = append(out, pick(s))
	}
	return out
}

// nodePodCIDR returns a node's pod range. The last byte of its prefix is the node's index.
func (s stack) nodePodCIDR(index int) netip.Prefix {
	raw := s.pods.Addr().AsSlice()
	raw[s.podBits/8-1] = byte(index)
	a, _ := netip.AddrFromSlice(raw)
	return netip.PrefixFrom(a, s.podBits)
}

func nthAddr(base netip.Addr, n int) netip.Addr {
	raw := base.AsSlice()
	raw[len(raw)-1] += byte(n)
	a, _ := netip.AddrFromSlice(raw)
	return a
}

// Join formats addresses or prefixes as one comma-separated flag value.
func Join[T fmt.Stringer](values []T) string {
	out := make([]string, len(values))
	for i, a := range values {
		out[i] = a.String()
	}
	return strings.Join(out, ",")
}
