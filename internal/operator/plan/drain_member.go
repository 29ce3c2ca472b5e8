package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// leave takes one member off the member list, step by step: clients first,
// then leadership, then the membership itself. Nothing of it begins while the
// voters that would remain are no quorum of themselves.
func (w *world) leave(s listedMember, reason Reason, why string) *Decision {
	if !w.canBeRemoved(s) {
		return w.cannotRemove(s, reason, why)
	}
	if s.entry.IsLearner {
		return act(RemoveMember{s.at.Name, s.entry.ID}, reason, fmt.Sprintf("Removing learner %s: %s.", s, why))
	}
	if d := w.drain(s, reason, fmt.Sprintf("must be removed (%s)", why)); d != nil {
		return d
	}
	return act(RemoveMember{s.at.Name, s.entry.ID}, reason, fmt.Sprintf("Removing %s: %s.", s, why))
}

// drain takes from a voter what others have to do in its place, step by step:
// its clients first, then leadership; nil when it has neither.
func (w *world) drain(s listedMember, reason Reason, hasTo string) *Decision {
	if w.inQuorum(s) {
		switch s.at.Clients {
		case ClientsServed:
			if !w.othersServe(s) {
				return awaitListed(w.outOfQuorum(s.entry.ID), reason, fmt.Sprintf("%s %s, but no other voter serves clients yet.%s", s, hasTo, w.waitingFor(w.notReady(s))))
			}
			return act(LeaveService{[]etcd.MemberName{s.at.Name}}, reason, fmt.Sprintf("%s %s. Removing it from the client Service first.", s, hasTo))
		case ClientsLeaving:
			return wait(reason, fmt.Sprintf("%s %s. Waiting until no new clients are sent to it.", s, hasTo))
		case ClientsConnected:
			return act(DisconnectClients{s.at.Name}, reason, fmt.Sprintf("%s %s. Moving its clients to other members.", s, hasTo))
		}
	}
	if w.Leader() != s.entry.ID {
		return nil
	}
	if !s.runs() {
		return wait(reason, fmt.Sprintf("%s %s, but it is the leader, and only the operator cannot reach it. Quorate waits until another member leads. Fix the network between the operator and its pod, or move leadership yourself: etcdctl move-leader <ID of another voter> --endpoints=<client URL of the leader>. etcdctl member list shows IDs and URLs.", s, hasTo))
	}
	return w.transferLeadership(s, reason, hasTo)
}

// waitingFor says what voters lack; nothing where there is none.
func (w *world) waitingFor(entries []listedMember) string {
	if len(entries) == 0 {
		return ""
	}
	return fmt.Sprintf(" Waiting for %s.", w.whyNotReady(entries))
}

// othersServe reports whether clients are sent to another voter, so that their
// Service does not become empty.
func (w *world) othersServe(s listedMember) bool {
	return slices.ContainsFunc(w.inQuorumWithout(s.entry.ID), func(o listedMember) bool { return o.at.Clients == ClientsServed && o.at.Ready })
}

// cannotRemove says why a member that has to go cannot go yet. Of a lost one
// that is a person's matter: what it waits for does not come by itself.
func (w *world) cannotRemove(s listedMember, reason Reason, why string) *Decision {
	remaining := len(w.voters()) - 1
	healthy := w.healthyWithout(s.entry.ID)
	if remaining == 0 {
		return blocked(ReasonMemberLost, fmt.Sprintf("%s: %s. It is the only voter, so it cannot be replaced. Restore a backup: apply an EtcdRestore with spec.source: backup (docs/restore.md).", s, why))
	}
	if d := w.tooManyAlarms(); d != nil {
		return d
	}
	others := slices.DeleteFunc(w.voters(), func(o listedMember) bool {
		return o.entry.ID == s.entry.ID || slices.ContainsFunc(healthy, func(good listedMember) bool { return good.entry.ID == o.entry.ID })
	})
	message := fmt.Sprintf("%s must be removed (%s). Quorate does that once it is safe. Other voters that are healthy: %d of %d, and %d are needed. Waiting for %s.%s",
		s, why, len(healthy), remaining, etcd.Quorum(remaining), w.whyNotReady(others), w.replaceAdvice(others))
	if w.loss(s) != "" && len(w.outOfQuorum(s.entry.ID)) > 0 {
		return blocked(ReasonMemberLost, message)
	}
	return awaitListed(others, reason, message)
}
