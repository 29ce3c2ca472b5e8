package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportRewind reports that the cluster has lost committed writes, or that one member says so. It comes after the
// repairs, because the restore that ends it needs a pod for every member.
func ReportRewind(c *state.Cluster) *decision.Decision {
	if !c.HasTwoHistories() {
		return nil
	}
	holders := list.Join(state.MemberNames(list.Filter(c.Members, func(m state.Member) bool { return c.MayHoldLostWrites(&m) })))
	var d *decision.Decision
	if c.Record.Rewind == nil {
		d = decision.Blocked(reason.MemberDiverged, fmt.Sprintf("%s reports committed writes that the other members have overwritten. "+
			"No second member confirms them. If the report is true, a volume was reverted to an older copy", holders))
	} else {
		d = decision.Blocked(reason.WentBackInTime, fmt.Sprintf("The cluster went back in time: it had reached revision %d, and then continued from older data. "+
			"Probably a volume was reverted to an older copy. Acknowledged writes may be lost, and their revisions are used again", c.Record.Rewind.Revision))
	}
	if holders != "" {
		d.Note(fmt.Sprintf("Quorate does not replace %s, which may still have the lost writes", holders)).Advise(advice.SaveLostWrites.With("pods", holders))
	}
	return d.Advise(advice.StartNewTimeline.Proven())
}

// RewindNote keeps a recorded rewind visible while an earlier rule waits, unless a fork is already ending it.
func RewindNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	if c.Record.Rewind != nil && d.Reason != reason.WentBackInTime && !c.Record.Restore.InProgress() {
		n.Message, n.Blocks = ReportRewind(c).Message.AsNote(), true
	}
	return n
}

// checkHoldsNoLostWrites blocks the removal of a member that may have the last copy of lost writes, unless the user has
// declared it lost.
func checkHoldsNoLostWrites(c *state.Cluster, member state.ListedMember) *decision.Decision {
	if c.MemberToReplace == member.Entry.ID || !c.MayHoldLostWrites(member.Replica) {
		return nil
	}
	return ReportRewind(c).Advise(decision.WithMember(advice.ReplaceWrongMember, member).Proven())
}

// ReportFormerTimeline reports that all data is from before the last fork. While any member may still have the current
// timeline, the other volumes are just wrong ones; see lifecycle.AdoptExistingData.
func ReportFormerTimeline(c *state.Cluster) *decision.Decision {
	if !c.IsFormed() || c.Record.Restore.InProgress() {
		return nil
	}
	// A halted member was left behind by a recovery from a survivor.
	reverted := list.Filter(c.Members, func(m state.Member) bool { return c.IsOnFormerTimeline(m) && m.Agent.Volume.Halted == "" })
	mayBeCurrent := func(m state.Member) bool { return m.Agent == nil || m.HasFormedVolume() && !c.IsOnFormerTimeline(m) }
	if len(reverted) == 0 || slices.ContainsFunc(c.ExpectedMembers(), mayBeCurrent) {
		return nil
	}
	return decision.Blocked(reason.WentBackInTime, fmt.Sprintf(
		"The cluster went back in time: the data of %s is from timeline %s, which a restore or recovery has ended. "+
			"No member has the writes of timeline %s",
		list.Join(state.MemberNames(reverted)), reverted[0].Agent.Volume.Authorization.ClusterID, c.Record.ClusterID),
		advice.ReturnVolume, c.RestoreAdvice().Proven())
}
