package keyspace

import (
	"cmp"
	"context"
	"fmt"
	"strings"
)

// Row is what a level of the tree shows: a key, or a folder, which has keys below it. A key "a" and a
// folder "a/" are two rows.
type Row struct {
	Name   string // as it stands behind the level's prefix, without the separator
	Folder bool
}

// Page asks for some rows of a level.
type Page struct {
	// Prefix is the folder whose level it is, with its separator; empty for the first level.
	Prefix string
	// From is where it begins; empty for the first page.
	From string
	// Limit is how many rows it has at most; 0 for all.
	Limit int
	// Revision is that of the page before; 0 is the present one.
	Revision int64
}

// Level shows the rows of a page, each as soon as it is found, and tells the page after it; that has no
// From where the level ends, and goes on from what was shown after an error. Its Revision is a later one if the wanted one was compacted.
func (c *Client) Level(ctx context.Context, page Page, see func(Row)) (Page, error) {
	l := level{Page: page, see: see}
	l.From = cmp.Or(page.From, page.Prefix, first)
	if !strings.HasPrefix(l.From, l.Prefix) {
		return Page{}, fmt.Errorf("%q is not below %q", l.From, l.Prefix)
	}
	v := &view{Client: c, revision: page.Revision}
	err := v.walk(ctx, l.Prefix, l.From, l.take)
	page.From, page.Revision = "", v.revision
	if err != nil || l.Limit > 0 && l.shown == l.Limit {
		page.From = l.From
	}
	return page, err
}

// level is one that is being shown: From is always behind what was.
type level struct {
	Page
	see   func(Row)
	shown int
}

func (l *level) take(keys []string) string {
	for _, key := range keys {
		if key < l.From {
			continue // in a folder that was shown
		}
		name, _, isFolder := strings.Cut(key[len(l.Prefix):], "/")
		l.From = next(key)
		if isFolder {
			l.From = after(l.Prefix + name + "/")
		}
		l.see(Row{Name: name, Folder: isFolder})
		if l.shown++; l.shown == l.Limit {
			return done
		}
	}
	return l.From
}
