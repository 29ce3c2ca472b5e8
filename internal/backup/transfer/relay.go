package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
)

const (
	// PingTarget is the target of Connect that only tests whether the relay listens.
	PingTarget = 255
	// relayDialTimeout is shorter than the timeout of the plugin's requests, so that the user sees the cause.
	relayDialTimeout = 3 * time.Second
	tokenTimeout     = 10 * time.Second
	maxRefusalBytes  = 255
)

// Relay connects the plugin to addresses that only pods can reach. It has no credentials and sends nothing of its own, so a
// relay that starts late, or outlives the plugin, has no effect. It returns when ctx is done, or once it is unused.
//
// The plugin sends the token and the index of an address. The relay answers with the length and the text of an error, or
// with 0, after which it copies bytes in both directions.
func Relay(ctx context.Context, listener net.Listener, tokenHash string, addresses []string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	var open atomic.Int32
	idle := time.AfterFunc(IdleTimeout, func() {
		if open.Load() == 0 {
			cancel()
		}
	})
	defer idle.Stop()
	for {
		conn, err := listener.Accept()
		if ctx.Err() != nil {
			return nil
		} else if err != nil {
			return err
		}
		open.Add(1)
		go func() {
			relayConnection(ctx, conn, tokenHash, addresses)
			idle.Reset(IdleTimeout)
			open.Add(-1)
		}()
	}
}

func relayConnection(ctx context.Context, conn net.Conn, tokenHash string, addresses []string) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	var request [len(Token{}) + 1]byte
	_ = conn.SetDeadline(time.Now().Add(tokenTimeout))
	if _, err := io.ReadFull(conn, request[:]); err != nil || Token(request[:]).Hash() != tokenHash {
		return
	}
	target := int(request[len(Token{})])
	if target >= len(addresses) {
		answerAndDrain(conn, "")
		return
	}
	upstream, err := (&net.Dialer{Timeout: relayDialTimeout}).DialContext(ctx, "tcp", addresses[target])
	if err != nil {
		answerAndDrain(conn, bounds.Truncate(err.Error(), maxRefusalBytes))
		return
	}
	defer upstream.Close()
	_, _ = conn.Write([]byte{0})
	_ = conn.SetDeadline(time.Time{})
	go func() { _, _ = io.Copy(upstream, conn); _ = upstream.Close() }()
	_, _ = io.Copy(conn, upstream)
}

// answerAndDrain lets the plugin close the connection, because a port-forward may discard the data in transit.
func answerAndDrain(conn net.Conn, refusal string) {
	_, _ = conn.Write(append([]byte{byte(len(refusal))}, refusal...))
	_, _ = conn.Read(make([]byte, 1))
}

// Connect asks a Relay to join conn to its address with the index target.
func Connect(conn net.Conn, token Token, target byte) error {
	_ = conn.SetDeadline(time.Now().Add(tokenTimeout))
	defer func() { _ = conn.SetDeadline(time.Time{}) }()
	var length [1]byte
	_, err := conn.Write(append(token[:], target))
	if err == nil {
		_, err = io.ReadFull(conn, length[:])
	}
	refusal := make([]byte, length[0])
	if err == nil {
		_, err = io.ReadFull(conn, refusal)
	}
	switch {
	case err != nil:
		return fmt.Errorf("the relay pod does not answer: %w", err)
	case len(refusal) > 0:
		return errors.New(bounds.SanitizeText(string(refusal)))
	}
	return nil
}
