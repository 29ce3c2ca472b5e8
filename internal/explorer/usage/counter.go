package usage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// These limits bound the memory of a Counter, and the size of a Summary.
const (
	maxEntriesByBytes = 2000
	maxEntriesByKeys  = 200
	maxRankedKeys     = 50
	// maxPathBytes and maxDepth apply below the prefix.
	maxPathBytes = 512
	maxDepth     = 16
	// maxGroups is the number of namespaces that Kubernetes supports.
	maxGroups       = 10_000
	maxListedGroups = 500
)

// MaxPrefixBytes limits the prefix of a Counter, because each entry repeats it.
const MaxPrefixBytes = 512

// Counter builds a Summary from keys in ascending order. In that order the keys of a folder are adjacent, so a folder
// is ranked only once, with its final size.
type Counter struct {
	// open holds the prefix, and the folders between it and the latest key.
	open                                []Entry
	byBytes, byKeys, largest, rewritten ranking
	kinds, namespaces                   groups
}

// NewCounter returns a Counter for the keys under prefix.
func NewCounter(prefix string) *Counter {
	bytes := func(e Entry) int64 { return e.Bytes }
	return &Counter{
		open:      []Entry{{Path: prefix}},
		byBytes:   ranking{limit: maxEntriesByBytes, score: bytes},
		byKeys:    ranking{limit: maxEntriesByKeys, score: func(e Entry) int64 { return e.Keys }},
		largest:   ranking{limit: maxRankedKeys, score: bytes},
		rewritten: ranking{limit: maxRankedKeys, score: func(e Entry) int64 { return e.Writes }},
	}
}

// Add counts the next key. It ignores a key outside the prefix.
func (c *Counter) Add(key string, valueBytes int, writes int64) {
	prefix := c.open[0].Path
	if !strings.HasPrefix(key, prefix) {
		return
	}
	entry := Entry{Path: key, Sum: Sum{Keys: 1, Bytes: int64(len(key) + valueBytes)}, Writes: writes}
	if limit := len(prefix) + maxPathBytes; len(key) > limit {
		entry.Path, entry.Truncated = strings.Clone(key[:limit]), true
	}
	c.enterFolderOf(entry.Path)
	for i := range c.open {
		c.open[i].Sum = c.open[i].Plus(entry.Sum)
	}
	entry.Depth = len(c.open)
	c.byBytes.offer(entry)
	c.largest.offer(entry)
	if writes > 1 {
		c.rewritten.offer(entry)
	}
	if location, ok := kubevalue.ParseKey(entry.Path); ok {
		c.kinds.add(location.Resource, location.Folder, entry.Sum)
		c.namespaces.add(cmp.Or(location.Namespace, ClusterScoped), "", entry.Sum)
	}
}

// enterFolderOf ranks the open folders that do not contain key, and opens those that do.
func (c *Counter) enterFolderOf(key string) {
	for last := len(c.open) - 1; !strings.HasPrefix(key, c.open[last].Path); last-- {
		c.byBytes.offer(c.open[last])
		c.byKeys.offer(c.open[last])
		c.open = c.open[:last]
	}
	for len(c.open) < maxDepth {
		start := len(c.open[len(c.open)-1].Path)
		nameLength := strings.IndexByte(key[start:], '/')
		if nameLength < 0 {
			return
		}
		c.open = append(c.open, Entry{Path: key[:start+nameLength+1], Folder: true, Depth: len(c.open)})
	}
}

// Summary describes the keys that were added so far.
func (c *Counter) Summary() Summary {
	entries := slices.Concat(c.byBytes.top(), c.byKeys.top(), c.open[1:])
	slices.SortFunc(entries, c.byBytes.compare)
	entries = slices.CompactFunc(entries, func(a, b Entry) bool { return a.Folder && a == b })
	return Summary{
		Prefix: EscapeKey(c.open[0].Path), Sum: c.open[0].Sum, Entries: escapePaths(entries),
		Kinds: c.kinds.list(), Namespaces: c.namespaces.list(),
		Largest: escapePaths(c.largest.top()), MostRewritten: escapePaths(c.rewritten.top()),
	}
}

func escapePaths(entries []Entry) []Entry {
	escaped := append([]Entry{}, entries...)
	for i := range escaped {
		escaped[i].Path = EscapeKey(escaped[i].Path)
	}
	return escaped
}

// ranking keeps the entries with the highest scores.
type ranking struct {
	limit   int
	score   func(Entry) int64
	entries []Entry
}

func (r *ranking) offer(e Entry) {
	if len(r.entries) >= r.limit && r.compare(e, r.entries[r.limit-1]) > 0 {
		return
	}
	// From the limit on, the first entries are sorted, which the comparison above relies on.
	if r.entries = append(r.entries, e); len(r.entries)%r.limit == 0 {
		r.top()
	}
}

// top sorts the entries, and drops those beyond the limit.
func (r *ranking) top() []Entry {
	slices.SortFunc(r.entries, r.compare)
	r.entries = r.entries[:min(len(r.entries), r.limit)]
	return r.entries
}

// compare ranks a folder before its content, even if both have the same score.
func (r *ranking) compare(a, b Entry) int {
	return cmp.Or(cmp.Compare(r.score(b), r.score(a)), cmp.Compare(a.Depth, b.Depth), strings.Compare(a.Path, b.Path))
}

// groups sums keys by name. After maxGroups names, further names count only towards the total.
type groups struct {
	total  Sum
	byName map[string]*Group
}

func (g *groups) add(name, path string, sum Sum) {
	if g.byName == nil {
		g.byName = map[string]*Group{}
	}
	g.total = g.total.Plus(sum)
	if group := g.byName[name]; group != nil {
		group.Sum = group.Plus(sum)
	} else if len(g.byName) < maxGroups {
		g.byName[name] = &Group{name, path, sum}
	}
}

func (g *groups) list() (list []Group) {
	rest := g.total
	sorted := slices.SortedFunc(maps.Values(g.byName), func(a, b *Group) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), strings.Compare(a.Name, b.Name))
	})
	for _, group := range sorted[:min(len(sorted), maxListedGroups)] {
		list, rest = append(list, Group{EscapeKey(group.Name), EscapeKey(group.Path), group.Sum}), rest.Minus(group.Sum)
	}
	if rest.Keys > 0 {
		list = append(list, Group{Name: Other, Sum: rest})
	}
	return list
}
