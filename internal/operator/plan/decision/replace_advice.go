package decision

import (
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// WithReplaceAdvice adds advice on how to declare unavailable members lost. It offers only members that the quorum
// does not need. Otherwise, if several members were merely slow, following the advice would lose the quorum.
func WithReplaceAdvice(c *state.Cluster, members []state.ListedMember, d *Decision) *Decision {
	for _, member := range members {
		m := member.Replica
		switch {
		// A member that fails the TLS handshake is alive, and only needs the right certificates.
		case m == nil, !c.CanRemove(member), m.FailsTLSHandshake():
			continue
		case isCuredByReplacement(*m):
			d.Replaceable = append(d.Replaceable, member.Entry.ID)
			d.Advise(WithMember(advice.ReplaceDamagedMember, member).Proven())
			continue
		case m.IsTiedToCordonedNode(): // See membership.RelocationNote.
			continue
		case m.HasForeignVolume():
			d.Advise(advice.ReturnVolume)
		case m.IsDiskStalled(), m.RefusesToStart() && (m.Agent.Reason == memberapi.ReasonVolumeUnusable || m.Agent.Reason == memberapi.ReasonForeignData):
		case m.Agent != nil, m.IsRestartingNormally():
			continue
		}
		d.Replaceable = append(d.Replaceable, member.Entry.ID)
		d.Advise(WithMember(advice.ReplaceLostMember, member))
	}
	return d
}

// WithMember fills in the pod and the ID of a member that has a replica.
func WithMember(a advice.Advice, member state.ListedMember) advice.Advice {
	return a.With("pod", member.Replica.Name, "id", member.Entry.ID)
}

// isCuredByReplacement reports whether the member may fail on damage that it cannot prove: etcd crashes for an unknown
// cause, or the damage is on a volume without a PVC, which no second pod can inspect.
func isCuredByReplacement(m state.Member) bool {
	return m.RefusesToStart() &&
		(m.Agent.Reason == memberapi.ReasonCrashed || m.Agent.Reason == memberapi.ReasonApplyCrashed || m.IsDataLossSuspected() && m.PVC == nil)
}
