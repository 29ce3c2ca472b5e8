package backupplan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// DeleteDataRequested is the only value of the annotation etcd.quorate.dev/delete-data that deletes the data.
const DeleteDataRequested = "true"

// Next returns the next action and the status of an EtcdBackup. It is a pure function.
func Next(o Observation) Decision {
	switch {
	case o.Deleting:
		return Decision{}
	case o.Inherited != nil && o.Outcome == "":
		return o.planFind()
	case o.DeleteData == DeleteDataRequested || o.EraseJob.State != state.JobAbsent: // An existing Job may already have deleted part of the data.
		return o.planDeletion()
	case o.MaybePartlyDeleted && o.Outcome != OutcomeFailed:
		return fail(reason.DataPartlyDeleted, message.Newf("The data at %s was being deleted when the annotation etcd.quorate.dev/delete-data was removed. "+
			"Some of it may be gone, so it is no longer a backup", o.Location).Advise(o.fill(advice.DeleteBackupObject), o.fill(advice.DeleteBackupData).Proven()))
	case o.Outcome == "":
		return o.planSave()
	case o.DeleteData != "":
		return waitWithWarning(reason.BadAnnotation,
			message.Newf("The annotation etcd.quorate.dev/delete-data has the unknown value %q, so nothing is deleted", message.Clause(o.DeleteData)).
				Advise(o.fill(advice.KeepBackupData), o.fill(advice.DeleteBackupData).Proven()))
	}
	return Decision{}
}

// planSave returns the decision for a backup that has not finished yet.
func (o Observation) planSave() Decision {
	switch o.SaveJob.State {
	case state.JobSucceeded:
		return o.reportSucceededJob(cmp.Or(o.SaveJob.Result, &backupformat.Result{}).Save)
	case state.JobFailed:
		if o.LateFindJob != nil {
			return o.planLateFind(*o.LateFindJob)
		}
		return o.reportFailedJob()
	case state.JobRunning:
		return o.reportRunningJob()
	}
	c := o.Cluster
	switch {
	case !c.Found:
		correct := advice.ApplyWithRightName.With("kind", "EtcdBackup", "name", o.Name, "store", "").Suggest("rightCluster", c.IntendedName)
		return waitWithWarning(reason.ClusterNotFound, message.New(message.Absence("EtcdCluster", c.Name, c.IntendedName), correct, advice.CreateSourceCluster))
	case o.ReplacedByRestore != "":
		return fail(reason.DataReplaced, message.Newf("Nothing was saved, because EtcdRestore %q replaced the data of EtcdCluster %q while this backup waited. "+
			"The earlier data is on the old PVCs for as long as that restore keeps them", o.ReplacedByRestore, c.Name).Advise(o.fill(advice.MakeNewBackup)))
	case c.MovedAway:
		return waitWithWarning(reason.ClusterNotReady, message.Newf("A move to another cluster has stopped EtcdCluster %q", c.Name).Advise(advice.ShowStatus))
	case c.Hibernated:
		return waitWithWarning(reason.ClusterNotReady, message.Newf("EtcdCluster %q is hibernated. The backup is made once it wakes", c.Name).Advise(advice.Wake))
	case !c.Formed:
		return waitWithWarning(reason.ClusterNotReady, message.Newf("EtcdCluster %q is not formed yet. The backup is made once it is", c.Name))
	case c.Fenced:
		return waitWithWarning(reason.ClusterNotReady,
			message.Newf("A move has stopped the writes of EtcdCluster %q. The backup is made once it accepts writes", c.Name))
	case o.isPausedByFinding():
		return waitWithWarning(reason.ClusterNotReady,
			message.Newf("EtcdCluster %q may not have its newest data, so this scheduled backup waits until that is resolved", c.Name).Advise(advice.ShowStatus))
	case c.AwaitsCheck:
		return Decision{Reason: reason.ClusterNotReady,
			Message: message.Newf("EtcdCluster %q has just started. The backup is made once its data is checked", c.Name)}
	case c.QuorumUnknown && !o.WithoutQuorum:
		return waitWithWarning(reason.ClusterNotReady,
			message.Newf("The backup waits, because it is not known whether EtcdCluster %q has a quorum", c.Name).Note(c.QuorumMessage).Advise(advice.ShowStatus))
	case !c.HasQuorum && !o.WithoutQuorum:
		return waitWithWarning(reason.QuorumLost, message.Newf("EtcdCluster %q has no quorum, so a backup could lack acknowledged writes", c.Name).
			Note(c.QuorumMessage, "The backup is made once there is a quorum").Advise(o.fill(advice.SetWithoutQuorum), advice.ShowStatus))
	}
	if p := cmp.Or(o.StoreProblem, o.VolumeProblem, o.SecretProblem); p != nil {
		return waitWithWarning(p.Reason, describeProblem(p).Note("The backup is made once that is fixed"))
	}
	return o.planStart()
}

