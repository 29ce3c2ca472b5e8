package explorer

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// watch tells which keys below a prefix change, until the page is closed.
func (c *call) watch() error {
	p := c.params()
	prefix, revision := p.text("prefix"), p.number("revision")
	if p.err != nil {
		return p.err
	}
	leave, err := c.limits.enter("watches", c.place.ID, maxWatches)
	if err != nil {
		return err
	}
	defer leave()
	c.audit("watch", prefix)
	ctx, cancel := context.WithCancel(c.r.Context())
	defer cancel()
	c.w.Header().Set("Content-Type", "text/event-stream")
	if err := c.flush([]byte(": it begins\n\n")); err != nil {
		return nil
	}
	var seen changes
	ended := make(chan error, 1)
	go func() { ended <- c.Watch(ctx, prefix, revision, seen.add) }()
	return c.tellChanges(ctx, &seen, ended)
}

// tellChanges writes what was seen, each quarter of a second: nobody sees faster.
func (c *call) tellChanges(ctx context.Context, seen *changes, ended <-chan error) error {
	tick := time.NewTicker(time.Second / ticks)
	defer tick.Stop()
	var told Answering
	for quiet := 0; ; quiet++ {
		var out []byte
		select {
		case err := <-ended:
			if refused := c.endedBy(); refused != nil {
				err = refused
			} else if ctx.Err() != nil {
				return nil // the page was closed
			}
			_ = c.flush(append(seen.take(), event("event: failed\n", errorOf(err))...))
			return nil
		case <-tick.C:
			out = seen.take()
		}
		var now Answering
		if now.Member, now.Away = c.Answering(); now != told {
			out, told = append(out, event("event: member\n", now)...), now
		}
		if len(out) == 0 && quiet < 15*ticks {
			continue
		}
		quiet = 0
		if len(out) == 0 {
			out = []byte(": still here\n\n") // or whoever is between would hang up
		}
		if err := c.flush(out); err != nil {
			return nil // the page was closed
		}
	}
}

// ticks a second: so often changes are told.
const ticks = 4

// changes are those that were not told yet. Never more are kept than may be told: etcd's client would keep all
// that wait for a slow reader.
type changes struct {
	mu   sync.Mutex
	kept []Change
}

func (s *changes) add(events []keyspace.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range events {
		change := Change{Key: encode(e.Key), Modified: e.Modified, Created: !e.Deleted && e.Created == e.Modified, Deleted: e.Deleted}
		if len(s.kept) == perSecond/ticks { // the last one stands for those that are left out
			change.More = s.kept[len(s.kept)-1].More + 1
			s.kept = s.kept[:len(s.kept)-1]
		}
		s.kept = append(s.kept, change)
	}
}

func (s *changes) take() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []byte
	for _, change := range s.kept {
		out = append(out, event("", change)...)
	}
	s.kept = s.kept[:0]
	return out
}

func event(name string, of any) []byte {
	text, _ := json.Marshal(of) // these types always can be
	return fmt.Appendf(nil, "%sdata: %s\n\n", name, text)
}
