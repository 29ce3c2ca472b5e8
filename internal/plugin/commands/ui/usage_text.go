package ui

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/usage"
	"github.com/quorate/quorate/internal/lib/units"
)

// printUsage prints a report as tables. Names are in the last column, as with du, because they can be long.
func printUsage(out io.Writer, r explorer.UsageReport, top int) {
	scope := ""
	if r.Prefix != "" {
		scope = " below " + r.Prefix
	}
	if r.Complete {
		fmt.Fprintf(out, "Keys%s at revision %d: %d, with %s.\n", scope, r.Revision, r.Keys, units.FormatBytes(r.Bytes))
	} else {
		fmt.Fprintf(out, "INCOMPLETE. Keys%s at revision %d: only %d of %d were read, with %s.\n",
			scope, r.Revision, r.Keys, r.TotalKeys, units.FormatBytes(r.Bytes))
	}
	printGroups(out, "PREFIX", dividePrefix(r.Summary, usage.Entry{Sum: r.Sum}), top)
	printGroups(out, "KIND", r.Kinds, top)
	printGroups(out, "NAMESPACE", r.Namespaces, top)
	printKeys(out, "LARGEST KEYS", r.Largest, top)
	printKeys(out, "MOST REWRITTEN KEYS", r.MostRewritten, top)
	printDatabases(out, r)
}

// dividePrefix lists the children of a folder. A child with almost all bytes of the scan, such as /registry/, says
// little, so its own children replace it.
func dividePrefix(s usage.Summary, folder usage.Entry) (groups []usage.Group) {
	rest := folder.Sum
	for _, e := range s.Entries {
		if e.Depth != folder.Depth+1 || !strings.HasPrefix(e.Path, folder.Path) {
			continue
		}
		rest = rest.Minus(e.Sum)
		isSubfolder := func(sub usage.Entry) bool {
			return sub.Folder && sub.Depth > e.Depth && strings.HasPrefix(sub.Path, e.Path)
		}
		if e.Folder && e.Bytes*100 >= s.Bytes*95 && slices.ContainsFunc(s.Entries, isSubfolder) {
			groups = append(groups, dividePrefix(s, e)...)
		} else {
			groups = append(groups, usage.Group{Name: formatPath(e), Sum: e.Sum})
		}
	}
	slices.SortStableFunc(groups, func(a, b usage.Group) int { return cmp.Compare(b.Bytes, a.Bytes) })
	return append(groups, usage.Group{Name: usage.Other, Sum: rest})
}

func printGroups(out io.Writer, title string, groups []usage.Group, top int) {
	var rows []usage.Group
	var total, rest usage.Sum
	for _, g := range groups {
		total = total.Plus(g.Sum)
		if len(rows) < top && g.Name != usage.Other {
			rows = append(rows, g)
		} else {
			rest = rest.Plus(g.Sum)
		}
	}
	if rest.Keys > 0 {
		rows = append(rows, usage.Group{Name: usage.Other, Sum: rest})
	}
	if len(rows) > 0 {
		fmt.Fprintf(out, "\n%8s  %9s  %8s   %s\n", "SIZE", "KEYS", "SHARE", title)
	}
	for _, g := range rows {
		fmt.Fprintf(out, "%8s  %9d  %7.1f%%   %s\n", units.FormatBytes(g.Bytes), g.Keys, 100*float64(g.Bytes)/float64(total.Bytes), g.Name)
	}
}

func printKeys(out io.Writer, title string, keys []usage.Entry, top int) {
	if len(keys) > 0 {
		fmt.Fprintf(out, "\n%8s  %9s   %s\n", "SIZE", "WRITES", title)
	}
	for _, key := range keys[:min(len(keys), top)] {
		fmt.Fprintf(out, "%8s  %9d   %s\n", units.FormatBytes(key.Bytes), key.Writes, formatPath(key))
	}
}

func formatPath(e usage.Entry) string {
	if e.Truncated {
		return e.Path + "..."
	}
	return e.Path
}

func printDatabases(out io.Writer, r explorer.UsageReport) {
	if len(r.Databases) == 0 {
		return
	}
	const row = "%8s  %9s  %8s   %s\n"
	fmt.Fprintf(out, "\n"+row, "FILE", "IN USE", "FREE", "MEMBER")
	reclaimable, inUse := int64(0), r.Databases[0].InUse
	for _, d := range r.Databases {
		fmt.Fprintf(out, row, units.FormatBytes(d.Size), units.FormatBytes(d.InUse), units.FormatBytes(d.Reclaimable), d.Endpoint)
		reclaimable, inUse = max(reclaimable, d.Reclaimable), min(inUse, d.InUse)
	}
	fmt.Fprintf(out, "\nDefragmentation would free up to %s on a member.\n", units.FormatBytes(reclaimable))
	if r.Complete && r.Prefix == "" && inUse > r.Bytes {
		fmt.Fprintf(out, "Of the space in use, %s are storage overhead, and old revisions until they are compacted.\n", units.FormatBytes(inUse-r.Bytes))
	}
}
