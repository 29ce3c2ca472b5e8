package output

import (
	"fmt"
	"io"
	"strings"
)

// LineWidth is the column at which text is wrapped, so that it fits a small terminal.
const LineWidth = 100

// labelWidth is the column at which the text of a paragraph begins.
const labelWidth = 14

// PrintParagraph prints a label and its text, wrapped at LineWidth. It prints nothing if the text is empty.
func PrintParagraph(out io.Writer, label, text string) {
	if text == "" {
		return
	}
	line := fmt.Sprintf("%-*s", labelWidth, label)
	if len(label) >= labelWidth {
		line = label + " "
	}
	lineHasWords := false
	for _, word := range splitWords(text) {
		if lineHasWords && len(line)+1+len(word) > LineWidth {
			fmt.Fprintln(out, line)
			line, lineHasWords = strings.Repeat(" ", labelWidth), false
		}
		if lineHasWords {
			line += " "
		}
		line += word
		lineHasWords = true
	}
	fmt.Fprintln(out, line)
}

// splitWords splits text at spaces, but keeps a trailing command in one piece so that it can be copied.
func splitWords(text string) []string {
	command := trailingCommand(text)
	if command == "" {
		return strings.Fields(text)
	}
	return append(strings.Fields(strings.TrimSuffix(text, command)), command)
}
