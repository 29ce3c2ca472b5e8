package session

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestProgressLine(t *testing.T) {
	var line ProgressLine
	var lines []string
	for percent := range int32(100) {
		p := &v1alpha1.Progress{Percent: percent, CopiedBytes: int64(percent) * (2 << 30) / 100, TotalBytes: 2 << 30, RemainingSeconds: 2 * (100 - percent)}
		lines = append(lines, line.Format("Saving.", p))
	}
	lines = slices.Compact(append(lines, line.Format("Saving.", nil)))
	if len(lines) != 11 || lines[4] != "Saving. Copied 819 MiB of 2.0 GiB (40%), about 2m0s left." || lines[10] != "Saving." {
		t.Errorf("the lines are %q", lines)
	}
}
