package explorer

import (
	"context"
	"net/http"
	"time"
)

// sizesTimeout ends a request to an etcd whose answers make no progress.
const sizesTimeout = time.Minute

// Sizes is one page of a folder's table; see keyspace.LevelSizes. It has no values. A masked Value has its size too.
type Sizes struct {
	Rows     []SizedRow `json:"rows"`
	Next     string     `json:"next,omitempty"` // base64url; empty at the end of the level
	Revision int64      `json:"revision"`
	Cheap    bool       `json:"cheap,omitempty"`
}

// SizedRow is a Row with the number of its keys and the bytes of their values. If Partial is true, both are lower bounds.
type SizedRow struct {
	Row
	Keys    int  `json:"keys"`
	Bytes   int  `json:"bytes"`
	Partial bool `json:"partial,omitempty"`
}

// serveSizes responds with one page of a folder's rows and their sizes.
func (c *call) serveSizes() error {
	page, err := c.parsePage()
	if err != nil {
		return err
	}
	c.audit("list", page.Prefix)
	ctx, cancel := context.WithTimeout(c.r.Context(), sizesTimeout)
	defer cancel()
	if err := c.readSlots.Acquire(ctx, 1); err != nil {
		return err
	}
	level, err := c.MeasureLevel(ctx, page)
	c.readSlots.Release(1)
	if err != nil {
		return err
	}
	sizes := Sizes{Rows: make([]SizedRow, len(level.Rows)), Next: encodeBase64(level.Next), Revision: level.Revision, Cheap: level.Cheap}
	for i, r := range level.Rows {
		sizes.Rows[i] = SizedRow{Row: Row{Name: encodeBase64(r.Name), Folder: r.Folder}, Keys: r.Keys, Bytes: r.ValueBytes, Partial: r.Partial}
	}
	sendJSON(c.w, http.StatusOK, sizes)
	return nil
}
