package sim

import (
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// namedStateKeywords returns the keywords of a "names" line, which says what spec.bootstrap.restore names.
func (s *Story) namedStateKeywords() keywords {
	return keywords{
		"nothing": func() { s.desired.NamedState = nil },
		"revision": withParsed(func(revision int64) {
			s.desired.NamedState = &state.NamedState{
				Text: fmt.Sprintf("{revision: %d}", revision), Revision: revision, RestoreFlags: []string{"--revision", fmt.Sprint(revision)},
			}
		}),
		"file": func(file string) { // a file on a PVC, which needs no store
			s.desired.NamedState = &state.NamedState{Text: fmt.Sprintf("{file: %s, claimName: snapshots}", file), LacksStore: true}
		},
	}
}

func (s *Story) applyToNamedState(a action.Action) {
	if formed, ok := a.(action.RecordFormed); ok {
		s.overlay.Record.AwaitsDataChoice = formed.AwaitsDataChoice
	}
}
