package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// sizeWithSurge returns the number of members that the cluster should have now. That is spec.replicas, plus one while
// members must move to new volumes and none can be spared.
func sizeWithSurge(c *state.Cluster) int {
	if needsSurge(c) && (c.Replicas == 1 || !c.HoldsPlannedChanges()) { // The only member needs a second one for a repair.
		return c.Replicas + 1
	}
	return c.AttainableSize()
}

// needsSurge reports whether a temporary extra member is needed, to move members to another StorageClass or to replace
// the only member.
func needsSurge(c *state.Cluster) bool {
	for _, m := range c.FirstMembers(c.Replicas) {
		if c.HasWrongStorageClass(m) || c.Replicas == 1 && replacementCause(c, m) != "" {
			return true
		}
	}
	// The only member was removed to get a new volume, and is not a voter again yet.
	return c.Replicas == 1 && c.StatefulSetReplicas > 1 && len(c.Voters()) == 1 && c.Voters()[0].Ordinal == 1
}

// replacementCause explains why a reachable member must be replaced: the user asks for it, or its data would not
// survive a restart. It returns "" otherwise.
func replacementCause(c *state.Cluster, m state.Member) string {
	entry, listed := c.Etcd.Members.ByPeerURL(m.PeerURL)
	switch {
	case m.Agent == nil || !listed:
		return ""
	case c.MemberToReplace == entry.ID:
		return "the annotation etcd.quorate.dev/replace asks for its replacement"
	case m.PVC == nil:
		return "its PVC is gone"
	case m.PVC.Deleting:
		return fmt.Sprintf("its PVC %q was deleted", m.PVC.Name)
	default:
		return ""
	}
}

// RemovalCause explains why a voter must be removed, or returns "" if it stays.
func RemovalCause(c *state.Cluster, voter state.ListedMember) string {
	if voter.Replica == nil {
		return ""
	}
	if cause := replacementCause(c, *voter.Replica); cause != "" {
		return cause
	}
	switch {
	case voter.Ordinal >= c.Replicas && !needsSurge(c), voter.Ordinal > c.Replicas:
		return fmt.Sprintf("spec.replicas is %d", c.Replicas)
	case c.HasWrongStorageClass(*voter.Replica):
		return fmt.Sprintf("its volume has StorageClass %q and the spec asks for %q", voter.Replica.PVC.StorageClass, c.StorageClass)
	default:
		return ""
	}
}

// RemoveMember drains and removes the next voter. Voters that must be replaced come first. Voters beyond spec.replicas
// follow, the highest ordinal first. Voters on the wrong StorageClass come last, and only while there are more voters
// than spec.replicas.
func RemoveMember(c *state.Cluster) *decision.Decision {
	voter, reasonCode, ok := NextToRemove(c)
	if !ok {
		return nil
	}
	if problem := objects.ReplacementProblem(c, voter); problem != nil {
		return objects.PostponeReplacement(c, voter, problem)
	}
	cause := RemovalCause(c, voter)
	if d := compareBeforeRemoval(c, voter, reasonCode, cause); d != nil {
		return d
	}
	return drainAndRemove(c, voter, reasonCode, cause)
}

// removalCandidates groups the voters that should leave by cause, each group in the order of removal.
func removalCandidates(c *state.Cluster) (toReplace, excess, toMigrate []state.ListedMember) {
	for _, voter := range slices.Backward(c.Voters()) {
		switch {
		case RemovalCause(c, voter) == "":
		case c.MayHaveUniqueKeys(voter.Entry.ID) && c.MemberToReplace != voter.Entry.ID: // Its keys may be the correct ones.
		case state.LosesVolumeWithPod(*voter.Replica):
			toReplace = append([]state.ListedMember{voter}, toReplace...) // Most urgent: its data is lost when its pod stops.
		case replacementCause(c, *voter.Replica) != "":
			toReplace = append(toReplace, voter)
		case voter.Ordinal >= c.Replicas:
			excess = append(excess, voter)
		default:
			toMigrate = append(toMigrate, voter)
		}
	}
	return toReplace, excess, toMigrate
}

// NextToRemove returns the voter to remove next. For a replacement or a scale-in, it prefers a voter that can be
// removed safely now, so that an unavailable voter does not delay the rest.
func NextToRemove(c *state.Cluster) (state.ListedMember, reason.Reason, bool) {
	toReplace, excess, toMigrate := removalCandidates(c)
	voterCount := len(c.Voters())
	switch {
	case len(toReplace) > 0 && voterCount >= c.AttainableSize() && voterCount > 1:
		return firstRemovable(c, toReplace), reason.ReplacingMember, true
	case c.HasHashMismatch(): // The removed voter might have the correct keys. See ReportHashMismatch.
		return state.ListedMember{}, "", false
	case c.HoldsPlannedChanges():
		return state.ListedMember{}, "", false
	case len(excess) > 0 && voterCount > c.Replicas:
		return firstRemovable(c, excess), reason.ScalingIn, true
	case len(toMigrate) > 0 && voterCount > c.Replicas:
		return toMigrate[0], reason.MovingVolumes, true
	default:
		return state.ListedMember{}, "", false
	}
}

// firstRemovable returns the first candidate that can be removed safely, or else the first candidate.
func firstRemovable(c *state.Cluster, candidates []state.ListedMember) state.ListedMember {
	if voter, found := list.First(candidates, c.CanRemove); found {
		return voter
	}
	return candidates[0]
}
