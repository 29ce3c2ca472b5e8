package sim

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// parsePosition parses term/termStart/index/revision. A suffix "?" means that the member has not joined.
func (v *volumeOverlay) parsePosition(value string) error {
	p := &memberapi.Position{Joined: !strings.HasSuffix(value, "?")}
	_, err := fmt.Sscanf(value, "%d/%d/%d/%d", &p.Term, &p.TermStart, &p.Index, &p.Revision)
	v.position = p
	return err
}

// overlayRewind adds the positions and timelines of a story, and remembers them as the controller does.
func (s *Story) overlayRewind(o *state.Observation) {
	for i, m := range o.Members {
		v := &s.members[i].volume
		if m.Agent != nil && m.Agent.Etcd != nil {
			m.Agent.Etcd.Position = cmp.Or(v.position, m.Agent.Etcd.Position)
		}
		if v.revertedTo != 0 && m.HasFormedVolume() {
			m.Agent.Volume.Authorization.ClusterID = v.revertedTo
			o.Record.Timeline.ID, o.Record.Timeline.Replaced = o.Record.ClusterID, []etcd.ClusterID{v.revertedTo}
		}
	}
	o.Record.Rewind = s.overlay.Record.Rewind
	s.history = s.history.With(o)
	s.history.AddTo(o)
	s.overlay.Record.Rewind = s.history.Rewind
}

func (s *Story) restartOperator() { s.history = state.History{} }
