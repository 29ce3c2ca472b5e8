package decision

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// WithReplaceAdvice adds advice on how to declare unavailable members lost. It offers only members that the quorum
// does not need. Otherwise, if several members were merely slow, following the advice would lose the quorum.
func WithReplaceAdvice(c *state.Cluster, members []state.ListedMember, d *Decision) *Decision {
	var annotations []string
	warning := ""
	for _, member := range members {
		switch {
		// A member that fails the TLS handshake is alive, and only needs the right certificates.
		case member.Replica == nil, !c.CanRemove(member), member.Replica.FailsTLSHandshake():
			continue
		case isCuredByReplacement(*member.Replica):
			name := string(member.Replica.Name)
			cluster := name[:max(0, strings.LastIndex(name, "-"))]
			d.Replaceable = append(d.Replaceable, member.Entry.ID)
			d.Message += fmt.Sprintf(" %s reports %s. To give it a new copy of the data, run `kubectl quorate replace %s %[1]s`, "+
				"or annotate the EtcdCluster with etcd.quorate.dev/replace=%[4]s for %[1]s.", name, member.Replica.RefusalReason(), cluster, member.Entry.ID)
			continue
		case c.OutageIsNew, member.Replica.IsTiedToCordonedNode(): // See LastResort and membership.RelocationNote.
			continue
		case member.Replica.HasForeignVolume():
			warning = " Its present volume belongs to another pod: give that back first."
		case member.Replica.IsDiskStalled(),
			member.Replica.RefusesToStart() &&
				(member.Replica.Agent.Reason == memberapi.ReasonVolumeUnusable || member.Replica.Agent.Reason == memberapi.ReasonForeignData):
		case member.Replica.Agent != nil, member.Replica.IsRestartingNormally():
			continue
		}
		d.Replaceable = append(d.Replaceable, member.Entry.ID)
		annotations = append(annotations, fmt.Sprintf("etcd.quorate.dev/replace=%s for %s", member.Entry.ID, member.Replica.Name))
	}
	if len(annotations) == 0 {
		return d
	}
	d.Message += " Only if a member's data will never come back, have it replaced: annotate the EtcdCluster with " +
		strings.Join(annotations, " or ") + "." + warning
	return d
}

// isCuredByReplacement reports whether the member may fail on damage that it cannot prove: etcd crashes for an unknown
// cause, or the damage is on a volume without a PVC, which no second pod can inspect.
func isCuredByReplacement(m state.Member) bool {
	return m.RefusesToStart() &&
		(m.Agent.Reason == memberapi.ReasonCrashed || m.Agent.Reason == memberapi.ReasonApplyCrashed || m.IsDataLossSuspected() && m.PVC == nil)
}
