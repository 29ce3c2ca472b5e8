package main

import (
	"bytes"
	"fmt"
	"html"
	"strings"
)

// Sizes are in SVG user units. The width of a monospaced character is 0.6 times the font size.
const (
	fontSize   = 15
	charWidth  = 0.6 * fontSize
	lineHeight = 20
	commandGap = 7 // vertical space before a command
	margin     = 12

	wideColumns = 80
	// narrowColumns is for phones, where the text of the wide image would be too small.
	narrowColumns = 54
)

// style sets all colors, so that the image is the same on light and dark pages. The image is not animated, so that the
// reader sees the entire session at once. The time next to each command shows how long the steps took.
const style = `<style>
text { font: %dpx ui-monospace, SFMono-Regular, Menlo, Consolas, "DejaVu Sans Mono", "Liberation Mono", monospace; fill: #c9d1d9 }
.command { fill: #fff; font-weight: bold }
.time { fill: #8b949e; text-anchor: end }
</style>
`

// renderSVG returns the terminal as an SVG. Tables are truncated to the given number of characters per line, and commands are wrapped.
func renderSVG(lines []line, columns int) []byte {
	maxLength := 0
	for _, l := range lines {
		for _, row := range l.fitToWidth(columns) {
			length := len(row)
			if l.isCommand {
				length += len("  100 s")
			}
			maxLength = max(maxLength, length)
		}
	}
	width := 2*margin + int(float64(maxLength)*charWidth)

	var text bytes.Buffer
	y := margin
	for i, l := range lines {
		class := ""
		if l.isCommand {
			class = ` class="command"`
			if i > 0 {
				y += commandGap
			}
			fmt.Fprintf(&text, `<text class="time" x="%d" y="%d">%.0f s</text>`+"\n", width-margin, y+fontSize, l.elapsed.Seconds())
		}
		for _, row := range l.fitToWidth(columns) {
			fmt.Fprintf(&text, `<text%s x="%d" y="%d" xml:space="preserve">%s</text>`+"\n", class, margin, y+fontSize, html.EscapeString(row))
			y += lineHeight
		}
	}
	height := y + margin

	var svg bytes.Buffer
	fmt.Fprintf(&svg, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d" height="%d">`+"\n", width, height, width, height)
	fmt.Fprintf(&svg, style, fontSize)
	fmt.Fprintf(&svg, `<rect x="0.5" y="0.5" width="%d" height="%d" rx="8" fill="#0d1117" stroke="#6e7681"/>`+"\n", width-1, height-1)
	svg.Write(text.Bytes())
	svg.WriteString("</svg>\n")
	return svg.Bytes()
}

// fitToWidth returns the rows that show a line in the given number of characters.
func (l line) fitToWidth(columns int) []string {
	if l.isCommand {
		return wrapCommand(l.String(), columns)
	}
	return []string{dropCells(l.text, columns)}
}

// wrapCommand breaks a command between its words, as in a shell.
func wrapCommand(command string, columns int) []string {
	const continuation, indent = ` \`, "    "
	if len(command) <= columns {
		return []string{command}
	}

	end := strings.LastIndex(command[:columns-len(continuation)+1], " ")
	if end < len(indent) {
		return []string{command} // its first word is too long
	}
	return append([]string{command[:end] + continuation}, wrapCommand(indent+command[end+1:], columns)...)
}

// dropCells drops trailing cells of a table row until the row has at most the given number of characters.
func dropCells(text string, columns int) string {
	for len(text) > columns {
		end := strings.LastIndex(text, "  ")
		if end < 0 {
			return text // the line is not a table row
		}
		text = strings.TrimRight(text[:end], " ")
	}
	return text
}
