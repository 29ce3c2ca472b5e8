package backupplan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// planFind returns the decision for an inherited backup that was not found in the store yet. It never saves new data.
func (o Observation) planFind() Decision {
	in, job := o.Inherited, o.Inherited.FindJob
	d := Decision{Reason: reason.FindingData, Message: message.Newf("This EtcdBackup stands for an earlier backup. A Job looks for it at %s", o.Location)}
	switch problem := cmp.Or(o.StoreProblem, o.VolumeProblem, o.SecretProblem); {
	case in.Name.Validate() != nil || in.Name.Owner() != o.Name:
		return o.reportNotInherited(message.Newf("The annotation etcd.quorate.dev/stored-as does not name a backup of an EtcdBackup %q.", o.Name))
	case in.SHA256 == "":
		return o.reportNotInherited(message.New("This object was restored or copied from an EtcdBackup that was not complete"))
	case in.Batch != nil && in.Batch.Answer != Differs:
		return o.planConfirm(d, problem)
	case job.State == state.JobRunning:
		d.Warn, d.Message = job.PodProblem != "", d.Message.Join(describePodProblem(job))
	case job.State != state.JobAbsent:
		return o.reportFindResult(job)
	case in.AwaitsCluster:
	case problem != nil:
		return o.reportBlockedFind(problem)
	default:
		d.Action = Find
	}
	return d
}

// batchPollInterval is how often a backup without a status looks whether its Job is stuck. The end of that Job is watched.
const batchPollInterval = 15 * time.Second

// planConfirm is planFind for a backup that shares a Job with others. d has the status for a backup that waits.
func (o Observation) planConfirm(d Decision, problem *state.Problem) Decision {
	switch batch := o.Inherited.Batch; {
	case batch.Answer == Confirmed:
		return o.reportFound(batch.Claimed)
	case batch.Answer == Missing:
		return o.reportNotInherited(message.Newf("There is no backup at %s", o.Location))
	case batch.Job.State == state.JobRunning:
		d.Warn, d.Message = batch.Job.PodProblem != "", d.Message.Join(describePodProblem(batch.Job))
	case batch.Job.State != state.JobAbsent && batch.Job.Result == nil:
		return o.reportUnknown(batch.Job)
	case batch.AwaitsOthers || o.Inherited.AwaitsCluster:
		d.RequeueAfter = batch.GatherFor
	case batch.Job.State != state.JobAbsent:
		d.Action = RetireConfirm
	case problem != nil:
		return o.reportBlockedFind(problem)
	default:
		d.Action = Confirm
	}

	if isOnlyWaiting := d.Action == None && !d.Warn; isOnlyWaiting && o.Inherited.Batch.IsNew {
		return Decision{RequeueAfter: cmp.Or(d.RequeueAfter, batchPollInterval)}
	}
	return d
}

// reportFindResult fails the backup only if the store has answered. After any other failure the Job is repeated.
func (o Observation) reportFindResult(job Job) Decision {
	if job.FailedWith(reason.NoBackup, reason.NotTrusted, reason.BrokenManifest, reason.Damaged) {
		return o.reportNotInherited(describeFailure(job))
	}
	if job.Result != nil && job.Result.Find.Manifest != nil {
		return o.reportFound(job.Result.Find.Manifest)
	}
	return o.reportUnknown(job)
}

func (o Observation) reportFound(m *backupformat.Manifest) Decision {
	return Decision{Outcome: OutcomeComplete, Manifest: m, Reason: reason.Complete, Message: message.Newf(
		"%s is the backup of %s, with every write up to revision %d. This object inherited it from an earlier EtcdBackup.",
		o.Location, m.CreatedAt.UTC().Format(time.RFC3339), m.Revision)}
}

func (o Observation) reportUnknown(job Job) Decision {
	job.Failure.Text = cmp.Or(job.Failure.Text, "the Job's result names no backup")
	return waitWithWarning(reason.FindingData, message.Newf("It is not known whether %s exists", o.Location).Join(describeFailure(job)).
		Note("Quorate tries again in five minutes").Advise(advice.RepeatBackupJob.With("job", job.Name)))
}

func (o Observation) reportBlockedFind(p *state.Problem) Decision {
	return waitWithWarning(reason.FindingData, describeProblem(p).Note(fmt.Sprintf("Quorate looks for the backup at %s once that is fixed", o.Location)))
}

func (o Observation) reportNotInherited(cause message.Message) Decision {
	return fail(reason.DataNotFound, cause.Note("Nothing was saved in its place").Advise(o.fill(advice.MakeNewBackup), o.fill(advice.ListStoredBackups)))
}

func (o Observation) reportNotAdopted() Decision {
	return waitWithWarning(reason.DataNotAdopted,
		message.Newf("The data at %s is not deleted, because this object is a copy, and the original may still need the data", o.Location).
			Advise(o.fill(advice.DeleteBackupObject), advice.AdoptBackups.Proven()))
}

// FindJobRejected returns the status to report when the API server rejects the Job that looks for the backup.
func FindJobRejected(rejection message.Message) Decision {
	return waitWithWarning(reason.FindingData, rejection.Note("Quorate tries again").Advise(advice.CorrectJobTemplate.With("field", "spec.job")))
}
