package lifecycle

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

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

// VerificationStatus returns the status of a restore whose backup is being verified. The cluster keeps serving during
// that time.
func VerificationStatus(c *state.Cluster, request *state.RestoreRequest) decision.RestoreStatus {
	rejection := decision.ReportRejection(c, action.VerifyBackup{},
		fmt.Sprintf("The Job that verifies the backup %s cannot be created", request.BackupSource.Location))
	switch verification := request.Verification; {
	case rejection != nil:
		return decision.RestoreStatus{Blocked: true, Reason: rejection.Reason, Message: rejection.Message}
	case verification.State == state.JobFailed:
		return decision.RestoreStatus{
			Blocked: true,
			Reason:  reason.RestoreFailed,
			Message: fmt.Sprintf("The backup %s cannot be restored: %s. The cluster was not changed. %s",
				request.BackupSource.Location, strings.TrimSuffix(verification.Failure, "."), verificationAdvice(request)),
		}
	case verification.PodProblem != "":
		return decision.RestoreStatus{
			Blocked: true,
			Reason:  reason.RestoreFailed,
			Message: fmt.Sprintf(
				"The pod that verifies the backup %s does not run: %s. The cluster was not changed. %s",
				request.BackupSource.Location, strings.TrimSuffix(verification.PodProblem, "."), verificationAdvice(request)),
		}
	case verification.State == state.JobSucceeded && backupToAwait(c, request) != "":
		return decision.RestoreStatus{
			Reason: reason.WaitingForBackup,
			Message: fmt.Sprintf(
				"EtcdBackup %q is still saving the data that this restore replaces. "+
					"The restore begins once it has ended. If you do not need that backup, delete it.",
				request.RunningBackup),
		}
	case !c.IsFormed() || !c.HasQuorum():
		return decision.RestoreStatus{Reason: reason.VerifyingBackup, Message: fmt.Sprintf("Verifying the backup %s.", request.BackupSource.Location)}
	default:
		return decision.RestoreStatus{
			Reason:  reason.VerifyingBackup,
			Message: fmt.Sprintf("Verifying the backup %s. The cluster keeps serving.", request.BackupSource.Location),
		}
	}
}
