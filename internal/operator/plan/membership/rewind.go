package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const rewindGuide = "https://github.com/quorate/quorate/blob/main/docs/restore.md#after-a-volume-was-reverted"

// reportRewind reports that the cluster has lost committed writes, or that one member says so. It comes after the
// repairs, because the restore that ends it needs a pod for every member.
func reportRewind(p *planner) *Decision {
	if !p.HasTwoHistories() {
		return nil
	}
	holders := list.Join(state.MemberNames(list.Filter(p.Members, func(m state.Member) bool { return p.MayHoldLostWrites(&m) })))
	advice := "Start a new timeline, so that clients notice: make an EtcdBackup, and restore it or an earlier one in place with an EtcdRestore (" +
		rewindGuide + ")."
	if holders != "" {
		advice = fmt.Sprintf("Quorate does not replace %s, which may still have the lost writes. Save them now with etcdctl snapshot save. %s", holders, advice)
	}
	if p.Record.Rewind == nil {
		return blocked(reason.MemberDiverged, fmt.Sprintf(
			"%s reports committed writes that the other members have overwritten. No second member confirms them. "+
				"If the report is true, a volume was reverted to an older copy. %s", holders, advice))
	}
	return blocked(reason.WentBackInTime, fmt.Sprintf(
		"The cluster went back in time: it had reached revision %d, and then continued from older data. "+
			"Probably a volume was reverted to an older copy. Acknowledged writes may be lost, and their revisions are used again. %s",
		p.Record.Rewind.Revision, advice))
}

// addRewindNote keeps a recorded rewind visible while an earlier rule waits, unless a fork is already ending it.
func (p *planner) addRewindNote(d Decision) Decision {
	if p.Record.Rewind != nil && d.Reason != reason.WentBackInTime && !p.Record.Restore.InProgress() {
		d.Outcome, d.Message = OutcomeBlocked, d.Message+" "+reportRewind(p).Message
	}
	return d
}

// checkHoldsNoLostWrites blocks the removal of a member that may have the last copy of lost writes, unless the user has
// declared it lost.
func (p *planner) checkHoldsNoLostWrites(member state.ListedMember) *Decision {
	if p.MemberToReplace == member.Entry.ID || !p.MayHoldLostWrites(member.Replica) {
		return nil
	}
	d := reportRewind(p)
	d.Message += fmt.Sprintf(" The removal of %s is on hold. To give up its data, annotate the EtcdCluster with etcd.quorate.dev/replace=%s.",
		member, member.Entry.ID)
	return d
}

// reportFormerTimeline reports that all data is from before the last fork. While any member may still have the current
// timeline, the other volumes are just wrong ones; see adoptExistingData.
func reportFormerTimeline(p *planner) *Decision {
	if !p.IsFormed() || p.Record.Restore.InProgress() {
		return nil
	}
	// A halted member was left behind by a recovery from a survivor.
	reverted := list.Filter(p.Members, func(m state.Member) bool { return p.IsOnFormerTimeline(m) && m.Agent.Volume.Halted == "" })
	mayBeCurrent := func(m state.Member) bool { return m.Agent == nil || m.HasFormedVolume() && !p.IsOnFormerTimeline(m) }
	if len(reverted) == 0 || slices.ContainsFunc(p.ExpectedMembers(), mayBeCurrent) {
		return nil
	}
	return blocked(reason.WentBackInTime, fmt.Sprintf(
		"The cluster went back in time: the data of %s is from timeline %s, which a restore or recovery has ended. "+
			"No member has the writes of timeline %s. Put the newer volumes back, or restore an existing backup in place with an EtcdRestore (%s).",
		list.Join(state.MemberNames(reverted)), reverted[0].Agent.Volume.Authorization.ClusterID, p.Record.ClusterID, rewindGuide))
}
