package inspect

import (
	"bufio"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/internal/plugin/output"
)

// TestLogFormats prints the log in the input, or else the previous one, with the given flags.
func TestLogFormats(t *testing.T) {
	var log string
	datadriven.RunTest(t, "testdata/logs.txt", func(t *testing.T, d *datadriven.TestData) string {
		if d.Input != "" {
			log = d.Input
		}
		var format, level string
		d.MaybeScanArgs(t, "output", &format)
		d.MaybeScanArgs(t, "level", &level)
		var out strings.Builder
		printer := logPrinter{out: &out, format: output.Format(format), minLevel: level, color: d.HasArg("color")}
		mergeLogs([]*logSource{{member: "demo-0", reader: bufio.NewReader(strings.NewReader(log))}}, printer.print)
		return strings.ReplaceAll(out.String(), "\x1b", "ESC")
	})
}
