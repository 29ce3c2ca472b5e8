package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// target is how many members the cluster shall have by pods: one more than the
// spec says while members have to move to other volumes and none can be spared.
func (w *planner) target() int {
	if w.surges() {
		return w.Replicas + 1
	}
	return w.Replicas
}

// surges reports whether one member more is needed meanwhile: to move members
// to another StorageClass, or to replace the only one.
func (w *planner) surges() bool {
	for _, m := range w.FirstMembers(w.Replicas) {
		if w.wrongClass(m) || w.Replicas == 1 && w.mustBeReplaced(m) != "" {
			return true
		}
	}
	// The only member has left for another volume and is not back as a voter.
	return w.Replicas == 1 && w.Pods > 1 && len(w.Voters()) == 1 && w.Voters()[0].Ordinal == 1
}

// wrongClass reports whether a member's claim is of another StorageClass than
// the spec names, and new claims would be of that one.
func (w *planner) wrongClass(m state.Member) bool {
	return w.ClaimTemplateDiff == "" && w.StorageClass != "" && m.Claim != nil && !m.Claim.Deleting && m.Claim.Class != w.StorageClass
}

// mustBeReplaced says why a member that runs will not survive its next restart, or is
// to be replaced by a person's word; empty when neither is so.
func (w *planner) mustBeReplaced(m state.Member) string {
	entry, listed := w.Etcd.Members.ByPeerURL(m.PeerURL)
	switch {
	case m.Agent == nil || !listed:
		return ""
	case w.Replace == entry.ID:
		return "the annotation etcd.quorate.dev/replace asks for its replacement"
	case m.Claim == nil:
		return "its PVC is gone"
	case m.Claim.Deleting:
		return fmt.Sprintf("its PVC %q was deleted", m.Claim.Name)
	default:
		return ""
	}
}

// whyRemove says why a voter is to leave; empty when it stays.
func (w *planner) whyRemove(s state.ListedMember) string {
	if s.Replica == nil {
		return ""
	}
	if why := w.mustBeReplaced(*s.Replica); why != "" {
		return why
	}
	switch {
	case s.Ordinal >= w.Replicas && !w.surges(), s.Ordinal > w.Replicas:
		return fmt.Sprintf("spec.replicas is %d", w.Replicas)
	case w.wrongClass(*s.Replica):
		return fmt.Sprintf("its volume has StorageClass %q and the spec asks for %q", s.Replica.Claim.Class, w.StorageClass)
	default:
		return ""
	}
}

// removeMember takes away the next voter that has to leave: first those whose volume
// is to be replaced, then those beyond the size, the highest ordinal first, then those
// on another StorageClass while there is one voter more than the spec asks for.
func removeMember(w *planner) *Decision {
	if d := w.rejoinService(w.nextAway()); d != nil {
		return d
	}
	s, reason, ok := w.nextToRemove()
	if !ok {
		return nil
	}
	if t := w.cannotComeBack(s); t != nil {
		return w.postponeReplacement(s, t)
	}
	why := w.whyRemove(s)
	if d := w.compareFirst(s, reason, why); d != nil {
		return d
	}
	return w.leave(s, reason, why)
}

// nextToRemove picks the voter that leaves next. Of those that are replaced or beyond the size, one that
// can be spared comes first, so that an absent one does not hold up the others.
func (w *planner) nextToRemove() (state.ListedMember, reason.Reason, bool) {
	var replaced, beyond, moving []state.ListedMember
	voters := w.Voters()
	for i := len(voters) - 1; i >= 0; i-- {
		switch s := voters[i]; {
		case w.whyRemove(s) == "":
		case w.MayHaveUniqueKeys(s.Entry.ID) && w.Replace != s.Entry.ID: // they may be the right ones
		case state.LosesVolumeWithPod(*s.Replica):
			replaced = append([]state.ListedMember{s}, replaced...) // its data goes with its pod: before all others
		case w.mustBeReplaced(*s.Replica) != "":
			replaced = append(replaced, s)
		case s.Ordinal >= w.Replicas:
			beyond = append(beyond, s)
		default:
			moving = append(moving, s)
		}
	}
	n := len(voters)
	switch {
	case len(replaced) > 0 && n >= w.Replicas && n > 1:
		return w.firstRemovable(replaced), reason.ReplacingMember, true
	case w.HasHashMismatch(): // who leaves may have the right ones: see reportHashMismatch
		return state.ListedMember{}, "", false
	case len(beyond) > 0 && n > w.Replicas:
		return w.firstRemovable(beyond), reason.ScalingIn, true
	case len(moving) > 0 && n > w.Replicas:
		return moving[0], reason.MovingVolumes, true
	default:
		return state.ListedMember{}, "", false
	}
}

func (w *planner) firstRemovable(candidates []state.ListedMember) state.ListedMember {
	if s, found := list.First(candidates, w.CanRemove); found {
		return s
	}
	return candidates[0]
}
