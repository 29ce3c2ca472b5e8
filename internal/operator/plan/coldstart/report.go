package coldstart

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportHeldCluster explains why a cluster with a finding serves no client, and what each way out loses.
func ReportHeldCluster(c *state.Cluster) *decision.Decision {
	finding := c.Finding()
	if finding == nil || c.IsServing() || c.Record.Restore.InProgress() {
		return nil
	}
	if finding.Kind != memberapi.FindingCopied || finding.Late {
		return reportFinding(c, finding).Note("No client is served, and scheduled backups are paused")
	}

	_, cause := describeFinding(c, finding)
	problem := c.StoreCheck.Problem
	if !c.AwaitsStore() || problem == nil {
		return decision.Wait(reason.VolumesCopied, cause).Note("They start a new timeline, unless the store or another member has newer data")
	}
	return decision.Blocked(reason.VolumesCopied, cause+" The store may have newer data, but does not answer: "+problem.Message, problem.Advice...).
		Advise(advice.AcceptVolumes.Proven()).Note("No client is served until it does")
}

// AwaitCheck keeps all later rules from changing a cluster whose data is not checked yet.
func AwaitCheck(c *state.Cluster) *decision.Decision {
	if !c.IsCold() {
		return nil
	}

	d := decision.Wait(reason.CheckingColdStart, "All members have started again. Quorate checks that they have the newest data before it admits clients.")
	if c.AwaitsStore() {
		d.Note("It asks the store. Without an answer, the members serve after 30 seconds, or after three minutes if they were down for long")
	}
	if problem := c.StoreCheck.Problem; problem != nil {
		d.Note("The store does not answer: " + problem.Message).Advise(problem.Advice...)
	}
	return d
}

// ReportLateFinding reports a finding about a cluster that serves. It comes after the repairs, so that the cluster keeps serving.
func ReportLateFinding(c *state.Cluster) *decision.Decision {
	finding := c.Finding()
	if finding == nil || c.Record.Restore.InProgress() {
		return nil
	}
	return reportFinding(c, finding).Note("The cluster was already serving when Quorate found this, so it keeps serving. Scheduled backups are paused")
}

// FindingNote keeps a finding visible while an earlier rule waits.
func FindingNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	finding := c.Finding()
	if finding == nil || c.Record.Restore.InProgress() || c.RestoreRequest != nil || c.ForksCopies() {
		return n
	}
	if report := reportFinding(c, finding); d.Reason != report.Reason {
		n.Message, n.Blocks = report.Message.AsNote(), true
	}
	return n
}

// UncheckedNote says that a serving cluster has not been compared with its store.
func UncheckedNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	if problem := c.StoreCheck.Problem; problem != nil && c.AwaitsStore() && c.IsServing() {
		n.Message = n.Note("Since its last start, the cluster could not be compared with its store: " + problem.Message)
	}
	return n
}

func reportFinding(c *state.Cluster, finding *memberapi.Finding) *decision.Decision {
	reasonCode, cause := describeFinding(c, finding)
	return decision.Blocked(reasonCode, cause, list.Map(listChoices(c, finding), advice.Advice.Proven)...)
}

// listChoices returns the ways to end a finding. The one that keeps the most data comes first.
func listChoices(c *state.Cluster, finding *memberapi.Finding) []advice.Advice {
	restore := advice.RestoreNewest.If(c.HasStore)
	switch {
	case finding.Kind == memberapi.FindingCopied:
		return []advice.Advice{advice.AcceptVolumes}
	case finding.Kind == memberapi.FindingSuperseded && finding.Witness == memberapi.WitnessStore:
		excluded := list.Map(append(slices.Clone(c.ExcludedTimelines), finding.Successor.Timeline), etcd.ClusterID.String)
		return []advice.Advice{restore, advice.ExcludeSuccessor.With("exclude", list.Join(excluded))}
	case finding.Witness == memberapi.WitnessStore:
		return []advice.Advice{restore, advice.AcceptVolumes}
	case finding.Kind == memberapi.FindingSuperseded:
		return []advice.Advice{advice.ReturnVolume, restore, advice.AcceptVolumes}
	case finding.Revision >= finding.NewestRevision: // A member has all writes.
		return []advice.Advice{advice.KeepMostCompleteLog}
	default:
		storeIsAhead := c.StoreCheck.Answer == nil || c.StoreCheck.Answer.Revision > finding.Revision
		return []advice.Advice{advice.ReturnVolume, restore.If(storeIsAhead), advice.AcceptVolumes}
	}
}

// describeFinding returns the reason, and whole sentences with the evidence and with the writes that each side lacks.
func describeFinding(c *state.Cluster, finding *memberapi.Finding) (reason.Reason, string) {
	switch finding.Kind {
	case memberapi.FindingCopied:
		return reason.VolumesCopied, describeCopies(c)
	case memberapi.FindingBehind:
		return reason.WentBackInTime, describeMissingWrites(c, finding)
	default:
		return reason.Superseded, describeSuccessor(c, finding)
	}
}

func describeCopies(c *state.Cluster) string {
	const consequence = "Writes after the copy are missing, and clients may have seen their revisions."
	if copies := list.Filter(c.Members, state.Member.IsCopy); len(copies) > 0 {
		return fmt.Sprintf("The data of %s is on a copy of its volume, and the originals are no quorum. %s", joinNames(copies), consequence)
	}
	return "The cluster has started on copies of its volumes. " + consequence
}

func describeMissingWrites(c *state.Cluster, finding *memberapi.Finding) string {
	const cause = "Probably volumes were reverted to older copies."
	if finding.Revision >= finding.NewestRevision {
		holders := list.Filter(c.Members, func(m state.Member) bool { return m.Revision() >= finding.NewestRevision })
		evidence := "a member has"
		if len(holders) > 0 {
			evidence = joinNames(holders) + " has"
		}
		return fmt.Sprintf("The cluster went back in time: %s revision %d, and the others have elected a leader on older data. %s",
			evidence, finding.NewestRevision, cause)
	}

	witness := "the operator has seen"
	if finding.Witness == memberapi.WitnessStore {
		witness = "its store has"
	}
	return fmt.Sprintf("The cluster went back in time: its volumes had revision %d at the start, and %s revision %d. %s Revisions %d to %d are missing.",
		finding.Revision, witness, finding.NewestRevision, cause, finding.Revision+1, finding.NewestRevision)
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

	switch text += ". These volumes lack its writes."; {
	case successor.ForkRevision == 0 || finding.Revision == 0:
		return text
	case successor.ForkRevision < finding.Revision:
		return text + fmt.Sprintf(" It lacks their revisions %d to %d.", successor.ForkRevision+1, finding.Revision)
	case finding.Late:
		return text
	default:
		return text + " It has all of theirs."
	}
}
