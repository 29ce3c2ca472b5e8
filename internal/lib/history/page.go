package history

import (
	"cmp"
	"slices"
)

// MaxKeyBytes is the length to which a Change truncates its keys.
const MaxKeyBytes = 256

// Change summarizes the puts or the deletions of one revision. A transaction that does both has two.
type Change struct {
	Revision int64 `json:"revision"`
	Deleted  bool  `json:"deleted,omitempty"`
	// Keys is the number of keys. FirstKey is the smallest, and LastKey the largest. LastKey is empty for a single key.
	Keys     int64  `json:"keys"`
	FirstKey []byte `json:"firstKey"`
	LastKey  []byte `json:"lastKey,omitempty"`
	// Discarded is true for a change in the archive that a restore or a recovery has undone.
	Discarded bool `json:"discarded,omitempty"`
}

// Page is the result of one step of a search.
type Page struct {
	// Changes has all changes in the revisions from First to Last, inclusive, newest first.
	Changes []Change `json:"changes,omitempty"`
	// First is greater than Last if there was no revision to search.
	First int64 `json:"first"`
	Last  int64 `json:"last"`
	// Oldest is the oldest revision at which etcd can read keys, or 0 if that is not known. It has only the changes after it.
	Oldest int64 `json:"oldest,omitempty"`
}

// IsComplete reports whether etcd has no changes before this page.
func (p Page) IsComplete() bool { return p.First-1 <= p.Oldest }

// Summary collects changes from records that arrive in the order of their revisions.
type Summary struct{ changes []Change }

// Add counts one record. It does not retain key.
func (s *Summary) Add(revision int64, key []byte, deleted bool) {
	key = key[:min(len(key), MaxKeyBytes)]
	for i := len(s.changes) - 1; i >= 0 && s.changes[i].Revision == revision; i-- {
		if s.changes[i].Deleted == deleted {
			s.changes[i].addKey(key)
			return
		}
	}
	s.changes = append(s.changes, Change{Revision: revision, Deleted: deleted, Keys: 1, FirstKey: slices.Clone(key)})
}

func (c *Change) addKey(key []byte) {
	if c.Keys++; c.LastKey == nil {
		c.LastKey = slices.Clone(c.FirstKey)
	}
	if string(key) < string(c.FirstKey) {
		c.FirstKey = append(c.FirstKey[:0], key...)
	}
	if string(key) > string(c.LastKey) {
		c.LastKey = append(c.LastKey[:0], key...)
	}
}

// NewestFirst returns the changes in the order of a Page.
func (s *Summary) NewestFirst() []Change {
	return slices.SortedStableFunc(slices.Values(s.changes), func(a, b Change) int { return cmp.Compare(b.Revision, a.Revision) })
}
