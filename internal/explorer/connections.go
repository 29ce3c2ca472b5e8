package explorer

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// connectionPool holds the connections to targets. A connection is opened by the first request, and reused until it
// fails or is idle.
type connectionPool struct {
	log       *slog.Logger
	metered   bool // metered enables load shedding; see memory.go.
	shedGroup singleflight.Group

	mu       sync.Mutex
	byTarget map[string]*connection // byTarget holds the connections that new requests use.
	open     map[*connection]bool   // open also includes dropped connections that are still in use.
}

// connection is a reference-counted client of one target. Once it is dropped, the last request that uses it closes it.
type connection struct {
	*keyspace.Client
	targetID, configKey string              // Both are copied from the ResolvedTarget.
	readSlots           *semaphore.Weighted // readSlots enforces maxConcurrentReads.
	ready               chan struct{}
	err                 error
	refCount            int
	dropped             bool
	lastUsed            time.Time
	traffic             trafficCounter
	healthCache         healthCache
	timeline            atomic.Uint64 // timeline is the cluster ID in the last Position, or 0.
	// lifetime is canceled when the connection is closed, or earlier by load shedding.
	lifetime context.Context
	cancel   context.CancelCauseFunc
	closed   chan struct{}
}

const (
	// connectionIdleTimeout is how long an unused connection is kept.
	connectionIdleTimeout = 5 * time.Minute
	// connectTimeout includes a status request to each member, possibly through a port-forward.
	connectTimeout = 15 * time.Second
)

// acquire returns the connection to target, and opens it if necessary. The caller must call release, with false if the
// connection must not be reused.
func (c *connectionPool) acquire(ctx context.Context, target ResolvedTarget) (conn *connection, release func(reusable bool), err error) {
	c.mu.Lock()
	c.dropIdle()
	if conn = c.byTarget[target.ID]; conn != nil && conn.configKey != target.ConfigKey {
		c.drop(conn)
		conn = nil
	}
	if conn == nil {
		conn = c.connect(context.WithoutCancel(ctx), target) // Other requests may wait for the same connection.
	}
	conn.refCount++
	c.mu.Unlock()

	release = func(reusable bool) { c.release(conn, reusable) }
	select {
	case <-conn.ready:
	case <-ctx.Done():
		release(true)
		return nil, nil, ctx.Err()
	}
	if conn.err != nil {
		release(false)
		return nil, nil, conn.err
	}
	return conn, release, nil
}

func (c *connectionPool) connect(ctx context.Context, target ResolvedTarget) *connection {
	conn := &connection{
		targetID: target.ID, configKey: target.ConfigKey, readSlots: semaphore.NewWeighted(maxConcurrentReads),
		ready: make(chan struct{}), closed: make(chan struct{}),
	}
	conn.lifetime, conn.cancel = context.WithCancelCause(ctx)
	c.byTarget[conn.targetID], c.open[conn] = conn, true
	if c.metered {
		ctx = keyspace.WithMeter(ctx, func(n int) error { return c.recordTraffic(conn, n) })
	}
	go func() {
		ctx, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		conn.Client, conn.err = target.Connect(ctx)
		close(conn.ready)
	}()
	return conn
}

func (c *connectionPool) release(conn *connection, reusable bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	conn.refCount--
	conn.lastUsed = time.Now()
	if !reusable || conn.dropped {
		c.drop(conn)
	}
}

// discard is drop for a caller that does not hold c.mu.
func (c *connectionPool) discard(conn *connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.drop(conn)
}

// drop makes the next request reconnect, and closes conn if it is not in use. The caller holds c.mu.
func (c *connectionPool) drop(conn *connection) {
	if c.byTarget[conn.targetID] == conn {
		delete(c.byTarget, conn.targetID)
	}
	conn.dropped = true
	if conn.refCount > 0 {
		return
	}
	delete(c.open, conn)
	conn.cancel(nil)
	go func() {
		if <-conn.ready; conn.Client != nil {
			conn.Close()
		}
		close(conn.closed)
	}()
}

func (c *connectionPool) dropIdle() {
	for _, conn := range c.byTarget {
		if conn.refCount == 0 && time.Since(conn.lastUsed) > connectionIdleTimeout {
			c.drop(conn)
		}
	}
}

func (c *connectionPool) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conn := range c.byTarget {
		c.drop(conn)
	}
}
