package lifecycle

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// BackupDryRun returns the status of a dry run of a restore from a backup: what the restore would do, or what blocks it.
func BackupDryRun(c *state.Cluster, request *state.RestoreRequest) decision.RestoreStatus {
	if d := CheckRestoreCanBegin(c, request); d != nil {
		return decision.BlockedDryRun(c, d.Message)
	}
	if job := request.Verification.State; request.SelectedByJob && job != state.JobSucceeded {
		status := VerificationStatus(c, request)
		if job == state.JobFailed {
			return decision.RestoreStatus{Reason: reason.DryRunBlocked, Message: status.Message}
		}
		if status.NeedsPreviewJob = job == ""; !status.Blocked {
			status.Message = message.Newf("Selecting the backup %s. The cluster is not changed.", request.BackupSource.Location)
		}
		return status
	}

	oldVolumes := "kept"
	if request.DiscardsOldVolumes {
		oldVolumes = "deleted once it is Ready"
	}
	status := decision.RestoreStatus{
		Reason: reason.DryRun, PreviewedPoint: request.Reached,
		Message: message.Newf(
			"%s Quorate would first verify the backup %s. Then all members would stop, and the cluster would form again on new volumes, "+
				"with spec.replicas %d. Name, Services and certificates stay. The old volumes would be %s.",
			describeLoss(c, request), request.BackupSource.Location, c.Replicas, oldVolumes),
	}
	if request.BackupSource.OriginUnchecked {
		status.Message = status.Message.Note("The store requires no signature, so anyone who can write to it may have made this backup")
	}
	return status
}

// describeLoss says how many revisions a restore would discard. Revisions jump at a fork, so they are only subtracted
// within one timeline.
func describeLoss(c *state.Cluster, request *state.RestoreRequest) string {
	if loss := describeLossToSuccessor(c, request); loss != "" {
		return loss
	}

	lost := "Writes since the backup would be lost"
	if point := request.Reached; point != nil && point.FromArchive {
		lost = fmt.Sprintf("Writes after revision %d would be lost", point.Revision)
	}
	revision, current := highestRevision(c), c.KnownTimeline()
	var count int64
	switch {
	case c.HasTwoHistories():
		return "All writes that the backup lacks would be lost. They cannot be counted, because the cluster has two histories. " +
			"Its condition Stalled names the members that may have writes worth saving."
	case request.Reached != nil && request.Reached.OtherHistory != "":
		return "All writes that the archive lacks would be lost. They cannot be counted, because its timeline has two histories."
	case revision == 0:
		return lost + ". No member reports its revision, so they cannot be counted."
	case request.BackupTimeline == 0:
		return fmt.Sprintf("%s (the members are at revision %d).", lost, revision)
	case request.BackupTimeline == c.Record.ClusterID:
		count = revision - request.BackupRevision
	case current != nil && len(current.Ancestors) > 0 && current.Ancestors[0] == request.BackupTimeline:
		count = revision - current.FirstRevision + max(0, current.ForkRevision-request.BackupRevision)
	default:
		return fmt.Sprintf("All writes that the backup lacks would be lost. They cannot be counted, because the backup is of another timeline (%s).",
			request.BackupTimeline)
	}
	if count < 0 {
		return fmt.Sprintf("All writes that the backup lacks would be lost. They cannot be counted, because the members are behind it, at revision %d.", revision)
	}
	amount := fmt.Sprintf("%d revisions", count)
	if count == 1 {
		amount = "1 revision"
	}
	if !c.HasQuorum() {
		amount = "at least " + amount
	}
	return fmt.Sprintf("%s: %s so far (the members are at revision %d).", lost, amount, revision)
}

// describeLossToSuccessor counts the loss of a superseded cluster that takes the data of its successor, as on the way back from
// a second site. It returns "" for any other restore.
func describeLossToSuccessor(c *state.Cluster, request *state.RestoreRequest) string {
	finding := c.Finding()
	if finding == nil || finding.HasServed() || finding.Successor.Timeline != request.BackupTimeline {
		return ""
	}

	switch fork := finding.Successor.ForkRevision; {
	case fork == 0 || finding.Revision == 0:
		return ""
	case fork >= finding.Revision:
		return fmt.Sprintf("No write of this cluster would be lost: timeline %s continues its last revision.", request.BackupTimeline)
	default:
		return fmt.Sprintf("The writes of revisions %d to %d would be lost: timeline %s continues this cluster from revision %d.",
			fork+1, finding.Revision, request.BackupTimeline, fork)
	}
}

// highestRevision returns the highest revision that an agent reports, or zero.
func highestRevision(c *state.Cluster) int64 {
	highest := int64(0)
	for _, m := range c.Members {
		if m.Agent != nil && m.Agent.Etcd != nil {
			highest = max(highest, m.Agent.Etcd.Revision)
		}
	}
	return highest
}
