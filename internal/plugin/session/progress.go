package session

import (
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/units"
)

// ProgressInterval is the time between two lines about long work. It leaves a busy machine room, so that no silence lasts five seconds.
const ProgressInterval = 3 * time.Second

// ProgressLine keeps a PollFunc from printing more than one line for each tenth of a copy, or for each ProgressInterval.
type ProgressLine struct {
	shown   *v1alpha1.Progress
	shownAt time.Time
}

// Format is units.WithProgress, but repeats the last figures until p has news.
func (l *ProgressLine) Format(message string, p *v1alpha1.Progress) string {
	if p == nil || l.shown == nil || l.hasNews(p) {
		l.shown, l.shownAt = p.DeepCopy(), time.Now()
	}
	return units.WithProgress(message, l.shown)
}

func (l *ProgressLine) hasNews(p *v1alpha1.Progress) bool {
	hasFirstEstimate := l.shown.RemainingSeconds == 0 && p.RemainingSeconds > 0
	hasFirstActivity := l.shown.Activity == "" && p.Activity != ""
	return p.Percent/10 != l.shown.Percent/10 || hasFirstEstimate || hasFirstActivity || time.Since(l.shownAt) >= ProgressInterval-PollInterval
}

// progressPrinter prints the progress of one wait.
type progressPrinter struct {
	session *Session
	last    string
}

// print prints progress that has changed. It leaves out the lines after the first if they are the previous ones, because a cause
// changes more often than its advice.
func (p *progressPrinter) print(progress string) {
	if progress == "" || progress == p.last {
		return
	}

	text := progress
	if line, advice, _ := strings.Cut(progress, "\n"); strings.HasSuffix(p.last, "\n"+advice) {
		text = line
	}
	p.last = progress
	p.session.PrintLinef(p.session.Out, "%s  %s", time.Now().Format(time.TimeOnly), strings.TrimSuffix(text, "\n"))
}
