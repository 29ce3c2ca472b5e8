package top

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/lib/units"
)

const (
	// minNameWidth is what a narrow terminal keeps for the names, at the expense of figures.
	minNameWidth = 24
	nameGap      = "  "
	ellipsis     = "..."
)

// layout says what fits.
type layout struct {
	sortBy column
	rows   int
	// width and height are those of the terminal, or zero.
	width, height int
}

// table has its names in the last column, as du does, because they can be long.
type table struct {
	title string
	// heading is the titles of the figures.
	heading string
	rows    []tableRow
}

type tableRow struct{ figures, name string }

func printReport(out io.Writer, r report, l layout) {
	header := l.cut(fmt.Sprintf("%s at %s, per second, sorted by %s", r.Cluster, r.Time.Format(time.TimeOnly), l.sortBy.name), 0) + "\n"
	for _, problem := range r.Problems {
		header += "INCOMPLETE. " + problem + "\n"
	}
	fmt.Fprint(out, header)
	if len(r.Users) == 0 {
		fmt.Fprintln(out, "\nNo client has sent a request recently.")
	}

	tables := slices.DeleteFunc(l.buildTables(r), func(t table) bool { return len(t.rows) == 0 })
	rows := l.fitRows(tables, l.countLines(header))
	for _, t := range tables {
		title := t.title
		if len(t.rows) > rows {
			title += fmt.Sprintf(" (%d of %d)", rows, len(t.rows))
		}

		fmt.Fprintf(out, "\n%s%s%s\n", t.heading, nameGap, l.cut(title, len(t.heading)+len(nameGap)))
		for _, row := range t.rows[:min(len(t.rows), rows)] {
			fmt.Fprintf(out, "%s%s%s\n", row.figures, nameGap, l.cut(row.name, len(row.figures)+len(nameGap)))
		}
	}
}

func (l layout) buildTables(r report) []table {
	shown := l.chooseColumns()
	heading := joinCells(shown, func(c column) string { return strings.ToUpper(c.name) })
	newRow := func(figures load.Figures, name string) tableRow {
		return tableRow{joinCells(shown, func(c column) string { return c.cell(figures) }), name}
	}

	users, clients, prefixes := table{title: "USER", heading: heading}, table{title: "CLIENT", heading: heading}, table{title: "PREFIX", heading: heading}
	for _, u := range r.Users {
		users.rows = append(users.rows, newRow(u.Figures, u.User))
	}
	for _, c := range r.Clients {
		clients.rows = append(clients.rows, newRow(c.Figures, describeClient(c)))
	}
	for _, p := range r.Prefixes {
		prefixes.rows = append(prefixes.rows, newRow(p.Figures, cmp.Or(p.Prefix, "(other keys)")))
	}
	return []table{users, clients, prefixes, buildSpaceTable(r.Space)}
}

func describeClient(c clientRow) string {
	user := " (" + strings.Trim(c.User, "()") + ")" // The names for callers without a user have parentheses of their own.
	switch {
	case c.Pod != "":
		return c.Pod + user
	case c.Address.IsValid():
		return c.Address.String() + user
	default:
		return "other clients" + user
	}
}

func buildSpaceTable(users []spaceRow) table {
	const format = "%9s %9s %5s"
	t := table{title: "USER", heading: fmt.Sprintf(format, "SPACE", "LIMIT", "USED")}
	for _, u := range users {
		used, percent := "measuring", "-"
		if u.UsedBytes != nil {
			used, percent = units.FormatBytes(*u.UsedBytes), fmt.Sprintf("%d%%", int64(100*u.share()))
		}
		t.rows = append(t.rows, tableRow{fmt.Sprintf(format, used, units.FormatBytes(u.LimitBytes), percent), u.User})
	}
	return t
}

func joinCells(shown []column, text func(column) string) string {
	cells := make([]string, len(shown))
	for i, c := range shown {
		cells[i] = fmt.Sprintf("%*s", c.width, text(c))
	}
	return strings.Join(cells, " ")
}

// chooseColumns drops the last columns until the names have room. The one that sorts always stays.
func (l layout) chooseColumns() []column {
	shown := slices.Clone(columns)
	for i := len(shown) - 1; i >= 0 && l.width > 0; i-- {
		figuresWidth := len(joinCells(shown, func(column) string { return "" }))
		if figuresWidth+len(nameGap)+minNameWidth <= l.width {
			break
		}
		if shown[i].name != l.sortBy.name {
			shown = slices.Delete(shown, i, i+1)
		}
	}
	return shown
}

// fitRows returns the rows of each table with which the first line does not scroll out of the terminal.
func (l layout) fitRows(tables []table, headerLines int) int {
	const linesAboveRows, cursorLines = 2, 1
	countLines := func(rows int) int {
		lines := headerLines + cursorLines
		for _, t := range tables {
			lines += linesAboveRows + min(len(t.rows), rows)
		}
		return lines
	}

	if l.height == 0 {
		return l.rows
	}
	rows := min(l.rows, l.height)
	for rows > 1 && countLines(rows) > l.height {
		rows--
	}
	return rows
}

// countLines returns the lines that a text takes once the terminal has wrapped it.
func (l layout) countLines(text string) (lines int) {
	for line := range strings.Lines(text) {
		lines += 1 + (len(line)-2)/max(1, l.width)
	}
	return lines
}

// cut shortens a text that begins at a column to the width of the terminal. It keeps both ends, which tell most names apart.
func (l layout) cut(text string, column int) string {
	letters, room := []rune(text), l.width-column-len(ellipsis)
	if l.width == 0 || len(letters) <= l.width-column || room < 2 {
		return text
	}

	tail := room / 2
	return string(letters[:room-tail]) + ellipsis + string(letters[len(letters)-tail:])
}
