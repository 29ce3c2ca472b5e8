package coldstart

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecordFinding brings the findings on the volumes up to date. A finding that is not late stops etcd, so the other rules
// then see a cluster without a quorum, in which no member is replaced.
func RecordFinding(c *state.Cluster) *decision.Decision {
	if d := holdFormerTimeline(c); d != nil {
		return d
	}
	if c.Record.Restore.InProgress() && c.Finding() != nil || c.FollowRecoveries(c.Record.ClusterID).ID != c.Record.ClusterID {
		return nil // The timeline is about to end.
	}

	finding, isRequested := c.JudgeData(), isStopRequested(c)
	if isRequested {
		finding = stopForRecovery(c, finding)
	}
	if finding == nil {
		return clearFindings(c)
	}

	// A volume that has just come back gets no finding before it is compared: it may be one of a quorum with the newest data.
	// A successor in the store has replaced every volume of the timeline.
	isReplaced := finding.Kind == memberapi.FindingSuperseded && finding.Witness == memberapi.WitnessStore
	outdated := list.Filter(c.MembersOfTimeline(), func(m state.Member) bool {
		own := m.Provenance().Finding
		isHeldBesideServing := finding.Late && own.Holds() && own.Alone
		if own == nil {
			return isReplaced || c.CanCompareData()
		}
		return *own != *finding && !isHeldBesideServing
	})
	reasonCode, cause := describeFinding(c, finding)
	d := writeFinding(outdated, finding, reasonCode, cause)
	if d != nil && finding.Holds() && !isRequested {
		d.Action = onlyBehindClosedGates(c, d.Action.(action.RecordFinding))
	}
	return d
}

// isStopRequested reports whether the user wants a new timeline from members that have a quorum.
func isStopRequested(c *state.Cluster) bool {
	request := c.RestoreRequest
	return request != nil && request.FromSurvivor && !c.IsRestoreCompleted(request) && c.HasQuorum()
}

// onlyBehindClosedGates makes the agents reject a finding if a gate has opened by itself since the observation.
func onlyBehindClosedGates(c *state.Cluster, a action.RecordFinding) action.RecordFinding {
	closedGates := list.Map(list.Filter(c.MembersOfTimeline(), state.Member.AwaitsOperator), state.AuthorizedMemberID)
	for i := range a.Writes {
		a.Writes[i].Request.ClosedGates = closedGates
	}
	return a
}

// stopForRecovery returns the finding that stops all members, because the user has chosen to keep their data as a new timeline.
func stopForRecovery(c *state.Cluster, judged *memberapi.Finding) *memberapi.Finding {
	if judged == nil && c.RecordedFinding() == nil {
		judged = c.Finding() // The marks of an earlier restore.
	}
	if judged == nil {
		return nil
	}
	finding := *judged
	finding.Late, finding.WasLate = false, judged.HasServed()
	return &finding
}

// clearFindings handles a cluster without a finding, in which only single volumes may be unfit.
func clearFindings(c *state.Cluster) *decision.Decision {
	members := c.MembersOfTimeline()

	if copies := list.Filter(members, func(m state.Member) bool { return m.IsCopy() && !m.Provenance().Holds() }); len(copies) > 0 && c.CanSpareCopies() {
		if slices.ContainsFunc(copies, c.MayBeMigrated) {
			return holdCopies(copies, reason.CheckingColdStart, "Keeping its etcd from running.")
		}
		return holdCopies(copies, reason.ReplacingMember, "Keeping its etcd from running, and replacing it from the other members.")
	}

	released := list.Filter(members, func(m state.Member) bool {
		own := m.Provenance().Finding
		isHeldAsCopy := own != nil && own.Alone && own.Kind == memberapi.FindingCopied
		// An original is held as a copy if it has come back while the finding was on its way, or is migrated.
		return own != nil && !own.Alone || isHeldAsCopy && (m.IsOriginal() || c.CopiesPrevail())
	})
	if len(released) == 0 {
		return nil
	}

	if outdated := list.Filter(released, func(m state.Member) bool { return hasConflictingLog(c, m) }); len(outdated) > 0 {
		alone := &memberapi.Finding{Kind: memberapi.FindingBehind, Witness: memberapi.WitnessVolumes, Alone: true}
		return writeFinding(outdated, alone, reason.ReplacingMember, fmt.Sprintf(
			"A quorum of members has the newest data again. %s was held on older data, and is replaced.", joinNames(outdated)))
	}
	return writeFinding(released, nil, reason.CheckingColdStart, fmt.Sprintf(
		"The cause for which the data of %s was held back is gone. Checking the data again.", joinNames(released)))
}

