package coldstart

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportHeldCluster explains why a cluster with a finding serves no client, and what each way out loses.
func ReportHeldCluster(c *state.Cluster) *decision.Decision {
	finding := c.Finding()
	if !finding.Holds() || c.IsServing() || c.Record.Restore.InProgress() {
		return nil
	}
	if finding.Kind != memberapi.FindingCopied {
		d := reportFinding(c, finding)
		if returned := findReturnedMembers(c); len(returned) > 0 {
			d.Note(fmt.Sprintf("etcd runs on %s. The data is checked again when the running members are a quorum", joinNames(returned)))
		}
		return d.Note(describeSilentStore(c))
	}

	if c.IsMigrationOpen() {
		return reportOpenMigration(c)
	}
	if c.LacksRecordedStore() {
		return decision.Blocked(reason.VolumesCopied, describeCopies(c), advice.ApplyFormerSchedule, advice.AcceptVolumes.Proven()).
			Note("The cluster had a store, which may have newer data, and now no EtcdBackupSchedule names one. No client is served until that store has answered")
	}

	problem := c.StoreCheck.Problem
	if !c.AwaitsStore() || problem == nil {
		return decision.Wait(reason.VolumesCopied, describeCopies(c)).Note(describeDelayOfFork(c))
	}
	return decision.Blocked(reason.VolumesCopied, describeCopies(c), problem.Advice...).Advise(advice.AcceptVolumes.Proven()).
		Note("No client is served until the store answers, because it may have newer data", problem.Message)
}

func describeDelayOfFork(c *state.Cluster) string {
	const text = "No client is served until they have started a new timeline. They do that by themselves"
	switch silent := findSilentMembers(c); {
	case c.AwaitsStore():
		return text + " if the store answers that it has no newer data"
	case len(silent) > 0:
		return text + " when all members answer, because one may have newer data. " + state.NotReadyMessages(silent)
	default:
		return text + ", unless original volumes have come back"
	}
}

// describeSilentStore returns "" unless the store has failed to answer the current question.
func describeSilentStore(c *state.Cluster) string {
	if problem := c.StoreCheck.Problem; problem != nil && c.AwaitsStore() {
		return problem.Message
	}
	return ""
}

// findReturnedMembers returns the members of a held cluster that run, because their volumes do not have the finding.
func findReturnedMembers(c *state.Cluster) []state.Member {
	return list.Filter(c.MembersOfTimeline(), func(m state.Member) bool { return m.Agent.Etcd != nil && !m.Provenance().Holds() })
}

// ReportLateFinding reports a finding about a cluster that serves. It comes after the repairs, so that the cluster keeps serving.
func ReportLateFinding(c *state.Cluster) *decision.Decision {
	finding := c.Finding()
	if finding == nil || c.Record.Restore.InProgress() {
		return nil
	}
	return reportFinding(c, finding)
}

// FindingNote keeps a finding visible while an earlier rule waits.
func FindingNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	finding := c.Finding()
	if finding == nil || c.Record.Restore.InProgress() || c.RestoreRequest != nil {
		return n
	}

	switch report := reportFinding(c, finding); {
	case d.Reason == report.Reason:
	case finding.Holds() && finding.Kind == memberapi.FindingCopied: // The decision says what the new timeline waits for.
		n.Message = n.Note(describeCopies(c), "No client is served until they have started a new timeline")
	default:
		n.Message, n.Blocks = report.Message.AsNote(), true
	}
	return n
}

// UncheckedNote says that a serving cluster has not been compared with its store.
func UncheckedNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	if c.AwaitsStore() && c.IsServing() && c.Finding() == nil {
		n.Message = n.Note("Since its last start, the cluster has not been compared with its store, which may have newer data", describeSilentStore(c))
	}
	return n
}

// reportFinding returns the evidence, its effect on clients, and the choices.
func reportFinding(c *state.Cluster, finding *memberapi.Finding) *decision.Decision {
	reasonCode, cause := describeFinding(c, finding)
	d := decision.Blocked(reasonCode, cause, listChoices(c, finding)...)
	if finding.Late || isSettled(c) {
		d.Message.Advice = list.Map(d.Message.Advice, advice.Advice.Proven)
	} else {
		d.IfLasting()
	}

	if finding.Holds() {
		return d.Note("No client is served, and scheduled backups are paused")
	}
	return d.Note("The cluster was already serving when Quorate found this, so Quorate does not stop it. Scheduled backups are paused. " +
		"Before you choose, stop the clients that write, and save their new writes with a backup")
}

// isSettled is false while the next observation may end a finding, or find the member that has the missing writes.
func isSettled(c *state.Cluster) bool {
	return len(findReturnedMembers(c))+len(findSilentMembers(c)) == 0
}

