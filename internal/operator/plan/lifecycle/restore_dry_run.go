package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// DryRun describes the steps that observation.RestoreRequest would take, and the data that would be lost. The request
// must not be nil, and need not name a timeline.
func DryRun(desired state.Desired, observation state.Observation) RestoreStatus {
	p := newPlanner(desired, observation)
	request, current := p.RestoreRequest, p.TimelineToReplace()
	if request.ReplacesTimeline != 0 && current != 0 && request.ReplacesTimeline != current {
		return RestoreStatus{Reason: reason.DryRunBlocked, Message: fmt.Sprintf(
			"It would do nothing: spec.replacesTimeline is %s, but the cluster is on timeline %s. That field is immutable: apply a new EtcdRestore without it.",
			request.ReplacesTimeline, current)}
	}
	describe := p.backupDryRun
	if request.FromSurvivor {
		describe = p.survivorDryRun
	}
	status := describe(request)
	status.PreviewedTimeline = current
	if status.Reason == reason.DryRun && request.ReplacesTimeline == 0 && !request.FromPlugin {
		status.Message += " A real restore needs " + replacesTimelineLine(&observation) + " in its spec."
	}
	return status
}

// blockedDryRun is the result of a dry run whose restore could not begin. While the outage is new there is no result yet,
// because the obstacle may be one slow answer.
func (p *planner) blockedDryRun(obstacle string) RestoreStatus {
	if p.OutageIsNew && p.IsFormed() {
		return RestoreStatus{Reason: reason.MembersUnreachable, Message: "A member has just become unavailable. The dry run waits to see whether this lasts."}
	}
	return RestoreStatus{Reason: reason.DryRunBlocked, Message: "A real restore could not begin now, and would report: " + obstacle}
}

func (p *planner) backupDryRun(request *state.RestoreRequest) RestoreStatus {
	if problem := p.restoreBlocker(request); problem != nil {
		return p.blockedDryRun(problem.Message)
	}
	if job := request.Verification.State; request.SelectedByJob && job != state.JobSucceeded {
		status := p.verificationStatus(request)
		if job == state.JobFailed {
			return RestoreStatus{Reason: reason.DryRunBlocked, Message: status.Message}
		}
		if status.NeedsPreviewJob = job == ""; !status.Blocked {
			status.Message = fmt.Sprintf("Selecting the backup %s. The cluster is not changed.", request.BackupSource.Location)
		}
		return status
	}
	status := RestoreStatus{
		Reason: reason.DryRun, PreviewedPoint: request.Reached,
		Message: fmt.Sprintf(
			"%s Quorate would first verify the backup %s. Then all members would stop, and the cluster would form again on new volumes, "+
				"with spec.replicas %d. Name, Services and certificates stay. The old volumes would be kept.",
			p.describeLoss(request), request.BackupSource.Location, p.Replicas),
	}
	if request.BackupSource.OriginUnchecked {
		status.Message += " The store requires no signature, so anyone who can write to it may have made this backup."
	}
	return status
}

// describeLoss says how many revisions a restore would discard. Revisions jump at a fork, so they are only subtracted
// within one timeline.
func (p *planner) describeLoss(request *state.RestoreRequest) string {
	lost := "Writes since the backup would be lost"
	if point := request.Reached; point != nil && point.FromArchive {
		lost = fmt.Sprintf("Writes after revision %d would be lost", point.Revision)
	}
	revision, current := p.highestRevision(), p.KnownTimeline()
	var count int64
	switch {
	case p.HasTwoHistories():
		return "All writes that the backup lacks would be lost. They cannot be counted, because the cluster has two histories. " +
			"First save the data of any member that its condition Stalled names."
	case revision == 0:
		return lost + ". No member reports its revision, so they cannot be counted."
	case request.BackupTimeline == 0:
		return fmt.Sprintf("%s (the members are at revision %d).", lost, revision)
	case request.BackupTimeline == p.Record.ClusterID:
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
	if !p.HasQuorum() {
		amount = "at least " + amount
	}
	return fmt.Sprintf("%s: %s so far (the members are at revision %d).", lost, amount, revision)
}
