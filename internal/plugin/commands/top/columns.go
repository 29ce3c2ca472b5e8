package top

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/lib/units"
)

// column is one of the figures.
type column struct {
	// name is the value of --sort. In upper case, it is the title.
	name   string
	width  int
	value  func(load.Figures) float64
	format func(float64) string
}

// columns are in the order of the tables. A narrow terminal loses the last ones.
var columns = []column{
	{"time", 6, func(f load.Figures) float64 { return f.Seconds }, formatSeconds},
	{"requests", 8, func(f load.Figures) float64 { return f.Requests }, formatCount},
	{"read", 8, func(f load.Figures) float64 { return f.ReadBytes }, formatBytes},
	{"written", 8, func(f load.Figures) float64 { return f.WrittenBytes }, formatBytes},
	{"watches", 7, func(f load.Figures) float64 { return f.Watches }, formatCount},
	{"events", 6, func(f load.Figures) float64 { return f.Events }, formatCount},
	{"leases", 6, func(f load.Figures) float64 { return f.Leases }, formatCount},
}

func columnNames() (names []string) {
	for _, c := range columns {
		names = append(names, c.name)
	}
	return names
}

func findColumn(name string) (column, bool) {
	i := slices.Index(columnNames(), strings.ToLower(name))
	if i < 0 {
		return column{}, false
	}
	return columns[i], true
}

// cell formats a figure. Zero is a dash, so that the others stand out.
func (c column) cell(figures load.Figures) string {
	if value := c.value(figures); value > 0 {
		return c.format(value)
	}
	return "-"
}

func formatSeconds(seconds float64) string {
	switch {
	case seconds < 0.001:
		return "<1ms"
	case seconds < 1:
		return fmt.Sprintf("%.0fms", seconds*1000)
	default:
		return formatCount(seconds) + "s"
	}
}

func formatCount(count float64) string {
	if count < 10 && count != float64(int(count)) {
		return fmt.Sprintf("%.1f", count)
	}
	return fmt.Sprintf("%.0f", count)
}

func formatBytes(bytes float64) string { return units.FormatBytes(max(1, int64(bytes))) }
