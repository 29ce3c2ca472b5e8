package backup

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

func newRestoreProgress(out io.Writer, bar *output.Bar) *restoreProgress {
	return &restoreProgress{sess: session.New(genericiooptions.IOStreams{Out: out}), bar: bar}
}

// TestRestoreProgress verifies that a restore prints a few lines, although the operator's message changes every second.
func TestRestoreProgress(t *testing.T) {
	const lines = `00:00:00  [1/4] Verifying the backup
00:00:05  [2/4] Stopping the members
00:00:05  [3/4] Copying the backup to new volumes
Restoring: 30% copied.
Restoring: 60% copied.
`
	var plain, terminal strings.Builder
	bar := &output.Bar{Terminal: &terminal}
	for _, p := range []*restoreProgress{newRestoreProgress(&plain, &output.Bar{Terminal: io.Discard}), newRestoreProgress(bar, bar)} {
		r := newRestore("back", "Restoring", metav1.ConditionFalse)
		r.Status.Progress = &v1alpha1.RestoreProgress{Step: v1alpha1.RestoreStepChecking}
		for second := range int32(46) {
			if second >= 5 {
				r.Status.Progress = &v1alpha1.RestoreProgress{Step: v1alpha1.RestoreStepRestoring, Progress: v1alpha1.Progress{Percent: 2 * (second - 5)}}
			}
			r.Status.Conditions[0].Message = fmt.Sprintf("%d%% copied.", r.Status.Progress.Percent)
			if message := p.update(r, time.Unix(int64(second), 0).UTC()); message != "" {
				fmt.Fprintln(p.sess.Out, message)
			}
		}
	}
	if plain.String() != lines {
		t.Errorf("without a terminal:\n%s", &plain)
	}
	if got := renderScreen(terminal.String()); got != lines+"[#####################---------]  70%" {
		t.Errorf("on a terminal:\n%s", got)
	}
	bar.Erase()
	if got := renderScreen(terminal.String()); got != lines {
		t.Errorf("after the command:\n%s", got)
	}
}

func TestRestoreShowsCopy(t *testing.T) {
	p, r := newRestoreProgress(io.Discard, &output.Bar{Terminal: io.Discard}), newRestore("back", "Restoring", metav1.ConditionFalse)
	r.Status.Progress = &v1alpha1.RestoreProgress{
		Step: v1alpha1.RestoreStepRestoring, Progress: v1alpha1.Progress{Percent: 25, CopiedBytes: 1 << 30, TotalBytes: 4 << 30, RemainingSeconds: 45},
	}
	if got := p.update(r, time.Now()); got != "Copied 1.0 GiB of 4.0 GiB (25%), about 45s left." {
		t.Errorf("got %q", got)
	}
}

// renderScreen applies carriage returns as a terminal does.
func renderScreen(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		visible := ""
		for part := range strings.SplitSeq(line, "\r") {
			visible = part + visible[min(len(part), len(visible)):]
		}
		lines[i] = strings.TrimRight(visible, " ")
	}
	return strings.Join(lines, "\n")
}
