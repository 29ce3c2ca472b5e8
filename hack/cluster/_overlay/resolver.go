package main

import (
	"context"
	"net"
	"os"
)

// A pod of the embedded Kubernetes has no /etc/resolv.conf of its own, so `go build -overlay` adds this file to its
// binary. Released binaries do not contain it. The DNS server derives the namespace for short names from the source
// address.
func init() {
	dialer := net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(os.Getenv("EMBEDDED_POD_IP"))}}
	net.DefaultResolver.PreferGo = true
	net.DefaultResolver.Dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return dialer.DialContext(ctx, "udp", os.Getenv("EMBEDDED_DNS"))
	}
}
