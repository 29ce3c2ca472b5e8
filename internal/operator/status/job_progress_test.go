package status

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/units"
)

func TestWithJobProgress(t *testing.T) {
	copying := &v1alpha1.Progress{Percent: 50, CopiedBytes: 1 << 20, TotalBytes: 2 << 20, Activity: "The former report."}
	throttled := backupformat.Progress{Step: backupformat.StepSegments, Done: 20, Total: 80, Trouble: "the store is throttling\n(HTTP 503)"}
	for _, c := range []struct {
		copying *v1alpha1.Progress
		job     backupformat.Progress
		want    string
	}{
		{nil, backupformat.Progress{}, ""},
		{nil, throttled, "Reading the archive: 20 of 80 segments (25%). The Job is delayed, because the store is throttling (HTTP 503)."},
		{copying, throttled, "Copied 1.0 MiB of 2.0 MiB (50%). The Job is delayed, because the store is throttling (HTTP 503)."},
		{copying, backupformat.Progress{}, "Copied 1.0 MiB of 2.0 MiB (50%)."},
	} {
		if p := WithJobProgress(c.copying, c.job); units.WithProgress("", p) != c.want || (p == nil) != (c.want == "") {
			t.Errorf("got %+v, want %q", p, c.want)
		}
	}
}
