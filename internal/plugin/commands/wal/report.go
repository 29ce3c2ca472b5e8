package wal

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"

	"github.com/quorate/quorate/internal/explorer/kubevalue"
	"github.com/quorate/quorate/internal/lib/raftlog"
	"github.com/quorate/quorate/internal/lib/units"
)

// report is the output of the command in every format. Its entries are sorted oldest first.
type report struct {
	Source string `json:"source"`
	raftlog.Summary
	Entries []entry `json:"entries"`
}

type entry struct {
	raftlog.Entry
	Operations []operation `json:"operations,omitempty"`
}

// operation is a raftlog.Operation with escaped keys, and a readable, masked value.
type operation struct {
	Verb      string `json:"verb"`
	Key       string `json:"key"`
	RangeEnd  string `json:"rangeEnd,omitempty"`
	Truncated bool   `json:"truncated,omitempty"`
	Detail    string `json:"detail,omitempty"`
	ValueSize int    `json:"valueSize,omitempty"`
	Value     string `json:"value,omitempty"`
	Note      string `json:"note,omitempty"`
}

func newReport(source string, page raftlog.Page, withValues bool, visibility kubevalue.SecretVisibility) report {
	r := report{Source: source, Summary: page.Summary, Entries: []entry{}}
	for _, e := range slices.Backward(page.Entries) {
		var operations []operation
		for _, op := range e.Operations {
			shown := operation{
				Verb: op.Verb, Key: escapeKey(op.Key), RangeEnd: escapeKey(op.RangeEnd), Truncated: op.Truncated, Detail: op.Detail, ValueSize: op.ValueSize,
			}
			if withValues && op.ValueSize > 0 {
				shown.Value, shown.Note = renderValue(op.Value, visibility)
			}
			operations = append(operations, shown)
		}
		e.Operations = nil // Their values are not masked.
		r.Entries = append(r.Entries, entry{e, operations})
	}
	return r
}

func renderValue(stored []byte, visibility kubevalue.SecretVisibility) (text, note string) {
	if len(stored) == 0 {
		return "", "The values of this entry are too large to show."
	}
	switch v := kubevalue.Read(stored, visibility); {
	case v.HasSecrets && visibility == kubevalue.Masked:
		return v.YAML, "Values of Secrets are masked. --reveal-secrets shows them."
	case v.YAML != "" || v.Fields != "":
		return cmp.Or(v.YAML, v.Fields), strings.TrimSpace(fmt.Sprintf("Stored as %s. %s", v.Format, cmp.Or(v.Incomplete, v.ReadOnly)))
	case v.Format == kubevalue.Encrypted:
		return "", v.ReadOnly
	case v.Format == kubevalue.Text || v.Format == kubevalue.JSON:
		return string(stored), ""
	default:
		return hex.Dump(stored), "The value is binary."
	}
}

func escapeKey(key []byte) string {
	quoted := strconv.Quote(string(key))
	return quoted[1 : len(quoted)-1]
}

// replaceControls keeps untrusted text from controlling the terminal.
func replaceControls(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) || r == '\n' || r == '\t' {
			return r
		}
		return unicode.ReplacementChar
	}, text)
}

func (r report) printText(out io.Writer) error {
	var text, values strings.Builder
	fmt.Fprintf(&text, "Log of %s (member %s): term %d, last index %d, committed up to %d.\n\n", r.Source, r.MemberID, r.Term, r.LastIndex, r.CommitIndex)
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	if len(r.Entries) == 0 {
		fmt.Fprintln(table, "No entries were found.")
	} else {
		fmt.Fprintln(table, "INDEX\tTERM\tSTATE\tREQUEST\tDETAILS")
	}
	for _, e := range r.Entries {
		fmt.Fprintf(table, "%d\t%d\t%s\t%s\t%s\n", e.Index, e.Term, e.State, e.Type, strings.Join(e.describe(), "\n\t\t\t\t"))
		for _, op := range e.Operations {
			if op.Value != "" || op.Note != "" {
				fmt.Fprintf(&values, "\n# %s\n%s\n", strings.TrimSpace(op.describe()+". "+op.Note), strings.TrimSuffix(op.Value, "\n"))
			}
		}
	}
	_ = table.Flush() // It writes to memory.
	if r.Older != 0 {
		fmt.Fprintf(&text, "\nFor older entries, add --before %d. For the values of an entry, use --index.\n", r.Older)
	}
	_, err := io.WriteString(out, replaceControls(text.String()+values.String()))
	return err
}

func (e entry) describe() (lines []string) {
	if e.Detail != "" {
		lines = append(lines, e.Detail)
	}
	for _, op := range e.Operations {
		lines = append(lines, op.describe())
	}
	if e.OmittedOperations > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", e.OmittedOperations))
	}
	if e.User != "" && len(lines) == 0 {
		return []string{"by " + e.User}
	} else if e.User != "" {
		lines[0] += ", by " + e.User
	}
	return lines
}

func (op operation) describe() string {
	text := op.Verb + " " + op.Key
	if op.RangeEnd == `\x00` {
		text += " and all later keys"
	} else if op.RangeEnd != "" {
		text += " up to " + op.RangeEnd
	}
	if op.Truncated {
		text += "..."
	}
	if op.Detail != "" {
		text += " " + strings.TrimSpace(op.Detail)
	}
	if op.ValueSize > 0 {
		text += " (" + units.FormatBytes(int64(op.ValueSize)) + ")"
	}
	return text
}
