package explorer

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
	"golang.org/x/sync/singleflight"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// connections are those to targets: made at the first request, kept while they are of use.
type connections struct {
	log      *slog.Logger
	metered  bool // see memory.go
	shedding singleflight.Group

	mu   sync.Mutex
	all  map[string]*connection // for new requests
	open map[*connection]bool   // also dropped ones that are still used
}

// connection is used by some requests. Once it is dropped, the last one closes it.
type connection struct {
	*keyspace.Client
	id, way string              // of its Place
	reading *semaphore.Weighted // has room for maxRead values
	ready   chan struct{}
	err     error
	users   int
	dropped bool
	last    time.Time
	traffic traffic
	// lifetime ends when it is closed, or before that to free memory.
	lifetime context.Context
	end      context.CancelCauseFunc
	closed   chan struct{}
}

const (
	// unusedFor is how long a connection stays that nobody needs.
	unusedFor = 5 * time.Minute
	// connectTimeout is how long connecting may take: etcd's members are asked how they are, perhaps through a port-forward.
	connectTimeout = 15 * time.Second
)

// use gives the connection to a place. Who has used it says whether it is of use to others.
func (c *connections) use(ctx context.Context, place Place) (to *connection, release func(isGood bool), err error) {
	c.mu.Lock()
	c.sweep()
	if to = c.all[place.ID]; to != nil && to.way != place.Way {
		c.drop(to)
		to = nil
	}
	if to == nil {
		to = c.connect(context.WithoutCancel(ctx), place) // others wait for it too
	}
	to.users++
	c.mu.Unlock()

	release = func(isGood bool) { c.release(to, isGood) }
	select {
	case <-to.ready:
	case <-ctx.Done():
		release(true)
		return nil, nil, ctx.Err()
	}
	if to.err != nil {
		release(false)
		return nil, nil, to.err
	}
	return to, release, nil
}

func (c *connections) connect(ctx context.Context, place Place) *connection {
	to := &connection{id: place.ID, way: place.Way, reading: semaphore.NewWeighted(maxRead), ready: make(chan struct{}), closed: make(chan struct{})}
	to.lifetime, to.end = context.WithCancelCause(ctx)
	c.all[to.id], c.open[to] = to, true
	if c.metered {
		ctx = keyspace.WithMeter(ctx, func(n int) error { return c.count(to, n) })
	}
	go func() {
		ctx, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		to.Client, to.err = place.Connect(ctx)
		close(to.ready)
	}()
	return to
}

func (c *connections) release(to *connection, isGood bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	to.users--
	to.last = time.Now()
	if !isGood || to.dropped {
		c.drop(to)
	}
}

// drop has the next request connect anew.
func (c *connections) drop(to *connection) {
	if c.all[to.id] == to {
		delete(c.all, to.id)
	}
	to.dropped = true
	if to.users > 0 {
		return
	}
	delete(c.open, to)
	to.end(nil)
	go func() {
		if <-to.ready; to.Client != nil {
			to.Close()
		}
		close(to.closed)
	}()
}

func (c *connections) sweep() {
	for _, to := range c.all {
		if to.users == 0 && time.Since(to.last) > unusedFor {
			c.drop(to)
		}
	}
}

func (c *connections) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, to := range c.all {
		c.drop(to)
	}
}