// isPausedByFinding reports whether the backup must not be made of data that may not be the newest. In the store, it would compete
// with newer data. A user can still order a backup, to keep the writes that only this cluster has.
func (o Observation) isPausedByFinding() bool { return o.Cluster.HasFinding && o.Schedule != "" }

// planStart returns the decision for a backup that nothing blocks any more. Only now does it fail for being late, so
// that its schedule repeats the run once, when that can succeed.
func (o Observation) planStart() Decision {
	if o.TooLate && !o.Started {
		return fail(reason.TooLate, message.New("Nothing was saved, because the time in the name of this backup is long past. "+
			"An active schedule makes the next backup under a new name"))
	}
	return Decision{Action: Start, Reason: reason.Starting, Message: o.describeSave()}
}

// Queued returns the status to report in place of the action Start while the operator has no free backup slot.
func Queued() Decision {
	return Decision{Reason: reason.Queued, Message: message.New("This backup waits for its turn, because the operator has reached its limit of concurrent backups",
		advice.RaiseConcurrentBackups)}
}

func (o Observation) describeSave() message.Message {
	kind := "EtcdCluster"
	if o.Cluster.External {
		kind = "etcd"
	}
	return message.Newf("A Job backs up %s %q to %s", kind, o.Cluster.Name, o.Location)
}

func (o Observation) reportRunningJob() Decision {
	d := Decision{Reason: reason.Running, Message: o.describeSave()}
	switch {
	case o.isPausedByFinding():
		d = o.stopJob(message.Newf("Stopping the Job, because EtcdCluster %q may not have its newest data", o.Cluster.Name))
	case o.Cluster.AwaitsCheck && o.SaveJob.Attempts > 0: // The members would refuse its remaining attempts too.
		d = o.stopJob(message.Newf("EtcdCluster %q has just started. The Job is replaced once its data is checked", o.Cluster.Name))
	case o.SaveJob.LacksFormerImage:
		d.Action, d.Reason, d.Message = Stop, reason.Starting,
			message.New("The Job's image cannot be pulled. Replacing the Job, because the operator may have another image now")
	case o.SaveJob.PodProblem != "":
		d.Reason, d.Warn = reason.PodNotStarting, true
		d.Message = describePodProblem(o.SaveJob).Note("The backup continues once that is fixed").Advise(o.adviseJobSettings().If(!o.SaveJob.WaitsForPVC()))
	case o.SaveJob.Attempts > 0 && o.SaveJob.Failure.Reported:
		d.Message = message.Newf("Attempt %d has failed, and is repeated", o.SaveJob.Attempts).Join(describeFailure(o.SaveJob))
	}
	return d
}

// stopJob ends the Job of a backup that goes on waiting for its cluster.
func (o Observation) stopJob(m message.Message) Decision {
	d := Decision{Reason: reason.ClusterNotReady, Message: m}
	if !o.SaveJob.Terminating {
		d.Action = Stop
	}
	return d
}

// planLateFind lets the store decide the outcome. After a restore of the control plane, Kubernetes fails a Job for its
// deadline although it had succeeded. Every backup of the control plane contains its own Job in that state.
func (o Observation) planLateFind(job Job) Decision {
	d := Decision{Reason: reason.FindingData, Message: message.Newf("The result of the backup's Job is unknown. A Job looks for the backup at %s", o.Location)}
	switch job.State {
	case state.JobSucceeded:
		found := cmp.Or(job.Result, &backupformat.Result{}).Find
		return o.reportSucceededJob(backupformat.SaveResult{Manifest: found.Manifest})
	case state.JobFailed:
		return o.reportFailedJob()
	case state.JobRunning:
		d.Warn, d.Message = job.PodProblem != "", d.Message.Join(describePodProblem(job))
	default:
		if o.StoreProblem != nil {
			return o.reportBlockedFind(o.StoreProblem)
		}
		d.Action = Find
	}
	return d
}

