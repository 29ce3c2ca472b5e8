package explorer

import (
	"context"
	"errors"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// parsePage returns the page of a folder that the request selects.
func (c *call) parsePage() (keyspace.Page, error) {
	p := c.params()
	page := keyspace.Page{Prefix: p.decoded("prefix"), From: p.decoded("from"), Revision: p.number("revision"), Limit: maxRowsPerPage}
	if limit := p.number("limit"); limit > 0 && limit < maxRowsPerPage {
		page.Limit = int(limit)
	}
	if p.err != nil {
		return page, p.err
	}
	if page.From != "" && !strings.HasPrefix(page.From, page.Prefix) {
		return page, Errorf(CodeInvalid, "The key in from must start with the prefix.")
	}
	return page, nil
}

// serveLevel streams one page of a folder's rows. It sends each row as soon as it is found.
func (c *call) serveLevel() error {
	page, err := c.parsePage()
	if err != nil {
		return err
	}
	c.audit("list", page.Prefix)
	var writeErr error
	sentRows, timedOut := 0, false
	listRows := func() {
		ctx, cancel := context.WithTimeout(c.r.Context(), levelTimeout)
		defer cancel()
		page, err = c.ListLevel(ctx, page, func(r keyspace.Row) {
			if writeErr != nil {
				return
			}
			if writeErr = c.sendLine(LevelLine{Row: &Row{Name: encodeBase64(r.Name), Folder: r.Folder}}); writeErr != nil {
				cancel()
			}
			sentRows++
		})
		timedOut = err != nil && ctx.Err() != nil && c.r.Context().Err() == nil
	}
	if listRows(); timedOut && sentRows == 0 {
		listRows() // A hung member used up the timeout. The retry goes to another member.
	}
	// A timeout after some rows is not an error: the browser continues from the cursor.
	if err != nil && (sentRows == 0 || !timedOut) {
		return err
	}
	return c.sendLine(LevelLine{End: &LevelEnd{Next: encodeBase64(page.From), Revision: page.Revision}})
}

// These limits truncate the list of leases, because etcd limits neither the leases nor their keys.
const (
	maxLeases    = 1000
	maxLeaseKeys = 100
)

func (c *call) serveLeases() error {
	c.audit("list", "leases")
	ids, err := c.Leases(c.r.Context())
	if errors.Is(err, rpctypes.ErrPermissionDenied) {
		return Errorf(CodeDenied, "This user may not list the leases: that needs the role root. Open a key to see its lease.")
	}
	if err != nil {
		return err
	}
	c.startStream()
	for _, id := range ids[:min(len(ids), maxLeases)] {
		lease, err := c.Lease(c.r.Context(), id)
		if errors.Is(err, keyspace.ErrNoLease) {
			continue // The lease expired or was revoked after it was listed.
		}
		if err != nil {
			return err
		}
		line := Lease{ID: formatLeaseID(id), Seconds: lease.TTL, GrantedSeconds: lease.GrantedTTL, Keys: []string{}, More: max(0, len(lease.Keys)-maxLeaseKeys)}
		for _, key := range lease.Keys[:len(lease.Keys)-line.More] {
			line.Keys = append(line.Keys, encodeBase64(key))
		}
		if err := c.sendLine(line); err != nil {
			return err
		}
	}
	return nil
}
