package plan

import "github.com/quorate/quorate/internal/member/memberapi"

// size is how many members the world is about: those of the bootstrap while it is
// under way, otherwise those of the spec.
func (w *world) size() int {
	if !w.formed() && w.Record.Bootstrap != nil {
		return len(w.Record.Bootstrap.Members)
	}
	return w.Replicas
}

// lowest are the members of the first n ordinals, as far as they exist.
func (w *world) lowest(n int) []Member { return w.Members[:min(n, len(w.Members))] }

// reports returns the members whose agents answered and whose report passes.
func (w *world) reports(pass func(Member, memberapi.Report) bool) []Member {
	return keep(w.Members, func(m Member) bool { return m.Agent != nil && pass(m, *m.Agent) })
}

// withPods are the members that have a pod, in whatever state.
func (w *world) withPods() []Member {
	return keep(w.Members, func(m Member) bool { return m.Pod != PodAbsent })
}

// present are the members that have a pod or are to have one.
func (w *world) present() []Member {
	var present []Member
	for i, m := range w.Members {
		if i < w.Pods || m.Pod != PodAbsent {
			present = append(present, m)
		}
	}
	return present
}

// silent are the members whose agent has not reported a usable state.
func silent(candidates []Member) []Member {
	return keep(candidates, func(m Member) bool { return m.Agent == nil || m.Agent.State == memberapi.StateStopping })
}