func (o Observation) reportSucceededJob(r backupformat.SaveResult) Decision {
	if r.Manifest == nil {
		return fail(reason.Failed, message.Newf("The Job succeeded but reported no result, so it is not known whether %s is complete", o.Location).
			Advise(o.fill(advice.MakeNewBackup)))
	}
	d := Decision{Outcome: OutcomeComplete, Manifest: r.Manifest, Reason: reason.Complete,
		Message: message.Newf("%s has every write up to revision %d, verified by %s. %s The backup stays in the store when this object is deleted.",
			o.Location, r.Manifest.Revision, describeVerification(string(r.Manifest.Verification)), describeConfirmation(r.Manifest.ConfirmedBy))}
	if r.Differing != "" {
		d.Warn = true
		d.Message = d.Message.Warn(fmt.Sprintf("Member %.63s has other keys, so its disk may be damaged", r.Differing)).
			Note("The members compare their keys within an hour, and the status of the EtcdCluster then says what follows")
	}
	if r.NameReused && o.Schedule == "" {
		d.Reason, d.Warn = reason.NameReused, true
		d.Message = message.Newf("This is a new backup, not the one that another EtcdBackup %q left in the store", o.Name).
			Join(d.Message).Advise(o.fill(advice.ListStoredBackups))
	}
	return d
}

func describeVerification(verification string) string {
	if verification == "Restore" {
		return "restoring it and comparing the hash of its keys"
	}
	return "reading it back from the store"
}

// describeConfirmation names the second member that has the same keys, if any. The confirmation matters because etcd
// does not detect corruption on disk.
func describeConfirmation(member string) string {
	if member == "" {
		return "No other member could confirm the keys."
	}
	return fmt.Sprintf("Member %s has the same keys.", member)
}

// reportFailedJob marks the backup as failed.
func (o Observation) reportFailedJob() Decision {
	why, m := cmp.Or(o.SaveJob.Failure.Reason, reason.Failed), describeFailure(o.SaveJob)
	if o.SaveJob.TimedOut {
		m = m.Warn("spec.timeout is over")
		if why == reason.Failed { // No more specific reason is known.
			why, m = reason.DeadlineExceeded, m.Advise(o.adviseLongerTimeout())
		}
	}
	return fail(why, m.Advise(o.fill(advice.MakeNewBackup)))
}

// planDeletion deletes the data first and the EtcdBackup afterwards, so that no finalizer is needed.
func (o Observation) planDeletion() Decision {
	switch {
	case !o.Started:
		return Decision{Action: Remove, Reason: reason.DeletionPending, Message: message.New("Nothing was written yet. Deleting the object")}
	case o.Inherited != nil && !o.Inherited.Adopted && o.EraseJob.State == state.JobAbsent:
		return o.reportNotAdopted()
	case o.SaveJob.Terminating:
		return Decision{Reason: reason.DeletionPending, Message: message.New("Waiting for the backup's Job to stop. Then its data is deleted")}
	case o.SaveJob.State == state.JobRunning:
		return Decision{Action: Stop, Reason: reason.DeletionPending, Message: message.New("Stopping the backup's Job. Then its data is deleted")}
	}
	return o.planErase()
}

