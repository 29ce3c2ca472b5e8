package network

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"syscall"
)

// Ports of an embedded cluster's control plane. They avoid the standard ports, because a process that listens on a
// wildcard address occupies its port on every loopback address. They are below Linux's ephemeral range.
const (
	LoopbackAPIServerPort = 26443
	LoopbackEtcdPort      = 26479
	LoopbackEtcdPeerPort  = 26480
	LoopbackKubeletPort   = 26450
	LoopbackDNSPort       = 26453
)

// LoopbackSubnet maps any number to one of 2048 subnets /20 between 127.64.0.0 and 127.191.255.255.
// Linux routes all of 127.0.0.0/8 to the loopback device, so these addresses need no configuration and no privileges.
func LoopbackSubnet(n uint32) netip.Prefix {
	return netip.PrefixFrom(netip.AddrFrom4([4]byte{127, byte(64 + n/16%128), byte(n % 16 * 16), 0}), 20)
}

// loopbackStack divides a subnet of LoopbackSubnet into ranges for machines, Services and pods.
func loopbackStack(subnet netip.Prefix) stack {
	subrange := func(offset byte, bits int) netip.Prefix {
		raw := subnet.Addr().As4()
		raw[2] += offset
		return netip.PrefixFrom(netip.AddrFrom4(raw), bits)
	}
	return stack{machines: subrange(0, 24), services: subrange(4, 22), pods: subrange(8, 21), bindAddress: nthAddr(subnet.Addr(), 1).String()}
}

// CheckPortsFree returns an error that names the first TCP port that cannot be bound on address.
func CheckPortsFree(address netip.Addr, ports ...uint16) error {
	for _, port := range ports {
		listener, err := net.Listen("tcp", netip.AddrPortFrom(address, port).String())
		if errors.Is(err, syscall.EADDRINUSE) {
			return fmt.Errorf("port %d is in use on %s. Stop the program that `ss -ltnp sport = %d` shows, or let it listen on 127.0.0.1 only",
				port, address, port)
		}
		if err != nil {
			return fmt.Errorf("cannot listen on the loopback network (%w). With Docker, run: make demo CLUSTER=kind", err)
		}
		_ = listener.Close()
	}
	return nil
}
