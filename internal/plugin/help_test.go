package plugin

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// TestHelp has what a person reads who asks for help, or types something wrong. `-rewrite` writes it anew.
func TestHelp(t *testing.T) {
	datadriven.RunTest(t, "testdata/help.txt", func(t *testing.T, d *datadriven.TestData) string {
		code, said := run(t, strings.Fields(d.Input)...)
		return fmt.Sprintf("%sexit code %d\n", said, code)
	})
}
