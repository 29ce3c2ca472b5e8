package explorer

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// serveWatch streams the changes under a prefix as server-sent events, until the browser disconnects.
func (c *call) serveWatch() error {
	p := c.params()
	prefix, revision := p.decoded("prefix"), p.number("revision")
	if p.err != nil {
		return p.err
	}
	release, err := c.limits.acquire("watches", c.resolved.ID, maxWatches)
	if err != nil {
		return err
	}
	defer release()
	c.audit("watch", prefix)
	ctx, cancel := context.WithCancel(c.r.Context())
	defer cancel()
	c.w.Header().Set("Content-Type", eventStreamType)
	if err := c.writeAndFlush([]byte(": it begins\n\n")); err != nil {
		return nil
	}
	var buffer changeBuffer
	watchErr := make(chan error, 2)
	go func() { watchErr <- c.Watch(ctx, prefix, revision, buffer.add) }()
	go func() { watchErr <- c.pingLoop(ctx, prefix, &buffer.revision) }()
	return c.streamChanges(&buffer, watchErr)
}

const (
	eventStreamType = "text/event-stream"
	pingInterval    = 2 * time.Second
)

// pingLoop tracks etcd's revision until no member answers. A watch alone cannot tell an idle etcd from a dead one.
func (c *call) pingLoop(ctx context.Context, prefix string, revision *atomic.Int64) error {
	for {
		current, err := c.Ping(ctx, prefix)
		if err != nil {
			return err
		}
		revision.Store(current)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pingInterval):
		}
	}
}

// streamChanges flushes the buffered changes four times a second, which is fast enough for a human reader.
func (c *call) streamChanges(buffer *changeBuffer, watchErr <-chan error) error {
	ticker := time.NewTicker(time.Second / flushesPerSecond)
	defer ticker.Stop()
	var lastSent ActiveMember
	for idleTicks := 0; ; idleTicks++ {
		var out []byte
		select {
		case err := <-watchErr:
			_ = c.writeAndFlush(buffer.drain())
			return err
		case <-ticker.C:
			out = buffer.drain()
		}
		current := ActiveMember{Revision: buffer.revision.Load()}
		if current.Member, current.Unavailable = c.ActiveMember(); current != lastSent && current.Revision > 0 && buffer.confirmed.Load() {
			out, lastSent = append(out, formatEvent("event: member\n", current)...), current
		}
		if len(out) == 0 && idleTicks < 15*flushesPerSecond {
			continue
		}
		idleTicks = 0
		if len(out) == 0 {
			out = []byte(": still here\n\n") // This keep-alive stops proxies from closing the idle connection.
		}
		if err := c.writeAndFlush(out); err != nil {
			return nil // the page was closed
		}
	}
}

const flushesPerSecond = 4

// changeBuffer holds the changes that were not sent yet. It keeps no more than one flush may send, so that a slow
// reader cannot make events accumulate in memory.
type changeBuffer struct {
	mu      sync.Mutex
	pending []Change

	confirmed atomic.Bool  // confirmed is true once etcd has created the watch.
	revision  atomic.Int64 // revision is the result of the last ping.
}

func (s *changeBuffer) add(events []keyspace.Event) {
	s.confirmed.Store(true)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range events {
		change := Change{Key: encodeBase64(e.Key), Modified: e.Modified, Created: !e.Deleted && e.Created == e.Modified, Deleted: e.Deleted}
		if len(s.pending) == maxChangesPerSecond/flushesPerSecond { // The buffer is full: replace the last change, and count it as dropped.
			change.More = s.pending[len(s.pending)-1].More + 1
			s.pending = s.pending[:len(s.pending)-1]
		}
		s.pending = append(s.pending, change)
	}
}

func (s *changeBuffer) drain() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []byte
	for _, change := range s.pending {
		out = append(out, formatEvent("", change)...)
	}
	s.pending = s.pending[:0]
	return out
}

func formatEvent(header string, payload any) []byte {
	text, _ := json.Marshal(payload) // Marshal cannot fail for the API types.
	return fmt.Appendf(nil, "%sdata: %s\n\n", header, text)
}
