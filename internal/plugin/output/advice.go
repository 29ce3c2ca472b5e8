package output

import (
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
)

// PrintAdvice prints alternatives, the first one with the label. A command has a line of its own, so that it can be copied.
func PrintAdvice(out io.Writer, label string, alternatives []v1alpha1.Advice) {
	for _, a := range alternatives {
		if a.DeletesData {
			a.Text = "[DELETES DATA] " + a.Text
		}
		if a.DeletesData || advice.Lookup(a.Name).IsLastResort {
			label = "Last resort"
		}
		PrintParagraph(out, label, a.Text)
		if a.Command != "" {
			fmt.Fprintf(out, "%*s  %s\n", labelWidth, "", a.Command)
		}
		if a.Link != "" {
			fmt.Fprintf(out, "%*sSee %s\n", labelWidth, "", a.Link)
		}
		label = "Or"
	}
}

// FormatDiagnosis returns the cause for an error or a progress line. Any advice follows in complete lines, with a last newline.
func FormatDiagnosis(d v1alpha1.Diagnosis) string {
	if len(d.Advice) == 0 {
		return d.Cause
	}
	var text strings.Builder
	PrintAdvice(&text, "Next step", d.Advice)
	return d.Cause + "\n" + text.String()
}

// WithoutCommandsOn removes the commands that name an object which the plugin deletes, because they would fail.
func WithoutCommandsOn(object string, d v1alpha1.Diagnosis) v1alpha1.Diagnosis {
	for i, a := range d.Advice {
		if strings.Contains(a.Command, " "+object) {
			d.Advice[i].Command = ""
		}
	}
	return d
}
