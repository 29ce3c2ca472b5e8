package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/recovery"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreComplete returns the status of a completed EtcdRestore. originUnchecked adds a warning that the origin of the
// backup is unknown.
func RestoreComplete(originUnchecked bool) decision.RestoreStatus {
	status := decision.RestoreStatus{Complete: true, Reason: reason.Complete, Message: message.New("The cluster serves the restored data")}
	if originUnchecked {
		status.Message = status.Message.Note("The origin of the backup was not checked: whoever can write to the store may have made it")
	}
	return status
}

// RestoreStatusOf returns the status of observation.RestoreRequest, which must not be nil. d is the result of
// Next for the same arguments.
func RestoreStatusOf(desired state.Desired, observation state.Observation, d decision.Decision) decision.RestoreStatus {
	c := state.NewCluster(desired, observation)
	status := describeRestore(c, d)
	status.Delayed = isRestoreDelayed(c, status.Reason)
	return status
}

// isRestoreDelayed decides RestoreStatus.Delayed. waitsFor is the reason in the status of c.RestoreRequest.
func isRestoreDelayed(c *state.Cluster, waitsFor reason.Reason) bool {
	request := c.RestoreRequest
	switch {
	case c.HasRestoreBegun(request), waitsFor == reason.WaitingForBackup:
		return false
	case waitsFor == reason.VerifyingBackup: // Before and after the Job runs, another rule or a failing action may hold the restore.
		return request.Verification.State != state.JobRunning
	case waitsFor == reason.BackupMissing: // The problem is transient while the backup to restore is still being made.
		problem := request.BackupSource.MissingInput
		return problem == nil || !problem.Transient
	default:
		return true
	}
}

// RestoreExpiryOf decides whether the time of an EtcdRestore with this status runs out. It does only while the cluster
// serves, because a restore replaces no new writes otherwise. An election or a slow answer does not restart the time.
func RestoreExpiryOf(o *state.Observation, status decision.RestoreStatus) decision.RestoreExpiry {
	switch {
	case !status.Delayed:
		return decision.ExpiryCleared
	case o.IsServing():
		return decision.ExpiryRunning
	case o.OutageIsNew:
		return decision.ExpiryUnchanged
	default:
		return decision.ExpiryCleared
	}
}

func describeRestore(c *state.Cluster, d decision.Decision) decision.RestoreStatus {
	request, record := c.RestoreRequest, c.Record.Restore
	switch {
	case c.IsRestoreCompleted(request):
		return RestoreComplete(request.BackupSource.OriginUnchecked)
	case record.InProgress() && record.UID == request.UID, request.FromSurvivor, c.Paused,
		objects.AcquireOwnership(c) != nil, objects.ResolveNameConflicts(c) != nil:
		return decision.RestoreStatus{Blocked: c.Paused || d.Outcome == decision.OutcomeBlocked, Reason: d.Reason, Message: d.Message}
	}
	if obstacle := lifecycle.CheckRestoreCanBegin(c, request); obstacle != nil {
		return obstacle.AsRestoreStatus(c)
	}
	return lifecycle.VerificationStatus(c, request)
}

// DryRun describes the steps that observation.RestoreRequest would take, and the data that would be lost. The request
// must not be nil, and need not name a cluster ID.
func DryRun(desired state.Desired, observation state.Observation) decision.RestoreStatus {
	c := state.NewCluster(desired, observation)
	request, current := c.RestoreRequest, c.TimelineToReplace()
	if request.ReplacesClusterID != 0 && current != 0 && request.ReplacesClusterID != current {
		return decision.RestoreStatus{Reason: reason.DryRunBlocked, Message: message.Newf(
			"It would do nothing: spec.replacesClusterID is %s, but the cluster has the ID %s. That field is immutable, and a dry run does not need it",
			request.ReplacesClusterID, current)}
	}
	describe := lifecycle.BackupDryRun
	if request.FromSurvivor {
		describe = recovery.SurvivorDryRun
	}
	status := describe(c, request)
	status.PreviewedTimeline = current
	if status.Reason == reason.DryRun && request.ReplacesClusterID == 0 && !request.FromPlugin {
		status.Message = status.Message.Note(fmt.Sprintf("A real restore needs replacesClusterID: %q in its spec", current.String()))
	}
	return status
}
