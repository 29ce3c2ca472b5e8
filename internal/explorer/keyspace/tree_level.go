package keyspace

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

// Row is an entry in one level of the tree: a key, or a folder, which is a key prefix ending in "/". A key "a" and a
// folder "a/" are two rows.
type Row struct {
	Name   string // Name is relative to the level's prefix, and has no separator.
	Folder bool
}

// Page selects a range of rows in one level.
type Page struct {
	// Prefix is the folder to list, including its separator. It is empty for the root.
	Prefix string
	// From is the key to start at. It is empty for the first page.
	From string
	// Limit is the maximum number of rows. Zero means no limit.
	Limit int
	// Revision is the revision of the previous page. Zero means the current revision.
	Revision int64
}

// ListLevel calls onRow for each row of page as soon as it is found, and returns the next page. The result's From is
// empty at the end of the level; after an error, it resumes after the last reported row. The result's Revision is
// later than the requested one if that was compacted. Keys that the etcd user may not read are omitted.
func (c *Client) ListLevel(ctx context.Context, page Page, onRow func(Row)) (Page, error) {
	l := levelLister{Page: page, onRow: onRow}
	l.From = cmp.Or(page.From, page.Prefix, minKey)
	if !strings.HasPrefix(l.From, l.Prefix) {
		return Page{}, fmt.Errorf("%q is not below %q", l.From, l.Prefix)
	}
	v := &view{Client: c, revision: page.Revision}
	err := c.withReadableRanges(ctx, l.Prefix, func(ranges []keyRange) (err error) {
		for _, r := range ranges {
			if from := max(l.From, r.from); err == nil && !l.isFull() && isBefore(from, r.end) {
				err = v.walk(ctx, l.Prefix, from, r.end, l.visitKeys)
			}
		}
		return err
	})
	page.From, page.Revision = "", v.revision
	if err != nil || l.isFull() {
		page.From = l.From
	}
	return page, err
}

// levelLister holds the progress of ListLevel. From is always after the last reported row.
type levelLister struct {
	Page
	onRow    func(Row)
	rowCount int
}

func (l *levelLister) isFull() bool { return l.Limit > 0 && l.rowCount == l.Limit }

func (l *levelLister) visitKeys(kvs []*mvccpb.KeyValue) string {
	for _, key := range appendKeys(nil, kvs) {
		if key < l.From {
			continue // The key is in a folder that was already reported.
		}
		name, _, isFolder := strings.Cut(key[len(l.Prefix):], "/")
		l.From = nextKey(key)
		if isFolder {
			l.From = prefixEnd(l.Prefix + name + "/")
		}
		l.onRow(Row{Name: name, Folder: isFolder})
		if l.rowCount++; l.rowCount == l.Limit {
			return stopWalk
		}
	}
	return l.From
}
