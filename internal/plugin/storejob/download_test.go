package storejob

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/plugin/output"
)

// TestProgress verifies that the bar is drawn once for each percent.
func TestProgress(t *testing.T) {
	var terminal strings.Builder
	p := &progress{bar: &output.Bar{Terminal: &terminal}, size: 3000}
	for range 1000 {
		_, _ = p.Write([]byte("abc"))
	}
	if got := terminal.String(); strings.Count(got, "\r") != 100 || !strings.HasSuffix(got, "#] 100%") {
		t.Errorf("the terminal shows %q", got)
	}
}
