package plan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// survivorStatus is how far a restore from a survivor is that has not begun.
func (w *planner) survivorStatus(d Decision) RestoreStatus {
	if w.HasQuorum() {
		return RestoreStatus{Blocked: true, Reason: reason.QuorumAvailable, Message: "The cluster has a quorum, so no recovery is needed, and nothing was changed. Delete the EtcdRestore: if it stays, it recovers the cluster unasked as soon as quorum is lost."}
	}
	return RestoreStatus{Blocked: d.Outcome == OutcomeBlocked, Reason: d.Reason, Message: d.Message}
}

// survivorDryRun says who would survive, and what may be lost.
func (w *planner) survivorDryRun(r *state.RestoreRequest) RestoreStatus {
	if !w.IsFormed() || w.HasQuorum() {
		return RestoreStatus{Reason: reason.DryRunBlocked, Message: "It would do nothing: the cluster has a quorum, or was never formed."}
	}
	f := w.surveyMembers(r.Lost)
	if d := cmp.Or(reportTLSMismatch(w), w.unrecoverable(f, r.Name)); d != nil {
		return RestoreStatus{Reason: reason.DryRunBlocked, Message: "It could not begin. " + d.Message}
	}
	voters := list.Filter(f.membersWithData, state.Member.IsVoter)
	has := list.Map(voters, func(m state.Member) string {
		if m.Agent.Etcd == nil {
			return string(m.Name)
		}
		return fmt.Sprintf("%s (revision %d)", m.Name, m.Agent.Etcd.Revision)
	})
	message := fmt.Sprintf("etcd would be stopped on %s. The cluster would be recovered from the one with the most complete log, of %s. The other members would start again on new volumes.", list.Join(state.MemberNames(f.membersWithData)), strings.Join(has, ", "))
	reach := list.Filter(f.lost, lostMember.canComeBack)
	if len(reach) > 0 {
		message += fmt.Sprintf(" First, the PVCs and pods of %s would be deleted.", lostNames(reach))
	}
	if m, found := mostCompleteDatabase(w.Members); found {
		message += fmt.Sprintf(" If the database of %s (revision %d) goes further than that log, the recovery stops there and deletes nothing.", m.Name, m.Agent.Database.Revision)
	}
	return RestoreStatus{Reason: reason.DryRun, Message: message + f.warning() + " Writes that only other members have would be lost."}
}
