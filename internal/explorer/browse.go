package explorer

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// target tells how its members are.
func (c *call) target() error {
	told := c.place.Target
	for _, m := range c.Members(c.r.Context()) {
		member := Member{Endpoint: m.Endpoint, Version: bounds.Text(m.Version), Leader: m.Leader, Learner: m.Learner, Size: m.Size, InUse: m.Use}
		if m.Err != nil {
			member.Error = errorOf(m.Err).Message
		}
		told.Members = append(told.Members, member)
	}
	send(c.w, http.StatusOK, told)
	return nil
}

// level shows some rows of a folder, each as soon as it is found.
func (c *call) level() error {
	p := c.params()
	page := keyspace.Page{Prefix: p.text("prefix"), From: p.text("from"), Revision: p.number("revision"), Limit: rows}
	if limit := p.number("limit"); limit > 0 && limit < rows {
		page.Limit = int(limit)
	}
	if p.err != nil {
		return p.err
	}
	if page.From != "" && !strings.HasPrefix(page.From, page.Prefix) {
		return Refuse(Invalid, "The key in from must start with the prefix.")
	}
	c.audit("list", page.Prefix)
	var err, bad error
	shown, isLate := 0, false
	look := func() {
		ctx, cancel := context.WithTimeout(c.r.Context(), levelTime)
		defer cancel()
		page, err = c.Level(ctx, page, func(r keyspace.Row) {
			if bad != nil {
				return
			}
			if bad = c.line(LevelLine{Row: &Row{Name: encode(r.Name), Folder: r.Folder}}); bad != nil {
				cancel()
			}
			shown++
		})
		isLate = err != nil && ctx.Err() != nil && c.r.Context().Err() == nil
	}
	if look(); isLate && shown == 0 {
		look() // a member that hangs has taken all the time: another one is asked now
	}
	// Out of time, the page can go on from where this has come.
	if err != nil && (shown == 0 || !isLate) {
		return err
	}
	return c.line(LevelLine{End: &LevelEnd{Next: encode(page.From), Revision: page.Revision}})
}

// search looks for a text in all keys below a prefix, until the page no longer wants to know.
func (c *call) search() error {
	p := c.params()
	prefix, text := p.text("prefix"), p.text("text")
	if p.err != nil {
		return p.err
	}
	ctx, end := c.limits.onlySearch(c.r.Context(), c.visitor.Name())
	defer end()
	leave, err := c.limits.enter("searches", c.place.ID, maxSearches)
	if err != nil {
		return err
	}
	defer leave()
	c.audit("search", prefix)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	line, shown := SearchLine{}, 0
	err = c.Search(ctx, prefix, text, func(found keyspace.Found) {
		line = SearchLine{Seen: found.Seen}
		for _, key := range found.Keys {
			line.Keys = append(line.Keys, encode(key))
		}
		shown += len(found.Keys)
		if err := c.line(line); err != nil {
			cancel(err)
		}
	})
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		return err
	}
	return c.line(SearchLine{Seen: line.Seen, Done: true, More: shown == keyspace.MaxFound})
}

// What is shown of leases: there may be any number, with any number of keys.
const (
	maxLeases    = 1000
	maxLeaseKeys = 100
)

func (c *call) leases() error {
	c.audit("list", "leases")
	all, err := c.Leases(c.r.Context())
	if err != nil {
		return err
	}
	c.lines()
	for _, id := range all[:min(len(all), maxLeases)] {
		lease, err := c.Lease(c.r.Context(), id)
		if errors.Is(err, keyspace.ErrNoLease) {
			continue // it has ended meanwhile
		}
		if err != nil {
			return err
		}
		line := Lease{ID: leaseID(id), Seconds: lease.Seconds, Granted: lease.Granted, Keys: []string{}, More: max(0, len(lease.Keys)-maxLeaseKeys)}
		for _, key := range lease.Keys[:len(lease.Keys)-line.More] {
			line.Keys = append(line.Keys, encode(key))
		}
		if err := c.line(line); err != nil {
			return err
		}
	}
	return nil
}
