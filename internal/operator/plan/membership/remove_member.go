package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// sizeWithSurge returns the number of members that the cluster should have now. That is spec.replicas, plus one while
// members must move to new volumes and none can be spared.
func (p *planner) sizeWithSurge() int {
	if p.needsSurge() && (p.Replicas == 1 || !p.holdsPlannedChanges()) { // The only member needs a second one for a repair.
		return p.Replicas + 1
	}
	return p.attainableSize()
}

// needsSurge reports whether a temporary extra member is needed, to move members to another StorageClass or to replace
// the only member.
func (p *planner) needsSurge() bool {
	for _, m := range p.FirstMembers(p.Replicas) {
		if p.hasWrongStorageClass(m) || p.Replicas == 1 && p.replacementCause(m) != "" {
			return true
		}
	}
	// The only member was removed to get a new volume, and is not a voter again yet.
	return p.Replicas == 1 && p.StatefulSetReplicas > 1 && len(p.Voters()) == 1 && p.Voters()[0].Ordinal == 1
}

// hasWrongStorageClass reports whether a PVC's StorageClass differs from the spec, and a new PVC would get the right one.
func (p *planner) hasWrongStorageClass(m state.Member) bool {
	return p.ClaimTemplateDiff == "" && m.PVC != nil && !m.PVC.Deleting && !p.AcceptsStorageClass(m.PVC.StorageClass)
}

// replacementCause explains why a reachable member must be replaced: the user asks for it, or its data would not
// survive a restart. It returns "" otherwise.
func (p *planner) replacementCause(m state.Member) string {
	entry, listed := p.Etcd.Members.ByPeerURL(m.PeerURL)
	switch {
	case m.Agent == nil || !listed:
		return ""
	case p.MemberToReplace == entry.ID:
		return "the annotation etcd.quorate.dev/replace asks for its replacement"
	case m.PVC == nil:
		return "its PVC is gone"
	case m.PVC.Deleting:
		return fmt.Sprintf("its PVC %q was deleted", m.PVC.Name)
	default:
		return ""
	}
}

// removalCause explains why a voter must be removed, or returns "" if it stays.
func (p *planner) removalCause(voter state.ListedMember) string {
	if voter.Replica == nil {
		return ""
	}
	if cause := p.replacementCause(*voter.Replica); cause != "" {
		return cause
	}
	switch {
	case voter.Ordinal >= p.Replicas && !p.needsSurge(), voter.Ordinal > p.Replicas:
		return fmt.Sprintf("spec.replicas is %d", p.Replicas)
	case p.hasWrongStorageClass(*voter.Replica):
		return fmt.Sprintf("its volume has StorageClass %q and the spec asks for %q", voter.Replica.PVC.StorageClass, p.StorageClass)
	default:
		return ""
	}
}

// removeMember drains and removes the next voter. Voters that must be replaced come first. Voters beyond spec.replicas
// follow, the highest ordinal first. Voters on the wrong StorageClass come last, and only while there are more voters
// than spec.replicas.
func removeMember(p *planner) *Decision {
	if d := p.rejoinService(p.nextVoterToDrain()); d != nil {
		return d
	}
	voter, reasonCode, ok := p.nextToRemove()
	if !ok {
		return nil
	}
	if problem := p.replacementProblem(voter); problem != nil {
		return p.postponeReplacement(voter, problem)
	}
	cause := p.removalCause(voter)
	if d := p.compareBeforeRemoval(voter, reasonCode, cause); d != nil {
		return d
	}
	return p.drainAndRemove(voter, reasonCode, cause)
}

// removalCandidates groups the voters that should leave by cause, each group in the order of removal.
func (p *planner) removalCandidates() (toReplace, excess, toMigrate []state.ListedMember) {
	voters := p.Voters()
	for i := len(voters) - 1; i >= 0; i-- {
		switch voter := voters[i]; {
		case p.removalCause(voter) == "":
		case p.MayHaveUniqueKeys(voter.Entry.ID) && p.MemberToReplace != voter.Entry.ID: // Its keys may be the correct ones.
		case state.LosesVolumeWithPod(*voter.Replica):
			toReplace = append([]state.ListedMember{voter}, toReplace...) // Most urgent: its data is lost when its pod stops.
		case p.replacementCause(*voter.Replica) != "":
			toReplace = append(toReplace, voter)
		case voter.Ordinal >= p.Replicas:
			excess = append(excess, voter)
		default:
			toMigrate = append(toMigrate, voter)
		}
	}
	return toReplace, excess, toMigrate
}

// nextToRemove returns the voter to remove next. For a replacement or a scale-in, it prefers a voter that can be
// removed safely now, so that an unavailable voter does not delay the rest.
func (p *planner) nextToRemove() (state.ListedMember, reason.Reason, bool) {
	toReplace, excess, toMigrate := p.removalCandidates()
	voterCount := len(p.Voters())
	switch {
	case len(toReplace) > 0 && voterCount >= p.attainableSize() && voterCount > 1:
		return p.firstRemovable(toReplace), reason.ReplacingMember, true
	case p.HasHashMismatch(): // The removed voter might have the correct keys. See reportHashMismatch.
		return state.ListedMember{}, "", false
	case p.holdsPlannedChanges():
		return state.ListedMember{}, "", false
	case len(excess) > 0 && voterCount > p.Replicas:
		return p.firstRemovable(excess), reason.ScalingIn, true
	case len(toMigrate) > 0 && voterCount > p.Replicas:
		return toMigrate[0], reason.MovingVolumes, true
	default:
		return state.ListedMember{}, "", false
	}
}

// firstRemovable returns the first candidate that can be removed safely, or else the first candidate.
func (p *planner) firstRemovable(candidates []state.ListedMember) state.ListedMember {
	if voter, found := list.First(candidates, p.CanRemove); found {
		return voter
	}
	return candidates[0]
}