// hasConflictingLog reports whether a member whose finding has ended was held on older data. Its entries then conflict with those of
// the volumes that have come back. After a migration, none has come back.
func hasConflictingLog(c *state.Cluster, m state.Member) bool {
	own := m.Provenance().Finding
	if isOnlyCopied(own) && c.IsMigrationComplete() && c.IsLogOnHeldQuorum(m) {
		return false
	}
	return own.Holds() && !own.Alone && (own.Kind == memberapi.FindingCopied || own.Kind == memberapi.FindingBehind)
}

// isOnlyCopied reports whether a finding, which may be nil, says no more than that the volumes are copies.
func isOnlyCopied(finding *memberapi.Finding) bool {
	return finding != nil && finding.Kind == memberapi.FindingCopied
}

// holdCopies keeps copies from voting, because they have forgotten what they acknowledged. effect is a sentence.
func holdCopies(copies []state.Member, reasonCode reason.Reason, effect string) *decision.Decision {
	alone := &memberapi.Finding{Kind: memberapi.FindingCopied, Witness: memberapi.WitnessVolumes, Alone: true}
	return writeFinding(copies, alone, reasonCode, fmt.Sprintf("The volume of %s is a copy, and may lack acknowledged writes. %s", joinNames(copies), effect))
}

// holdFormerTimeline stops members that have started on volumes from before a restore or recovery that the status knows of.
// membership.ReportFormerTimeline reports them.
func holdFormerTimeline(c *state.Cluster) *decision.Decision {
	if c.Record.Restore.InProgress() || len(c.MembersOfTimeline()) > 0 {
		return nil
	}

	reverted := list.Filter(c.Members, func(m state.Member) bool { return c.IsOnFormerTimeline(m) && m.HasProvenance() && m.AwaitsCheck() })
	finding := &memberapi.Finding{
		Kind: memberapi.FindingSuperseded, Witness: memberapi.WitnessOperator, Successor: memberapi.Successor{Timeline: c.Record.ClusterID},
	}
	return writeFinding(reverted, finding, reason.WentBackInTime, fmt.Sprintf(
		"The data of %s is from a timeline that %s has replaced. Stopping etcd there.", joinNames(reverted), c.Record.ClusterID))
}

// writeFinding returns nil if there are no members. finding may be nil.
func writeFinding(members []state.Member, finding *memberapi.Finding, reasonCode reason.Reason, cause string) *decision.Decision {
	if len(members) == 0 {
		return nil
	}
	writes := list.Map(members, func(m state.Member) state.ProvenanceWrite {
		return m.ChangeProvenance(func(p *memberapi.Provenance) { p.Finding = finding })
	})
	return decision.Act(action.RecordFinding{Writes: writes}, reasonCode, cause)
}

// RecordIdentity writes onto each volume which PersistentVolume it is, so that a copy can be told from it later. It also tells
// the agents whether to wait longer for a store. It leaves members alone until they serve.
func RecordIdentity(c *state.Cluster) *decision.Decision {
	var writes []state.ProvenanceWrite
	for _, m := range c.MembersOfTimeline() {
		if !m.IsRunning() || m.AwaitsCheck() || m.PVC == nil || m.PVC.Deleting || m.IsCopy() {
			continue
		}

		recorded, identity := m.Provenance(), m.PVC.Volume
		if !m.Agent.Volume.KeepsNode {
			identity.Node = ""
		}
		if identity.Name == "" || identity.Name == recorded.Identity.Name && identity.Handle == "" { // The operator may not read the volume now.
			identity = recorded.Identity
		}
		if identity != recorded.Identity || c.HasStore != recorded.HasStore {
			writes = append(writes, m.ChangeProvenance(func(p *memberapi.Provenance) { p.Identity, p.HasStore = identity, c.HasStore }))
		}
	}

	if len(writes) == 0 {
		return nil
	}
	return decision.Act(action.RecordIdentity{Writes: writes}, reason.MarkingVolumes, fmt.Sprintf(
		"Recording the identity of the volumes of %s, so that a copy is recognized, and whether the cluster has a store.", list.Join(action.WrittenMembers(writes))))
}

func joinNames(members []state.Member) string { return list.Join(state.MemberNames(members)) }
