package sim

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// bootstrapFaults are those that a cluster meets that forms.
func (w *World) bootstrapFaults(s *steps) {
	for i := range int(w.spec.replicas) {
		n := &w.nodes[i]
		w.crash(s, i)
		w.freeze(s, i)
		if n.data == data && (!n.started || n.id != n.authorized) {
			w.nodeStep(s, isCutShortAtBootstrap, i, func(n *node) { n.cutShort() })
		}
		w.nodeStep(s, losesAll, i, func(n *node) {
			n.wiped()
			n.volume, n.claimUID, n.podUID, n.mark, n.marked, n.found, n.down = fresh, fresh, fresh, 0, 0, 0, true
		})
	}
	if w.bootstrap.formed != 0 || w.bootstrap.token != 0 {
		w.step(s, reapplied, 0, func(w *World) {
			w.bootstrap.forget()
			if w.pending.records() {
				w.pending = order{} // it is for another UID
			}
		})
	}
	w.operatorFaults(s)
}

// cutShort leaves a log without a vote. Once its cluster is formed that is a loss.
func (n *node) cutShort() {
	n.down, n.data = n.pod == running, unstarted
	if n.told {
		n.data, n.log = corrupt, far
	}
}

// reachesSome are the ways in which an operator dies that tells several at once.
func (w *World) reachesSome(s *steps) {
	for i := range w.nodes {
		bit := uint8(1) << i
		if w.pending.members&bit == 0 || w.pending.members == bit {
			continue
		}
		w.diesHaving(s, reachesOne, i, bit)
		w.diesHaving(s, missesOne, i, w.pending.members&^bit)
	}
}

func (w *World) diesHaving(s *steps, v verb, i int, reached uint8) {
	next, o := *w, w.pending
	next.pending, o.members = order{}, reached
	next.finish(o)
	s.addOrder(v, i, next, w.pending)
}

// judgeBootstrap says which rule of a bootstrap an action breaks, by nothing but what was
// observed.
func judgeBootstrap(a action.Action, o state.Observation) Breach {
	switch a := a.(type) {
	case action.BeginBootstrap:
		empty := a.Restore == nil && len(o.OtherEpochPVCs) > 0
		return cmp.Or(judgeGrant(a.Members, &o), when(empty, "a cluster is to form empty in the place of data"))
	case action.AuthorizeVolumes:
		return judgeAuthorize(a.Members, &o)
	case action.ConfirmFormed:
		return judgeConfirm(a, &o)
	case action.FailBootstrap, action.DiscardBootstrap:
		return when(o.WasFormed(), "a cluster that was formed is to be wiped")
	default:
		return ""
	}
}

func judgeGrant(members []state.BootstrapMember, o *state.Observation) Breach {
	if o.WasFormed() || o.Record.Bootstrap != nil {
		return "a cluster is to form although something remembers one"
	}
	for _, granted := range members {
		m := o.Members[ordinal(granted.Name)]
		if m.Agent == nil || m.Agent.State != memberapi.StateWaiting || m.Agent.Volume.Contents == memberapi.ContentsData || m.Agent.Volume.Authorization != nil {
			return "a cluster is to form on a volume that did not say that it is empty"
		}
	}
	return ""
}

func judgeAuthorize(members []etcd.MemberName, o *state.Observation) Breach {
	b := o.Record.Bootstrap
	if b == nil || b.Discarding {
		return "a volume is authorized without a grant"
	}
	for _, name := range members {
		m := o.Members[ordinal(name)]
		if m.Agent == nil || !slices.Contains(b.Members, state.BootstrapMember{Name: name, VolumeID: m.Agent.Volume.ID}) {
			return "a volume is authorized that was not granted"
		}
	}
	return ""
}

func judgeConfirm(a action.ConfirmFormed, o *state.Observation) Breach {
	marked := 0
	for _, m := range o.Members {
		if m.Claim != nil && m.Claim.Formed == a.ClusterID {
			marked++
		}
	}
	for _, name := range a.Members {
		if o.Members[ordinal(name)].Agent.Volume.Contents != memberapi.ContentsData {
			return "an empty volume is to serve clients"
		}
	}
	if o.Record.ClusterID != a.ClusterID {
		return "clients are to be served before the cluster is recorded"
	}
	return when(!etcd.HasQuorum(marked, len(o.Members)), "clients are to be served before the claims of a quorum are marked")
}