// planErase returns the decision for data that may be deleted, and that no Job is writing.
func (o Observation) planErase() Decision {
	switch o.EraseJob.State {
	case state.JobSucceeded:
		return Decision{Action: Remove, Reason: reason.DeletionStarted, Message: message.Newf("The data at %s is deleted. Deleting the object", o.Location)}
	case state.JobRunning:
		return Decision{Reason: reason.DeletionStarted, Message: message.Newf("The data at %s is being deleted", o.Location).Join(describePodProblem(o.EraseJob))}
	case state.JobFailed:
		why := reason.DeletionStarted
		if o.wasEraseRefused() {
			why = reason.DeletionPending
		}
		return waitWithWarning(why, message.Newf("The data at %s could not be deleted", o.Location).Join(describeFailure(o.EraseJob)).
			Note("Quorate tries again after a day").Advise(advice.RepeatBackupJob.With("job", o.EraseJob.Name), o.fill(advice.DeleteBackupObject)))
	}
	if o.NeededBy != "" && o.Outcome == OutcomeComplete && !o.MaybePartlyDeleted {
		return waitWithWarning(reason.WaitingForRestore, message.Newf("The data at %s is not deleted yet, because %s may need it for a restore. "+
			"It is deleted when that restore is complete or cancelled", o.Location, o.NeededBy).Advise(o.fill(advice.KeepBackupData)))
	}
	if p := cmp.Or(o.StoreProblem, o.SecretProblem); p != nil {
		return o.DeletionBlocked(describeProblem(p))
	}
	return Decision{Action: Erase, Reason: reason.DeletionStarted, Message: message.Newf("A Job deletes the data at %s", o.Location)}
}

// DeletionBlocked returns the status to report when the Job that deletes the data cannot be created.
func (o Observation) DeletionBlocked(cause message.Message) Decision {
	return waitWithWarning(reason.DeletionPending,
		cause.Note(fmt.Sprintf("The data at %s is deleted once that is fixed", o.Location)).Advise(o.fill(advice.DeleteBackupObject)))
}

// MaybePartlyDeletedAfter returns the value of MaybePartlyDeleted to record after d.
func (o Observation) MaybePartlyDeletedAfter(d Decision) bool {
	return !o.wasEraseRefused() && (o.MaybePartlyDeleted || d.Reason == reason.DeletionStarted)
}

// wasEraseRefused reports whether the backup is intact after a failed deletion. Its manifest still exists, and every deletion removes that first.
func (o Observation) wasEraseRefused() bool {
	return o.EraseJob.FailedWith(reason.UnknownFormat, reason.DeletionRefused)
}

// SaveJobRejected returns the status to report when the API server rejects the Job that saves the backup. A permanent
// rejection fails the backup.
func (o Observation) SaveJobRejected(rejection message.Message, permanent bool) Decision {
	if permanent {
		return fail(reason.Failed, message.New("", o.adviseJobSettings()).Join(rejection).Advise(o.fill(advice.MakeNewBackup)))
	}
	return waitWithWarning(reason.PodNotStarting, rejection.Note("Quorate tries again"))
}

// fill completes an advice with the names of the backup and its store.
func (o Observation) fill(a advice.Advice) advice.Advice {
	return a.With("backup", o.Name, "store", o.StoreName)
}

func (o Observation) adviseLongerTimeout() advice.Advice {
	if o.Schedule == "" {
		return advice.RaiseBackupTimeout
	}
	return advice.RaiseScheduleTimeout.With("schedule", o.Schedule, "duration", o.LongerTimeout).If(o.LongerTimeout != "")
}

func (o Observation) adviseJobSettings() advice.Advice {
	if o.Schedule != "" {
		return advice.CorrectJobTemplate.With("field", "spec.template.job of EtcdBackupSchedule "+o.Schedule)
	}
	return advice.CorrectJobTemplate.With("field", "spec.job in a new EtcdBackup")
}

func describeProblem(p *state.Problem) message.Message { return message.New(p.Message, p.Advice...) }

func describeFailure(j Job) message.Message {
	return message.New(toSentence(j.Failure.Text), j.Advice...)
}

func describePodProblem(j Job) message.Message {
	if j.PodProblem == "" {
		return message.Message{}
	}
	return message.New("The Job's pod does not run: "+message.Clause(j.PodProblem), j.Advice...)
}

func waitWithWarning(why reason.Reason, m message.Message) Decision {
	return Decision{Reason: why, Message: m, Warn: true}
}

func fail(why reason.Reason, m message.Message) Decision {
	return Decision{Outcome: OutcomeFailed, Reason: why, Message: m, Warn: true}
}

// toSentence capitalizes a clause, unless it starts with a URL or a file name.
func toSentence(s string) string {
	s = message.Clause(strings.TrimSpace(s))
	if first, _, _ := strings.Cut(s, " "); s == "" || strings.ContainsAny(first, "./") {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}
