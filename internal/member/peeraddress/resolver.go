package peeraddress

import (
	"context"
	"net"
	"net/netip"

	"golang.org/x/net/dns/dnsmessage"
)

// Install makes a resolver ask find before DNS, and returns how to ask DNS alone. etcd offers no other way to choose the address
// of a peer. It must be called before the resolver is used.
func Install(resolver *net.Resolver, find func(name string) (netip.Addr, bool)) (lookUp func(context.Context, string) []netip.Addr) {
	dial := resolver.Dial
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}

	resolver.PreferGo = true
	resolver.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if udp, ok := conn.(*net.UDPConn); ok && err == nil {
			return &answeringConn{UDPConn: udp, find: find}, nil
		}
		return conn, err
	}

	onlyDNS := &net.Resolver{PreferGo: true, Dial: dial}
	return func(ctx context.Context, host string) []netip.Addr {
		addresses, _ := onlyDNS.LookupNetIP(ctx, "ip", host) // The next round asks again.
		return addresses
	}
}

// answeringConn is the socket of one DNS query. It answers the query itself if find knows its name.
type answeringConn struct {
	*net.UDPConn
	find   func(name string) (netip.Addr, bool)
	answer []byte
}

func (c *answeringConn) Write(query []byte) (int, error) {
	if c.answer = answerQuery(query, c.find); c.answer != nil {
		return len(query), nil
	}
	return c.UDPConn.Write(query)
}

func (c *answeringConn) Read(b []byte) (int, error) {
	if c.answer == nil {
		return c.UDPConn.Read(b)
	}

	n := copy(b, c.answer)
	c.answer = nil
	return n, nil
}

// answerQuery returns nil for a query that DNS must answer. The answer for the other family of addresses is empty.
func answerQuery(query []byte, find func(name string) (netip.Addr, bool)) []byte {
	var m dnsmessage.Message
	if m.Unpack(query) != nil || len(m.Questions) != 1 {
		return nil
	}
	question := m.Questions[0]
	address, isKnown := find(question.Name.String())
	if !isKnown {
		return nil
	}

	m.Response, m.Authoritative, m.RecursionAvailable = true, true, true
	header := dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class}
	switch {
	case question.Type == dnsmessage.TypeA && address.Is4():
		m.Answers = []dnsmessage.Resource{{Header: header, Body: &dnsmessage.AResource{A: address.As4()}}}
	case question.Type == dnsmessage.TypeAAAA && address.Is6():
		m.Answers = []dnsmessage.Resource{{Header: header, Body: &dnsmessage.AAAAResource{AAAA: address.As16()}}}
	}

	answer, _ := m.Pack() // DNS answers if this fails.
	return answer
}
