package main

import (
	"fmt"
	"strings"
)

// The chart has its own background, like the others in docs, so it is readable on light and dark pages.
const (
	chartWidth, chartBarsLeft, chartBarsWidth = 760, 222, 350
	chartTop, chartRowHeight, chartGroupGap   = 70, 20, 12
	servingColor, outageColor, copyColor      = "#3451b2", "#f0a030", "#8c959f"
)

// drawChart returns an SVG with a bar for each operation and size, on one linear scale.
func (results sizeResults) drawChart(sizes []float64) string {
	longest := 0.0
	for _, operation := range sizeOperations {
		for _, size := range sizes {
			if r := results.latest(operation.name, size); r.succeeded() {
				longest = max(longest, r.Seconds, r.WritableSeconds)
			}
		}
	}
	var svg strings.Builder
	height := chartTop + len(sizeOperations)*(len(sizes)*chartRowHeight+chartGroupGap)
	fmt.Fprintf(&svg, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %[1]d %[2]d" width="%[1]d" font-family="sans-serif" font-size="13" fill="#24292f">
<rect width="%[1]d" height="%[2]d" rx="8" fill="#fff"/>
<text x="16" y="26" font-weight="bold">Time until the operation is complete and all three members are back</text>
<rect x="16" y="39" width="12" height="12" fill="%[3]s"/><text x="34" y="50">Cluster in service</text>
<rect x="176" y="39" width="12" height="12" fill="%[4]s"/><text x="194" y="50">Until writes are accepted again</text>
<rect x="426" y="39" width="12" height="12" fill="%[5]s"/><text x="444" y="50">Plain copy with fsync, for comparison</text>
`, chartWidth, height, servingColor, outageColor, copyColor)
	y := chartTop
	for _, operation := range sizeOperations {
		fmt.Fprintf(&svg, `<path d="M16 %dH%d" stroke="#d8dee4"/><text x="16" y="%d">%s</text>`+"\n", y-8, chartWidth-16, y+13, operation.title)
		for _, size := range sizes {
			fmt.Fprintf(&svg, `<text x="%d" y="%d" text-anchor="end" fill="#57606a">%g GiB</text>`, chartBarsLeft-8, y+13, size)
			results.latest(operation.name, size).drawBar(&svg, y, longest)
			y += chartRowHeight
		}
		y += chartGroupGap
	}
	return svg.String() + "</svg>\n"
}

func (r sizeResult) drawBar(svg *strings.Builder, y int, longestSeconds float64) {
	end := 0.0
	draw := func(seconds float64, color string) {
		width := max(1, seconds/longestSeconds*chartBarsWidth)
		end = max(end, width)
		fmt.Fprintf(svg, `<rect x="%d" y="%d" width="%.1f" height="16" fill="%s"/>`, chartBarsLeft, y, width, color)
	}
	label := formatSeconds(r.Seconds)
	switch {
	case r.Error != "":
		label = "failed"
	case !r.succeeded():
		label = "not measured"
	case r.Operation == copyOperation:
		draw(r.Seconds, copyColor)
	case r.WritableSeconds > 0:
		draw(r.Seconds, servingColor)
		draw(r.WritableSeconds, outageColor)
		label += ", writes after " + formatSeconds(r.WritableSeconds)
	default:
		draw(r.Seconds, servingColor)
		if r.GapSeconds >= 1 {
			label += ", longest gap " + formatSeconds(r.GapSeconds)
		}
	}
	fmt.Fprintf(svg, `<text x="%.0f" y="%d">%s</text>`+"\n", chartBarsLeft+end+6, y+13, label)
}

func formatSeconds(seconds float64) string {
	if seconds < 10 {
		return fmt.Sprintf("%.1f s", seconds)
	}
	return fmt.Sprintf("%.0f s", seconds)
}
