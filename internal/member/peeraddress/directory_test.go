package peeraddress

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"strconv"
	"testing"
	"time"

	"go.uber.org/zap"
)

// network has the pods of one test, on loopback addresses with one port. Its DNS never learns of a new address.
type network struct {
	t    *testing.T
	port int
	dns  map[string]netip.Addr
}

func loopback(last int) netip.Addr { return netip.AddrFrom4([4]byte{127, 77, 0, byte(last)}) }

func (n *network) serve(address netip.Addr, handler http.Handler) (stop func()) {
	listener, err := net.Listen("tcp", net.JoinHostPort(address.String(), strconv.Itoa(n.port)))
	if err != nil {
		n.t.Fatal(err)
	}
	n.port = listener.Addr().(*net.TCPAddr).Port

	server := &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(listener) }()
	n.t.Cleanup(func() { _ = server.Close() })
	return func() { _ = server.Close() }
}

// start runs a member. On loopback all requests have one source, so its peers are told the right one by sources.
func (n *network) start(host string, address netip.Addr, sources func(host string) netip.Addr) (_ *Directory, stop func()) {
	ctx, cancel := context.WithCancel(n.t.Context())
	d := New(ctx, Config{
		Host: host, Log: zap.NewNop(),
		Sign:   func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte("key"+text))) },
		LookUp: func(_ context.Context, host string) []netip.Addr { return []netip.Addr{n.dns[host]} },
	})
	stopServing := n.serve(address, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.RemoteAddr = netip.AddrPortFrom(sources(r.URL.Query().Get("from")), 1).String()
		d.ServeHTTP(w, r)
	}))
	d.config.Port = n.port
	return d, func() { cancel(); stopServing() }
}

// awaitAddress waits until a directory resolves a host to an address, or with the zero value leaves it to DNS.
func awaitAddress(t *testing.T, d *Directory, host string, want netip.Addr) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		got, _ := d.Find(host + ".default.svc.cluster.local.")
		if got == want {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s resolves %s to %v, want %v", d.config.Host, host, got, want)
		}
	}
}

// TestRestartedMembersFindEachOther has two members at new addresses, which only the third can tell them.
func TestRestartedMembersFindEachOther(t *testing.T) {
	t.Parallel()
	n := &network{t: t, dns: map[string]netip.Addr{"a": loopback(1), "b": loopback(2), "c": loopback(3)}}
	current := func(host string) netip.Addr {
		return map[string]netip.Addr{"a": loopback(1), "b": loopback(12), "c": loopback(13)}[host]
	}
	a, _ := n.start("a", current("a"), current)
	b, stopB := n.start("b", current("b"), current)
	b.Add("a", netip.Addr{})
	b.Add("c", loopback(3))
	awaitAddress(t, a, "b", current("b"))

	c, _ := n.start("c", current("c"), current)
	c.Add("b", loopback(2))
	c.Add("a", loopback(1))
	awaitAddress(t, c, "b", current("b"))
	awaitAddress(t, b, "c", current("c"))

	stopB()
	awaitAddress(t, c, "b", netip.Addr{})
}

// TestStrangerGetsNoTraffic lets all greetings of a member seem to come from a stranger, which relays each request to that member.
func TestStrangerGetsNoTraffic(t *testing.T) {
	t.Parallel()
	n, stranger := &network{t: t}, func(string) netip.Addr { return loopback(29) }
	a, _ := n.start("a", loopback(21), stranger)
	b, _ := n.start("b", loopback(22), stranger)

	relay, relayed := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: fmt.Sprint(loopback(22), ":", n.port)}), make(chan bool, 100)
	relay.Transport = &http.Transport{}
	n.serve(stranger(""), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		relay.ServeHTTP(w, r)
		relayed <- true
	}))

	b.Add("a", loopback(21))
	for range 2 { // The first attempt has ended when the second begins.
		<-relayed
	}
	if address, isFound := a.Find("b."); isFound {
		t.Errorf("b is resolved to %s", address)
	}
}

// TestGreetingsStayRareBehindProxy lets all greetings come from an address at which nobody answers, as with a sidecar.
func TestGreetingsStayRareBehindProxy(t *testing.T) {
	t.Parallel()
	n, greetings := &network{t: t, dns: map[string]netip.Addr{"a": loopback(31), "b": loopback(32)}}, make(chan bool, 100)
	proxy := func(string) netip.Addr {
		select {
		case greetings <- true:
		default:
		}
		return loopback(39)
	}
	n.start("a", loopback(31), proxy)
	b, _ := n.start("b", loopback(32), proxy)

	start := time.Now()
	b.Add("a", netip.Addr{})
	for range 6 {
		<-greetings
	}
	if took := time.Since(start); took < greetInterval {
		t.Errorf("six greetings took only %s", took)
	}
}

func TestResolverAsksDirectoryFirst(t *testing.T) {
	t.Parallel()
	closed, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err := errors.Join(err, closed.Close()); err != nil {
		t.Fatal(err)
	}
	resolver := &net.Resolver{Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", closed.LocalAddr().String())
	}}

	d := &Directory{peers: map[string]*peer{
		"demo-1.demo-peers.default.svc": {address: loopback(1), isConfirmed: true},
		"demo-2.demo-peers.default.svc": {address: netip.IPv6Loopback(), isConfirmed: true},
		"demo-3.demo-peers.default.svc": {address: loopback(3)},
	}}
	onlyDNS := Install(resolver, d.Find)

	for host, p := range d.peers {
		got, err := resolver.LookupNetIP(t.Context(), "ip", host)
		if isFound := len(got) == 1 && got[0].Unmap() == p.address; isFound != p.isConfirmed || len(onlyDNS(t.Context(), host)) > 0 {
			t.Errorf("%s is resolved to %v: %v", host, got, err)
		}
	}
}
