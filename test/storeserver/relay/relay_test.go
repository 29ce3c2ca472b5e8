package relay_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/storeserver/relay"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// startEchoServer starts a server that reads each connection until EOF and sends the data back. It returns the address.
func startEchoServer(t *testing.T) string {
	t.Helper()
	l := listen(t)
	done := make(chan struct{})
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer close(done)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			stopAfterFunc := context.AfterFunc(ctx, func() { _ = c.Close() })
			content, _ := io.ReadAll(c)
			_, _ = c.Write(content)
			stopAfterFunc()
			_ = c.Close()
		}
	}()
	t.Cleanup(func() {
		cancel()
		_ = l.Close()
		<-done
	})
	return l.Addr().String()
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// startRelay starts a relay, and returns its address and a function that stops it.
func startRelay(t *testing.T, target string, bytesPerSecond int) (string, func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	l, serveErr := listen(t), make(chan error, 1)
	go func() { serveErr <- relay.Serve(ctx, l, target, relay.Link{BytesPerSecond: bytesPerSecond}) }()
	stop := func() {
		cancel()
		select {
		case err := <-serveErr:
			if err != nil {
				t.Errorf("relay: %v", err)
			}
			serveErr <- nil
		case <-time.After(10 * time.Second):
			t.Error("the relay does not end")
		}
	}
	t.Cleanup(stop)
	return l.Addr().String(), stop
}

func dial(t *testing.T, address string) *net.TCPConn {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c.(*net.TCPConn)
}

// TestRate verifies that the data arrives unchanged, and no faster than the limit.
func TestRate(t *testing.T) {
	address, _ := startRelay(t, startEchoServer(t), 256<<10)
	content := bytes.Repeat([]byte("quorate "), 8<<10) // 64 KiB in each direction
	c, start := dial(t, address), time.Now()
	if _, err := c.Write(content); err != nil {
		t.Fatal(err)
	}
	if err := c.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(c)
	if err != nil || !bytes.Equal(got, content) {
		t.Fatalf("%d of %d bytes came back: %v", len(got), len(content), err)
	}
	// 128 KiB minus a burst of 16 KiB take more than 400 ms at 256 KiB per second.
	if elapsed := time.Since(start); elapsed < 400*time.Millisecond {
		t.Errorf("it took only %s", elapsed)
	}
}

// TestStopResetsConnections verifies that an open connection fails immediately when the relay stops.
func TestStopResetsConnections(t *testing.T) {
	address, stop := startRelay(t, startEchoServer(t), 1<<10)
	c := dial(t, address)
	if _, err := c.Write(make([]byte, 64<<10)); err != nil {
		t.Fatal(err)
	}
	stop()
	_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
	if n, err := c.Read(make([]byte, 1)); err == nil || n > 0 || isTimeout(err) {
		t.Errorf("read %d bytes: %v", n, err)
	}
}

// TestUnreachableTarget verifies that the relay closes the connection if the target is unreachable.
func TestUnreachableTarget(t *testing.T) {
	address, _ := startRelay(t, freeport.Address(t), 1<<20)
	c := dial(t, address)
	_ = c.SetReadDeadline(time.Now().Add(10 * time.Second))
	if _, err := c.Read(make([]byte, 1)); err == nil || isTimeout(err) {
		t.Errorf("read: %v", err)
	}
}

func isTimeout(err error) bool {
	n, ok := errors.AsType[net.Error](err)
	return ok && n.Timeout()
}
