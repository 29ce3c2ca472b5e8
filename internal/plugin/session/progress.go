package session

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/units"
)

// ProgressLine keeps a PollFunc from printing more than one line for each tenth of a copy.
type ProgressLine struct{ shown *v1alpha1.Progress }

// Format is units.WithProgress, but repeats the last figures until p is in another tenth, or has its first estimate.
func (l *ProgressLine) Format(message string, p *v1alpha1.Progress) string {
	if p == nil || l.shown == nil || p.Percent/10 != l.shown.Percent/10 || l.shown.RemainingSeconds == 0 && p.RemainingSeconds > 0 {
		l.shown = p.DeepCopy()
	}
	return units.WithProgress(message, l.shown)
}
