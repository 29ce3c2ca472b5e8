package explorer

import (
	"context"
	"net/http"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

const (
	// sizesTimeout ends a request to an etcd whose answers make no progress.
	sizesTimeout = time.Minute
	// A preview needs the check for Secret data, which decodes the whole value. Larger values have no preview, and
	// neither have the remaining rows of a page after previewBudget.
	maxPreviewedBytes = 256 << 10
	previewBudget     = time.Second
)

// Sizes is one page of a folder's table; see keyspace.LevelSizes. A masked Value has its size too.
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
	// Preview is nil for a folder, and for a value that is too expensive to decode.
	Preview *kubevalue.Summary `json:"preview,omitempty"`
}

// serveSizes responds with one page of a folder's rows, with their sizes and previews.
func (c *call) serveSizes() error {
	page, err := c.parsePage()
	if err != nil {
		return err
	}
	c.audit("list", page.Prefix)
	ctx, cancel := context.WithTimeout(c.r.Context(), sizesTimeout)
	defer cancel()
	sizes, err := c.readSizes(ctx, page)
	if err == nil {
		sendJSON(c.w, http.StatusOK, sizes)
	}
	return err
}

// readSizes holds a read slot for as long as the page's values are in memory.
func (c *call) readSizes(ctx context.Context, page keyspace.Page) (sizes Sizes, err error) {
	if err := c.readSlots.Acquire(ctx, 1); err != nil {
		return sizes, err
	}
	defer c.readSlots.Release(1)
	level, err := c.MeasureLevel(ctx, page)
	if err != nil {
		return sizes, err
	}
	err = c.limits.withDecodeSlot(ctx, c.resolved.ID, func() {
		previews, isComplete := summarizeValues(level.Rows, previewBudget)
		sizes = Sizes{Rows: make([]SizedRow, len(level.Rows)), Next: encodeBase64(level.Next), Revision: level.Revision, Cheap: level.Cheap && isComplete}
		for i, r := range level.Rows {
			sizes.Rows[i] = SizedRow{Row: Row{Name: encodeBase64(r.Name), Folder: r.Folder}, Keys: r.Keys, Bytes: r.ValueBytes, Partial: r.Partial, Preview: previews[i]}
		}
	})
	return sizes, err
}

// summarizeValues returns the preview of each row. isComplete is false if the budget was too short.
func summarizeValues(rows []keyspace.SizedRow, budget time.Duration) (previews []*kubevalue.Summary, isComplete bool) {
	previews, deadline := make([]*kubevalue.Summary, len(rows)), time.Now().Add(budget)
	for i, row := range rows {
		if time.Now().After(deadline) {
			return previews, false
		}
		if !row.Folder && len(row.Value) <= maxPreviewedBytes {
			previews[i] = new(kubevalue.Summarize([]byte(row.Value)))
		}
	}
	return previews, true
}
