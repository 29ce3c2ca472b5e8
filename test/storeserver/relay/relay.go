// Package relay is a TCP proxy with latency and limited bandwidth, which simulates a slow network to a store. It does not inspect
// the traffic, so TLS works end to end. It imports the standard library and a rate limiter.
package relay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// chunkSize is the maximum number of bytes that are forwarded at once.
const chunkSize = 16 << 10

// Link describes the simulated network.
type Link struct {
	// BytesPerSecond limits the total over all connections and both directions.
	BytesPerSecond int
	// Delay holds back each chunk that a client sends. It is the latency of a request that fits into one.
	Delay time.Duration
}

// Serve proxies the connections of listener to target. When ctx is done, Serve resets the open connections and returns nil.
func Serve(ctx context.Context, listener net.Listener, target string, link Link) error {
	if link.BytesPerSecond <= 0 {
		return fmt.Errorf("%d bytes per second are not a rate", link.BytesPerSecond)
	}
	ctx, cancel := context.WithCancel(ctx)
	limiter := rate.NewLimiter(rate.Limit(link.BytesPerSecond), chunkSize)
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	for {
		client, err := listener.Accept()
		switch {
		case ctx.Err() != nil:
			if err == nil {
				_ = client.Close()
			}
			return nil
		case err != nil:
			return fmt.Errorf("accept: %w", err)
		}
		wg.Go(func() { proxyConn(ctx, client.(*net.TCPConn), target, limiter, link.Delay) })
	}
}

// proxyConn proxies one connection. It closes the connection if the target is unreachable.
func proxyConn(ctx context.Context, client *net.TCPConn, target string, limiter *rate.Limiter, delay time.Duration) {
	defer func() { _ = client.Close() }()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", target)
	if err != nil {
		return
	}
	server := conn.(*net.TCPConn)
	defer func() { _ = server.Close() }()
	defer context.AfterFunc(ctx, func() {
		_ = client.SetLinger(0) // reset the connection instead of closing it gracefully
		_ = server.SetLinger(0)
		_ = client.Close()
		_ = server.Close()
	})()
	var wg sync.WaitGroup
	wg.Go(func() { copyRateLimited(ctx, server, client, limiter, delay) })
	wg.Go(func() { copyRateLimited(ctx, client, server, limiter, 0) })
	wg.Wait()
}

// copyRateLimited copies src to dst, and closes dst for writing at EOF. If a write fails it closes src, so that the
// opposite direction also stops.
func copyRateLimited(ctx context.Context, dst, src *net.TCPConn, limiter *rate.Limiter, delay time.Duration) {
	buffer := make([]byte, chunkSize)
	for {
		n, err := src.Read(buffer)
		if n > 0 {
			time.Sleep(delay)
			if limiter.WaitN(ctx, n) != nil {
				return
			}
			if _, err := dst.Write(buffer[:n]); err != nil {
				_ = src.Close()
				return
			}
		}
		if errors.Is(err, io.EOF) {
			_ = dst.CloseWrite()
			return
		}
		if err != nil {
			_ = dst.Close()
			return
		}
	}
}
