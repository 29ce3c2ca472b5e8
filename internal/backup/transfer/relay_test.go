package transfer

import (
	"io"
	"net"
	"strings"
	"testing"
)

// TestRelayNeedsToken verifies that the permission to forward ports does not open the relay.
func TestRelayNeedsToken(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	token, address := NewToken(), listener.Addr().String()
	go func() { _ = Relay(t.Context(), listener, token.Hash(), []string{address}) }()
	for _, presented := range []Token{NewToken(), token} {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		if err := Connect(conn, presented, 0); (err == nil) != (presented == token) {
			t.Errorf("the token is right: %t, and the error is %v", presented == token, err)
		}
		_ = conn.Close()
	}
}

// TestHostileRelay verifies that a relay cannot flood or control the user's terminal.
func TestHostileRelay(t *testing.T) {
	plugin, relay := net.Pipe()
	defer plugin.Close()
	go func() { _, _ = io.Copy(io.Discard, relay) }()
	go func() { _, _ = io.WriteString(relay, "\xff"+strings.Repeat("\x1b[2J\n", 1000)) }()
	if err := Connect(plugin, NewToken(), 0); err == nil || len(err.Error()) > maxRefusalBytes || strings.ContainsAny(err.Error(), "\x1b\n") {
		t.Errorf("got %q", err)
	}
}
