package lifecycle

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reportFailedVerification is for a verification that has failed, or whose pod does not run. The plugin deletes its own Job and EtcdRestore.
func reportFailedVerification(request *state.RestoreRequest, format, cause string) decision.RestoreStatus {
	m := message.Newf(format, request.BackupSource.Location, message.Clause(cause)).Note("The cluster was not changed").Advise(request.Verification.Advice...)
	if request.FromPlugin {
		m = m.Advise(advice.RepeatRestore)
	} else {
		m = m.Advise(advice.RetryRestoreJob.With("job", request.Verification.Job), advice.DeleteRestore.With("restore", request.Name).Proven())
	}
	return decision.RestoreStatus{Blocked: true, Reason: reason.RestoreFailed, Message: m}
}

// VerificationStatus returns the status of a restore whose backup is being verified. The cluster keeps serving during
// that time.
func VerificationStatus(c *state.Cluster, request *state.RestoreRequest) decision.RestoreStatus {
	rejection := decision.ReportRejection(c, action.VerifyBackup{},
		fmt.Sprintf("The Job that verifies the backup %s cannot be created", request.BackupSource.Location))
	switch verification := request.Verification; {
	case rejection != nil:
		return rejection.AsRestoreStatus(c)
	case verification.State == state.JobFailed:
		return reportFailedVerification(request, "The backup %s cannot be restored: %s", verification.Failure)
	case verification.PodProblem != "":
		return reportFailedVerification(request, "The pod that verifies the backup %s does not run: %s", verification.PodProblem)
	case verification.State == state.JobSucceeded && backupToAwait(c, request) != "":
		return decision.Wait(reason.WaitingForBackup, fmt.Sprintf("EtcdBackup %q is still saving the data that this restore replaces. "+
			"The restore begins once it has ended", request.RunningBackup)).Advise(advice.SkipRunningBackup.With("backup", request.RunningBackup)).AsRestoreStatus(c)
	case verification.State == state.JobSucceeded && mayHaveUnreadMarks(c):
		return decision.RestoreStatus{Reason: reason.PodsStarting,
			Message: message.New("No member answers yet. The restore waits up to 30 seconds for one, whose volume shows whether it has run before")}
	case !c.IsFormed() || !c.HasQuorum():
		return decision.RestoreStatus{Reason: reason.VerifyingBackup, Message: message.Newf("Verifying the backup %s", request.BackupSource.Location)}
	default:
		return decision.RestoreStatus{
			Reason: reason.VerifyingBackup, Message: message.Newf("Verifying the backup %s. The cluster keeps serving", request.BackupSource.Location),
		}
	}
}
