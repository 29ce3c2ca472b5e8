package sim

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// addBootstrapFaults adds the faults of scopeBootstrap.
func (s *State) addBootstrapFaults(out *transitions) {
	for i := range int(s.spec.replicas) {
		n := &s.nodes[i]
		s.addCrash(out, i)
		s.addStaleCache(out, i)
		if n.contents == dataIntact && (!n.started || n.id != n.authorizedID) {
			s.addNodeTransition(out, crashedDuringBootstrap, i, func(n *node) { n.crashBeforeFirstVote() })
		}
		s.addNodeTransition(out, pvcAndVolumeLost, i, func(n *node) {
			n.wipeVolume()
			n.volume, n.pvcUID, n.podUID, n.markedMember, n.markedCluster, n.corruptStarts, n.crashed = freshID, freshID, freshID, 0, 0, 0, true
		})
	}
	if s.bootstrap.recordedCluster != 0 || s.bootstrap.token != 0 {
		s.addTransition(out, reappliedKeepingPods, 0, (*State).loseStatus)
	}
	s.addMoveFaults(out)
	s.addOperatorFaults(out)
}

// crashBeforeFirstVote leaves a log that contains no vote. If the cluster is confirmed as formed, such a log counts as
// data loss.
func (n *node) crashBeforeFirstVote() {
	n.crashed, n.contents = n.pod == podRunning, dataUnstarted
	if n.confirmed {
		n.contents, n.log = dataCorrupt, logFarBehind
	}
}

// addPartialDeliveries adds the faults in which the operator crashes while it calls several agents concurrently. The
// request reaches either one agent or all but one.
func (s *State) addPartialDeliveries(out *transitions) {
	for i := range s.nodes {
		bit := uint8(1) << i
		if s.pending.members&bit == 0 || s.pending.members == bit {
			continue
		}
		s.addPartialDelivery(out, deliveredToOne, i, bit)
		s.addPartialDelivery(out, deliveredToAllButOne, i, s.pending.members&^bit)
	}
}

func (s *State) addPartialDelivery(out *transitions, event label, i int, recipients uint8) {
	next, o := *s, s.pending
	next.pending, o.members = operation{}, recipients
	next.applyAllEffects(o)
	out.addWithOperation(event, i, next, s.pending)
}

// checkBootstrap returns the bootstrap invariant that an action violates. It uses only the observation, not the true state.
func checkBootstrap(a action.Action, o state.Observation) Violation {
	switch a := a.(type) {
	case action.BeginBootstrap:
		ignoresData := a.Restore == nil && len(o.OtherEpochPVCs) > 0
		return cmp.Or(checkGrant(a.Members, &o), violationIf(ignoresData, "a cluster is to form empty in the place of data"))
	case action.AuthorizeVolumes:
		return checkAuthorizeVolumes(a.Members, &o)
	case action.ConfirmFormed:
		return checkConfirmFormed(a, &o)
	case action.FailBootstrap, action.DiscardBootstrap:
		return violationIf(o.WasFormed(), "a cluster that was formed is to be wiped")
	default:
		return ""
	}
}

func checkGrant(members []state.BootstrapMember, o *state.Observation) Violation {
	if o.WasFormed() || o.Record.Bootstrap != nil {
		return "a cluster is to form although something remembers one"
	}
	for _, member := range members {
		m := o.Members[ordinalOf(member.Name)]
		if m.Agent == nil || m.Agent.State != memberapi.StateWaiting || m.Agent.Volume.Contents == memberapi.ContentsData || m.Agent.Volume.Authorization != nil {
			return "a cluster is to form on a volume that did not say that it is empty"
		}
	}
	return ""
}

func checkAuthorizeVolumes(members []etcd.MemberName, o *state.Observation) Violation {
	b := o.Record.Bootstrap
	if b == nil || b.Discarding {
		return "a volume is authorized without a grant"
	}
	for _, name := range members {
		m := o.Members[ordinalOf(name)]
		if m.Agent == nil || !slices.Contains(b.Members, state.BootstrapMember{Name: name, VolumeID: m.Agent.Volume.ID}) {
			return "a volume is authorized that was not granted"
		}
	}
	return ""
}

func checkConfirmFormed(a action.ConfirmFormed, o *state.Observation) Violation {
	markedPVCs := 0
	for _, m := range o.Members {
		if m.PVC != nil && m.PVC.ClusterID == a.ClusterID {
			markedPVCs++
		}
	}
	for _, name := range a.Members {
		if o.Members[ordinalOf(name)].Agent.Volume.Contents != memberapi.ContentsData {
			return "an empty volume is to serve clients"
		}
	}
	if o.Record.ClusterID != a.ClusterID {
		return "clients are to be served before the cluster is recorded"
	}
	return violationIf(!etcd.HasQuorum(markedPVCs, len(o.Members)), "clients are to be served before the claims of a quorum are marked")
}
