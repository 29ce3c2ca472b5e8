package keyspace

import (
	"context"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
)

// SizedRow is a Row with the number of its keys and the bytes of their values.
type SizedRow struct {
	Row
	Keys, ValueBytes int
	// Partial is true for a folder of which only the first keys are included.
	Partial bool
	// Value is empty for a folder.
	Value string
}

// LevelSizes is one page of a level, with sizes.
type LevelSizes struct {
	Rows []SizedRow
	// Next is the From of the next page. It is empty at the end of the level.
	Next     string
	Revision int64
	// Cheap is true if so little was read that the page may be read again whenever a key changes.
	Cheap bool
}

// readCost is an amount of data read from etcd. Its bytes include names and values.
type readCost struct{ keys, bytes int }

func (c *readCost) add(kv *mvccpb.KeyValue) {
	c.keys, c.bytes = c.keys+1, c.bytes+len(kv.Key)+len(kv.Value)
}

func (c *readCost) reaches(limit readCost) bool {
	return c.keys >= limit.keys || c.bytes >= limit.bytes
}

// etcd reports no size without the value, so measuring has budgets. The batch that reaches a budget may exceed it.
var (
	folderBudget = readCost{keys: 500, bytes: 512 << 10}
	pageBudget   = readCost{keys: smallScanKeys, bytes: 8 << 20}
	cheapBudget  = readCost{keys: 2 * maxBatchKeys, bytes: maxBatchBytes}
)

// measureDuration shortens a page on a slow link.
const measureDuration = 5 * time.Second

// MeasureLevel returns the rows of page with their sizes. Its cost does not grow with the level: it skips the rest of a
// large folder, and returns fewer rows than page.Limit if they are large. Keys that the etcd user may not read are omitted.
func (c *Client) MeasureLevel(ctx context.Context, page Page) (LevelSizes, error) {
	m := levelMeasurer{page: page, cursor: page.From, deadline: time.Now().Add(measureDuration)}
	v := &view{Client: c, revision: page.Revision, withValues: true}
	err := c.withReadableRanges(ctx, page.Prefix, func(ranges []keyRange) (err error) {
		for _, r := range ranges {
			if from := max(m.cursor, r.from); err == nil && m.Next == "" && isBefore(from, r.end) {
				err = v.walk(ctx, page.Prefix, from, r.end, m.visitKeys)
			}
		}
		return err
	})
	m.Revision, m.Cheap = v.revision, !m.pageCost.reaches(cheapBudget)
	return m.LevelSizes, err
}

// levelMeasurer holds the progress of MeasureLevel. The keys before cursor were counted or skipped.
type levelMeasurer struct {
	LevelSizes
	page              Page
	cursor            string
	deadline          time.Time
	pageCost, rowCost readCost
}

func (m *levelMeasurer) visitKeys(kvs []*mvccpb.KeyValue) string {
	for _, kv := range kvs {
		if m.Next == "" {
			m.countKey(kv)
		}
		m.pageCost.add(kv)
	}
	if m.Next != "" || len(m.Rows) == 0 {
		return stopWalk
	}
	if last := &m.Rows[len(m.Rows)-1]; last.Folder && m.rowCost.reaches(folderBudget) {
		last.Partial, m.cursor = true, prefixEnd(m.page.Prefix+last.Name+"/")
	}
	return m.cursor
}

// countKey adds a key to its row, or sets Next if that row belongs to the next page.
func (m *levelMeasurer) countKey(kv *mvccpb.KeyValue) {
	relative, ok := strings.CutPrefix(string(kv.Key), m.page.Prefix)
	if !ok {
		return
	}
	name, _, isFolder := strings.Cut(relative, "/")
	if row := (Row{Name: name, Folder: isFolder}); len(m.Rows) == 0 || m.Rows[len(m.Rows)-1].Row != row {
		if m.isFull() {
			if m.Next = m.page.Prefix + name; isFolder {
				m.Next += "/"
			}
			return
		}
		m.Rows, m.rowCost = append(m.Rows, SizedRow{Row: row}), readCost{}
	}
	last := &m.Rows[len(m.Rows)-1]
	last.Keys, last.ValueBytes, m.cursor = last.Keys+1, last.ValueBytes+len(kv.Value), nextKey(string(kv.Key))
	if !isFolder {
		last.Value = string(kv.Value)
	}
	m.rowCost.add(kv)
}

func (m *levelMeasurer) isFull() bool {
	return len(m.Rows) > 0 && (len(m.Rows) == m.page.Limit || m.pageCost.reaches(pageBudget) || time.Now().After(m.deadline))
}
