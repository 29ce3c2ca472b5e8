package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// leave takes one member off the member list, step by step: clients first,
// then leadership, then the membership itself. Nothing of it begins while the
// voters that would remain are no quorum of themselves.
func (w *planner) leave(s state.ListedMember, reason reason.Reason, why string) *Decision {
	if !w.CanRemove(s) {
		return w.cannotRemove(s, reason, why)
	}
	if s.Entry.IsLearner {
		return act(action.RemoveMember{Name: s.Replica.Name, ID: s.Entry.ID}, reason, fmt.Sprintf("Removing learner %s: %s.", s, why))
	}
	if d := w.drain(s, reason, fmt.Sprintf("must be removed (%s)", why)); d != nil {
		return d
	}
	return act(action.RemoveMember{Name: s.Replica.Name, ID: s.Entry.ID}, reason, fmt.Sprintf("Removing %s: %s.", s, why))
}

// drain takes from a voter what others have to do in its place, step by step:
// its clients first, then leadership; nil when it has neither.
func (w *planner) drain(s state.ListedMember, reason reason.Reason, hasTo string) *Decision {
	if w.IsInQuorum(s) {
		switch s.Replica.Clients {
		case state.ClientsServed:
			if !w.othersServe(s) {
				return awaitListed(w.VotersOutOfQuorumExcept(s.Entry.ID), reason, fmt.Sprintf("%s %s, but no other voter serves clients yet.%s", s, hasTo, w.waitingFor(w.NotReadyVotersExcept(s))))
			}
			return act(action.LeaveService{Members: []etcd.MemberName{s.Replica.Name}}, reason, fmt.Sprintf("%s %s. Removing it from the client Service first.", s, hasTo))
		case state.ClientsLeaving:
			return wait(reason, fmt.Sprintf("%s %s. Waiting until no new clients are sent to it.", s, hasTo))
		case state.ClientsConnected:
			return act(action.DisconnectClients{Name: s.Replica.Name}, reason, fmt.Sprintf("%s %s. Moving its clients to other members.", s, hasTo))
		}
	}
	if w.Leader() != s.Entry.ID {
		return nil
	}
	if !s.IsRunning() {
		return wait(reason, fmt.Sprintf("%s %s, but it is the leader, and only the operator cannot reach it. Quorate waits until another member leads. Fix the network between the operator and its pod, or move leadership yourself: etcdctl move-leader <ID of another voter> --endpoints=<client URL of the leader>. etcdctl member list shows IDs and URLs.", s, hasTo))
	}
	return w.transferLeadership(s, reason, hasTo)
}

// waitingFor says what voters lack; nothing where there is none.
func (w *planner) waitingFor(entries []state.ListedMember) string {
	if len(entries) == 0 {
		return ""
	}
	return fmt.Sprintf(" Waiting for %s.", w.ExplainNotReady(entries))
}

// othersServe reports whether clients are sent to another voter, so that their
// Service does not become empty.
func (w *planner) othersServe(s state.ListedMember) bool {
	return slices.ContainsFunc(w.VotersInQuorumExcept(s.Entry.ID), func(o state.ListedMember) bool { return o.Replica.Clients == state.ClientsServed && o.Replica.Ready })
}

// cannotRemove says why a member that has to go cannot go yet. Of a lost one
// that is a person's matter: what it waits for does not come by itself.
func (w *planner) cannotRemove(s state.ListedMember, reasonCode reason.Reason, why string) *Decision {
	remaining := len(w.Voters()) - 1
	healthy := w.HealthyVotersExcept(s.Entry.ID)
	if remaining == 0 {
		return blocked(reason.MemberLost, fmt.Sprintf("%s: %s. It is the only voter, so it cannot be replaced. Restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md).", s, why))
	}
	if d := w.tooManyAlarms(); d != nil {
		return d
	}
	others := slices.DeleteFunc(w.Voters(), func(o state.ListedMember) bool {
		return o.Entry.ID == s.Entry.ID || slices.ContainsFunc(healthy, func(good state.ListedMember) bool { return good.Entry.ID == o.Entry.ID })
	})
	message := fmt.Sprintf("%s must be removed (%s). Quorate does that once it is safe. Other voters that are healthy: %d of %d, and %d are needed. Waiting for %s.",
		s, why, len(healthy), remaining, etcd.Quorum(remaining), w.ExplainNotReady(others))
	if w.LossEvidence(s) != "" && len(w.VotersOutOfQuorumExcept(s.Entry.ID)) > 0 {
		return w.withReplaceAdvice(others, blocked(reason.MemberLost, message))
	}
	return w.withReplaceAdvice(others, awaitListed(others, reasonCode, message))
}