func findSilentMembers(c *state.Cluster) []state.Member {
	return list.Filter(c.ExpectedMembers(), func(m state.Member) bool { return m.Agent == nil })
}

// DescribeFinding returns whole sentences with the evidence for the cluster's finding, or "" if it has none.
func DescribeFinding(c *state.Cluster) (evidence string) {
	if finding := c.Finding(); finding != nil {
		_, evidence = describeFinding(c, finding)
	}
	return evidence
}

// describeFinding returns the reason, and whole sentences with the evidence and with the writes that each side lacks.
func describeFinding(c *state.Cluster, finding *memberapi.Finding) (reason.Reason, string) {
	switch finding.Kind {
	case memberapi.FindingCopied:
		return reason.VolumesCopied, describeCopies(c)
	case memberapi.FindingRetained:
		return reason.VolumesRetained, describeRetainedVolumes(c, finding)
	case memberapi.FindingBehind:
		return reason.WentBackInTime, describeMissingWrites(c, finding)
	default:
		return reason.Superseded, describeSuccessor(c, finding)
	}
}

func describeCopies(c *state.Cluster) string {
	const consequence = "A copy lacks all later writes, whose revisions clients may have seen."
	if copies := list.Filter(c.Members, state.Member.IsCopy); len(copies) > 0 {
		return fmt.Sprintf("The data of %s is on copied volumes, as from snapshots, and too few originals are left. %s", joinNames(copies), consequence)
	}
	return "The cluster has started on copies of its volumes. " + consequence
}

func describeMissingWrites(c *state.Cluster, finding *memberapi.Finding) string {
	const cause = "Probably volumes were reverted to older copies."
	if holders := findHolders(c, finding); len(holders) > 0 {
		return fmt.Sprintf("The cluster went back in time: revision %d is only on %s, and the other members have elected a leader on older data. %s",
			finding.NewestRevision, joinNames(holders), cause)
	}
	if finding.Witness == memberapi.WitnessMember {
		return fmt.Sprintf("The cluster went back in time: a member had revision %d, and the others have elected a leader on older data. %s",
			finding.NewestRevision, cause)
	}

	witness := "the operator has seen"
	if finding.Witness == memberapi.WitnessStore {
		witness = "its store has"
	}
	text := fmt.Sprintf("The cluster went back in time: its volumes had revision %d at the start, and %s revision %d. %s "+
		"They lack the writes of revisions %d to %d.",
		finding.Revision, witness, finding.NewestRevision, cause, finding.Revision+1, finding.NewestRevision)

	switch answer := c.StoreCheck.Answer; {
	case finding.HasServed():
		return text + " Clients were served since, and their writes use these revisions again."
	case answer == nil || finding.Witness == memberapi.WitnessStore:
		return text
	case answer.Revision > finding.Revision:
		return text + fmt.Sprintf(" The store has those up to %d.", answer.Revision)
	default:
		return text + " The store has none of them."
	}
}

func describeSuccessor(c *state.Cluster, finding *memberapi.Finding) string {
	successor := finding.Successor
	if successor.Timeline == 0 {
		restore := "An in-place restore"
		if marked, found := c.SupersededMember(); found {
			restore = fmt.Sprintf("EtcdRestore %q", c.Supersession(marked).Name)
		}
		return restore + " has moved the cluster from these volumes to others. They have the data from before it, and none of the later writes."
	}

	text := fmt.Sprintf("Timeline %s has taken the place of this cluster's timeline %s", successor.Timeline, c.Record.ClusterID)
	if successor.BeganUnix > 0 {
		text += " at " + successor.FormatBeginning()
	}
	if successor.Cluster != "" {
		text += ". It writes to the store as " + successor.Cluster + ", as after a failover or a move"
	}

	text += ". These volumes lack its writes"
	if writes := countSuccessorWrites(finding); writes > 0 {
		text += fmt.Sprintf(". The store has %d of them, and there may be more", writes)
	}
	if finding.Witness == memberapi.WitnessStore && !c.StoreDemandsSignature {
		text += ". The evidence is unsigned, so whoever may write to this cluster's directory in the store could have made it"
	}
	if successor.BeganUnix > 0 && c.WasWrittenAfter(successor.BeganUnix) {
		text += ". This cluster still had writes after that timeline had begun"
	}

	switch text += "."; {
	case successor.ForkRevision == 0 || finding.Revision == 0:
		return text
	case successor.ForkRevision < finding.Revision:
		return text + fmt.Sprintf(" Only they have revisions %d to %d of timeline %s.", successor.ForkRevision+1, finding.Revision, c.Record.ClusterID)
	case finding.HasServed():
		return text
	default:
		return text + fmt.Sprintf(" Timeline %s has every write that they have.", successor.Timeline)
	}
}
