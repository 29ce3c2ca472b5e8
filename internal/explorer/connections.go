package explorer

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/quorate/quorate/internal/keyspace"
)

// connections are those to targets: made at the first request, kept while they are of use.
type connections struct {
	mu  sync.Mutex
	all map[string]*connection
}

// connection is used by some requests. Once it is dropped, the last one closes it.
type connection struct {
	*keyspace.Client
	way     string              // Place.Way
	reading *semaphore.Weighted // has room for maxRead values
	ready   chan struct{}
	err     error
	users   int
	dropped bool
	last    time.Time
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
		c.drop(place.ID, to)
		to = nil
	}
	if to == nil {
		to = &connection{way: place.Way, ready: make(chan struct{}), reading: semaphore.NewWeighted(maxRead)}
		if c.all == nil {
			c.all = map[string]*connection{}
		}
		c.all[place.ID] = to
		// Others wait for it too, whoever asked first.
		go to.open(context.WithoutCancel(ctx), place)
	}
	to.users++
	c.mu.Unlock()

	release = func(isGood bool) { c.release(place.ID, to, isGood) }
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

func (t *connection) open(ctx context.Context, place Place) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	t.Client, t.err = place.Connect(ctx)
	close(t.ready)
}

func (c *connections) release(id string, to *connection, isGood bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	to.users--
	to.last = time.Now()
	if !isGood {
		c.drop(id, to)
	} else if to.dropped {
		to.closeUnused()
	}
}

// drop has the next request connect anew.
func (c *connections) drop(id string, to *connection) {
	if c.all[id] == to {
		delete(c.all, id)
	}
	to.dropped = true
	to.closeUnused()
}

func (t *connection) closeUnused() {
	if t.users > 0 {
		return
	}
	go func() {
		if <-t.ready; t.Client != nil {
			t.Client.Close()
		}
	}()
}

func (c *connections) sweep() {
	for id, to := range c.all {
		if to.users == 0 && time.Since(to.last) > unusedFor {
			c.drop(id, to)
		}
	}
}

func (c *connections) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, to := range c.all {
		c.drop(id, to)
	}
}
