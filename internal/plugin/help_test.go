package plugin

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// TestHelp verifies the help texts and usage errors against a golden file. Update the file with -rewrite.
func TestHelp(t *testing.T) {
	datadriven.RunTest(t, "testdata/help.txt", func(t *testing.T, d *datadriven.TestData) string {
		code, printed := runPlugin(t, strings.Fields(d.Input)...)
		return fmt.Sprintf("%sexit code %d\n", printed, code)
	})
}
