package sim

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// fullStopOverlay holds the stop of writes before all members stop. The model has no clients, and so no such stop.
type fullStopOverlay struct {
	// capable lists the members whose agents can stop writes.
	capable []string
	stops   [maxPods]memberapi.WriteStop
	// auth is the checksum of the members' users.
	auth string
	// hibernations counts those that have begun.
	hibernations int
}

// stopKeywords follow "stop". Those about the archiver need an earlier "etcd archived=REVISION".
func (s *Story) stopKeywords() keywords {
	return keywords{
		"agents": &s.fullStop.capable, "schedule": &s.overlay.Archived, "users": &s.fullStop.auth,
		"seconds":       withParsed(s.fullStop.advance), // this much time passes
		"failure":       func(reason string) { s.keys.archive.Reason = reason },
		"archivedUsers": func(checksum string) { s.keys.archive.Auth = checksum },
		"noBase":        func() { s.keys.archive.LacksBase = true },
		"silent":        func() { s.keys.archive.AgeMillis = 60_000 },
	}
}

func (f *fullStopOverlay) advance(seconds int64) {
	for i := range f.stops {
		stop := &f.stops[i]
		millis := min(seconds*1000, stop.RemainingMillis)
		stop.RemainingMillis -= millis
		stop.ElapsedMillis += millis
		stop.TotalMillis += millis
		if stop.RemainingMillis == 0 {
			stop.ElapsedMillis = 0
		}
	}
}

func (s *Story) applyToFullStop(a action.Action) {
	forEach := func(names []etcd.MemberName, change func(*memberapi.WriteStop)) {
		for _, name := range names {
			change(&s.fullStop.stops[ordinalOf(name)])
		}
	}
	switch a := a.(type) {
	case action.StopWrites:
		forEach(a.Members, func(stop *memberapi.WriteStop) { stop.RemainingMillis = state.WriteStopSeconds * 1000 })
	case action.ResumeWrites:
		forEach(a.Members, func(stop *memberapi.WriteStop) { *stop = memberapi.WriteStop{} })
	}
}

// overlayFullStop adds the stop of writes to the reports, and stores the result of a hibernation as each reconcile does.
func (s *Story) overlayFullStop(o *state.Observation) {
	for i, m := range o.Members {
		if m.Pod == state.PodAbsent {
			s.fullStop.stops[i] = memberapi.WriteStop{}
		}
		if !m.IsRunning() || m.Agent.Etcd == nil || !slices.Contains(s.fullStop.capable, string(m.Name)) {
			continue
		}

		stop := s.fullStop.stops[i]
		if stop.RemainingMillis > 0 && o.Etcd.QuorumReadOK {
			stop.Revision, stop.Auth = s.keys.revision, s.fullStop.auth
		}
		m.Agent.Etcd.WriteStop = &stop
	}

	o.Archived, o.Record.Hibernation = s.overlay.Archived, s.overlay.Record.Hibernation
	s.overlay.Record.Hibernation = state.NewCluster(s.Desired(), *o).Hibernation()
	if s.overlay.Record.Hibernation.ID == s.desired.NewHibernationID {
		s.fullStop.hibernations++
		s.desired.NewHibernationID = fmt.Sprint("h", s.fullStop.hibernations+1)
	}
}
