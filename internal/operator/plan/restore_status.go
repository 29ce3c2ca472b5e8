package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreStatus is the progress of an EtcdRestore, from which its conditions are derived.
type RestoreStatus struct {
	Complete bool
	// Blocked is true if there is no progress until the user follows the advice in the message.
	Blocked bool
	// Failed is true if the EtcdRestore must never run, whatever happens to the cluster later.
	Failed  bool
	Reason  reason.Reason
	Message string
	// Progress is set while the restore is running or is the next to run.
	Progress *RestoreProgress
	// PreviewedTimeline is the timeline that a dry run would replace.
	PreviewedTimeline etcd.ClusterID
	// PreviewedPoint is the state that a dry run has selected, or nil.
	PreviewedPoint *state.RestorePoint
	// NeedsPreviewJob is true if a dry run has no result until a Job is created to select its source.
	NeedsPreviewJob bool
}

// RestoreComplete returns the status of a completed EtcdRestore. originUnchecked adds a warning that the origin of the
// backup is unknown.
func RestoreComplete(originUnchecked bool) RestoreStatus {
	status := RestoreStatus{Complete: true, Reason: reason.Complete, Message: "The cluster serves the restored data."}
	if originUnchecked {
		status.Message += " The origin of the backup was not checked: whoever can write to the store may have made it."
	}
	return status
}

// RestoreStatusOf returns the status of observation.RestoreRequest, which must not be nil. decision is the result of
// Next for the same arguments.
func RestoreStatusOf(desired state.Desired, observation state.Observation, decision Decision) RestoreStatus {
	p := newPlanner(desired, observation)
	request, record := p.RestoreRequest, p.Record.Restore
	switch {
	case p.isRestoreCompleted(request):
		return RestoreComplete(request.BackupSource.OriginUnchecked)
	case record.InProgress() && record.UID == request.UID, request.FromSurvivor, p.Paused, acquireOwnership(p) != nil, resolveNameConflicts(p) != nil:
		return RestoreStatus{Blocked: p.Paused || decision.Outcome == OutcomeBlocked, Reason: decision.Reason, Message: decision.Message}
	}
	if problem := p.restoreBlocker(request); problem != nil {
		return RestoreStatus{Blocked: !problem.Transient, Reason: problem.Reason, Message: problem.Message}
	}
	return p.verificationStatus(request)
}

const correctRestoreAdvice = "To name another backup or store, delete the EtcdRestore and apply a corrected one."

// verificationAdvice returns the next step after the verification has failed, or while its pod does not run.
func verificationAdvice(request *state.RestoreRequest) string {
	switch job, failed := request.Verification.Job, request.Verification.State == state.JobFailed; {
	case request.FromPlugin && failed:
		return "Repeat the restore command when that is fixed, or with another --backup or --at."
	case request.FromPlugin:
		return "If the pod's settings are wrong, correct spec.job of the EtcdBackup and repeat the restore command."
	case failed:
		return fmt.Sprintf("Fix the cause, then delete Job %q to try again. %s", job, correctRestoreAdvice)
	default:
		return fmt.Sprintf("The restore continues once the pod runs. If the pod's settings are wrong, correct spec.backup.job and delete Job %q. %s",
			job, correctRestoreAdvice)
	}
}

// verificationStatus returns the status of a restore whose backup is being verified. The cluster keeps serving during
// that time.
func (p *planner) verificationStatus(request *state.RestoreRequest) RestoreStatus {
	rejection := p.reportRejection(action.VerifyBackup{}, fmt.Sprintf("The Job that verifies the backup %s cannot be created", request.BackupSource.Location))
	switch verification := request.Verification; {
	case rejection != nil:
		return RestoreStatus{Blocked: true, Reason: rejection.Reason, Message: rejection.Message}
	case verification.State == state.JobFailed:
		return RestoreStatus{
			Blocked: true,
			Reason:  reason.RestoreFailed,
			Message: fmt.Sprintf("The backup %s cannot be restored: %s. The cluster was not changed. %s",
				request.BackupSource.Location, strings.TrimSuffix(verification.Failure, "."), verificationAdvice(request)),
		}
	case verification.PodProblem != "":
		return RestoreStatus{
			Blocked: true,
			Reason:  reason.RestoreFailed,
			Message: fmt.Sprintf(
				"The pod that verifies the backup %s does not run: %s. The cluster was not changed. %s",
				request.BackupSource.Location, strings.TrimSuffix(verification.PodProblem, "."), verificationAdvice(request)),
		}
	case verification.State == state.JobSucceeded && p.backupToAwait(request) != "":
		return RestoreStatus{
			Reason: reason.WaitingForBackup,
			Message: fmt.Sprintf(
				"EtcdBackup %q is still saving the data that this restore replaces. "+
					"The restore begins once it has ended. If you do not need that backup, delete it.",
				request.RunningBackup),
		}
	case !p.IsFormed() || !p.HasQuorum():
		return RestoreStatus{Reason: reason.VerifyingBackup, Message: fmt.Sprintf("Verifying the backup %s.", request.BackupSource.Location)}
	default:
		return RestoreStatus{
			Reason:  reason.VerifyingBackup,
			Message: fmt.Sprintf("Verifying the backup %s. The cluster keeps serving.", request.BackupSource.Location),
		}
	}
}

// highestRevision returns the highest revision that an agent reports, or zero.
func (p *planner) highestRevision() int64 {
	highest := int64(0)
	for _, m := range p.Members {
		if m.Agent != nil && m.Agent.Etcd != nil {
			highest = max(highest, m.Agent.Etcd.Revision)
		}
	}
	return highest
}
