package state

import (
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// TargetSize is how many members the world is about: those of the bootstrap while it is
// under way, otherwise those of the spec.
func (w *Cluster) TargetSize() int {
	if !w.IsFormed() && w.Record.Bootstrap != nil {
		return len(w.Record.Bootstrap.Members)
	}
	return w.Replicas
}

// FirstMembers are the members of the first n ordinals, as far as they exist.
func (w *Cluster) FirstMembers(n int) []Member { return w.Members[:min(n, len(w.Members))] }

// MembersReporting returns the members whose agents answered and whose report passes.
func (w *Cluster) MembersReporting(pass func(Member, memberapi.Report) bool) []Member {
	return list.Filter(w.Members, func(m Member) bool { return m.Agent != nil && pass(m, *m.Agent) })
}

// MembersWithPods are the members that have a pod, in whatever state.
func (w *Cluster) MembersWithPods() []Member {
	return list.Filter(w.Members, func(m Member) bool { return m.Pod != PodAbsent })
}

// ExpectedMembers are the members that have a pod or are to have one.
func (w *Cluster) ExpectedMembers() []Member {
	var present []Member
	for i, m := range w.Members {
		if i < w.Pods || m.Pod != PodAbsent {
			present = append(present, m)
		}
	}
	return present
}

// MembersWithoutReport are the members whose agent has not reported a usable state.
func MembersWithoutReport(candidates []Member) []Member {
	return list.Filter(candidates, func(m Member) bool { return m.Agent == nil || m.Agent.State == memberapi.StateStopping })
}
