package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// withReplaceAdvice tells how a person can declare members lost that do not answer. It names none that
// the others need for their quorum: where several are merely slow, following all of it would lose that.
func (w *planner) withReplaceAdvice(entries []state.ListedMember, d *Decision) *Decision {
	var ids []string
	then := ""
	for _, s := range entries {
		switch {
		case s.Replica == nil, !w.CanRemove(s), s.Replica.FailsTLSHandshake(): // the last is there, and lacks only certificates
			continue
		case s.Replica.HasForeignVolume():
			then = " Its present volume belongs to another pod: give that back first."
		case s.Replica.IsDiskStalled(), s.Replica.RefusesToStart() && (s.Replica.Agent.Reason == memberapi.ReasonVolumeUnusable || s.Replica.Agent.Reason == memberapi.ReasonForeignData):
		case s.Replica.Agent != nil || s.Replica.Pod != state.PodRunning && s.Replica.Problem == nil:
			continue
		}
		d.Replaceable = append(d.Replaceable, s.Entry.ID)
		ids = append(ids, fmt.Sprintf("etcd.quorate.dev/replace=%s for %s", s.Entry.ID, s.Replica.Name))
	}
	if len(ids) == 0 {
		return d
	}
	d.Message += " Only if a member's data will never come back, have it replaced: annotate the EtcdCluster with " + strings.Join(ids, " or ") + "." + then
	return d
}
