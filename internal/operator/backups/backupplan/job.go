package backupplan

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Job is the observed state of a Job and its pods.
type Job struct {
	Name  string
	State state.JobState
	// Terminating is true if the Job and its pods are being deleted.
	Terminating bool
	// TimedOut is true if the Job has failed because of its deadline.
	TimedOut bool
	// PodProblem describes why the Job's pod does not run. It is empty if there is no problem.
	PodProblem string
	// Advice is how to end the cause of PodProblem or Failure.
	Advice []advice.Advice
	// LacksFormerImage is true if the pod cannot pull an image, and the operator, which names it, has restarted since.
	LacksFormerImage bool
	// Attempts is the number of failed pods.
	Attempts int
	// A Job that has ended has either a Result or a Failure. A running Job has no Result, and the Failure of its last attempt, if any.
	Result  *backupformat.Result
	Failure Failure
	// LostBackup is the backup that a Job has found missing or damaged, if that is why it failed.
	LostBackup backupformat.Name
	// IsDenied is backupformat.WitnessResult.IsDenied of the failure.
	IsDenied bool
}

// Failure is why a Job has no result. The zero value means that nothing has failed.
type Failure struct {
	// Reason is empty if the cause is not classified.
	Reason reason.Reason
	// Text is a clause without a final period.
	Text string
	// Reported is true if Text comes from a container that has ended.
	Reported bool
}

// WaitsForPVC reports whether PodProblem is about the PVC of the store, so that the settings of the Job are not the cause.
func (j *Job) WaitsForPVC() bool {
	return slices.ContainsFunc(j.Advice, func(a advice.Advice) bool {
		return a.Name == advice.InspectStorePVC.Name || a.Name == advice.CreateStorePVC.Name
	})
}

// Conclude sets Result or Failure. success is the report of the pod that succeeded, and failure that of the last pod that failed. Both may be nil.
// failureAdvice replaces the advice for PodProblem, unless that still keeps the Job from its next attempt.
func (j *Job) Conclude(success, failure *backupformat.Result, failureAdvice ...advice.Advice) {
	inspect := []advice.Advice{advice.InspectJob.With("job", j.Name)}
	switch {
	case j.State == state.JobSucceeded && success != nil:
		j.Result, j.Advice = success, nil
	case j.State == state.JobSucceeded:
		j.Failure, j.Advice = Failure{Text: "the Job has succeeded, but left no result"}, nil
	case failure != nil && failure.Message != "":
		j.Failure = Failure{Reason: JobReason(failure.Reason), Text: message.Clause(failure.Message), Reported: true}
		j.LostBackup, j.IsDenied = failure.LostBackup, failure.Witness.IsDenied
		if j.State == state.JobFailed || j.PodProblem == "" {
			j.Advice = failureAdvice
		}
	case j.State != state.JobFailed:
	case j.PodProblem != "":
		j.Failure = Failure{Reason: reason.PodNotStarting, Text: "the Job's pod could not run: " + j.PodProblem}
	case j.TimedOut:
		j.Failure, j.Advice = Failure{Text: "the Job was stopped at its deadline"}, inspect
	default:
		j.Failure, j.Advice = Failure{Text: "the Job failed without a message"}, inspect
	}
}

// FailedWith reports whether the Job has ended with one of these reasons.
func (j Job) FailedWith(reasons ...reason.Reason) bool {
	return j.State == state.JobFailed && slices.Contains(reasons, j.Failure.Reason)
}

// JobReason returns the reason of a condition for the failure that a Job has reported, or "" if this release does not know it.
// A Job must not choose freely, because the operator acts on reasons such as TooLate when it reads the condition again.
func JobReason(reported backupformat.Reason) reason.Reason {
	if reported.IsKnown() {
		return reason.Reason(reported)
	}
	switch memberapi.Reason(reported) { // The container that verifies a backup runs the member's image.
	case memberapi.ReasonCorruptSnapshot, memberapi.ReasonDifferent, memberapi.ReasonDoesNotStart, memberapi.ReasonNotComparable:
		return reason.VerificationFailed
	case memberapi.ReasonNewerData, memberapi.ReasonOlderData, memberapi.ReasonNoRoom, memberapi.ReasonVolumeUnusable:
		return reason.SnapshotRefused
	}
	return ""
}
