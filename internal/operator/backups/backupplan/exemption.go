package backupplan

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Exemption is the observed state of a complete backup's exemption from retention. A user exempts a backup by removing a label.
// The store must record that too, because a clone of the Kubernetes still has the label.
type Exemption struct {
	// Wanted is true if the label was removed. Stored is true if the status says that the store has the exemption.
	Wanted, Stored bool
	// Job changes the store. JobExempts is true if it writes the exemption, and false if it removes it.
	Job        Job
	JobExempts bool
	// Problem is why no Job can be created, or empty.
	Problem message.Message
}

// ExemptionDecision is the next step for an exemption, and the condition Exempt. Its reason is empty if there is none.
type ExemptionDecision struct {
	// At most one of CreateJob and DeleteJob is true.
	CreateJob, DeleteJob bool
	// Stored is the new value for the status.
	Stored  bool
	Reason  reason.Reason
	Message message.Message
}

// NextExemption is a pure function. The result of a Job is recorded before the Job is deleted.
func NextExemption(e Exemption) ExemptionDecision {
	d, cause := ExemptionDecision{Stored: e.Stored}, message.Message{}
	switch e.Job.State {
	case state.JobSucceeded:
		d.Stored, d.DeleteJob = e.JobExempts, e.Stored == e.JobExempts
	case state.JobFailed:
		d.DeleteJob = e.Wanted != e.JobExempts
		cause = describeFailure(e.Job).Note("Quorate tries again after a day").Advise(advice.RepeatBackupJob.With("job", e.Job.Name))
	case state.JobRunning:
		cause = describePodProblem(e.Job)
	default:
		d.CreateJob, cause = e.Wanted != e.Stored && e.Problem.IsEmpty(), e.Problem
	}

	switch {
	case e.Wanted && d.Stored:
		d.Reason, d.Message = reason.ExemptInStore, message.New("The store records that no retention deletes this backup")
	case e.Wanted:
		d.Reason, d.Message = reason.ExemptionPending,
			message.New("Retention here keeps this backup. The store does not record that for a clone of this Kubernetes yet").Join(cause)
	case d.Stored:
		d.Reason, d.Message = reason.ExemptionPending, message.New("The store still exempts this backup from retention").Join(cause)
	}
	return d
}
