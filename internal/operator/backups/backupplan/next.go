package backupplan

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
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
		return Decision{Outcome: OutcomeFailed, Warn: true, Reason: reason.DataPartlyDeleted, Message: fmt.Sprintf(
			"The data at %s was being deleted when the annotation etcd.quorate.dev/delete-data was removed. "+
				"Some of it may be gone, so it is no longer a backup. Set the annotation again to delete the rest, or delete this object.", o.Location)}
	case o.Outcome == "":
		return o.planSave()
	case o.DeleteData != "":
		return waitWithWarning(reason.BadAnnotation, "The annotation etcd.quorate.dev/delete-data has the unknown value %q, so nothing is deleted. "+
			"Set it to %q to delete the data and then this object, or remove it.", o.DeleteData, DeleteDataRequested)
	}
	return Decision{}
}

// planSave returns the decision for a backup that has not finished yet.
func (o Observation) planSave() Decision {
	switch o.SaveJob.State {
	case state.JobSucceeded:
		return o.reportSucceededJob(o.SaveJob.Result)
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
		return waitWithWarning(reason.ClusterNotFound,
			"There is no EtcdCluster %q in this namespace. Create it: the backup is then made. Or delete this EtcdBackup.", c.Name)
	case o.ReplacedByRestore != "":
		return Decision{Outcome: OutcomeFailed, Warn: true, Reason: reason.DataReplaced, Message: fmt.Sprintf(
			"Nothing was saved: EtcdRestore %q replaced the data of EtcdCluster %q while this backup waited. "+
				"The earlier data is on the old PVCs for as long as that restore keeps them. To back up the restored data, make another EtcdBackup.",
			o.ReplacedByRestore, c.Name)}
	case c.Hibernated:
		return waitWithWarning(reason.ClusterNotReady, "EtcdCluster %q is hibernated. Set its spec.hibernated to false: the backup is then made.", c.Name)
	case !c.Formed:
		return waitWithWarning(reason.ClusterNotReady, "EtcdCluster %q is not formed yet. The backup is made once it is.", c.Name)
	case c.Fenced:
		return waitWithWarning(reason.ClusterNotReady, "A move has stopped the writes of EtcdCluster %q. The backup is made once it accepts writes.", c.Name)
	case c.QuorumUnknown && !o.WithoutQuorum:
		return waitWithWarning(reason.ClusterNotReady, "It is not known whether EtcdCluster %q has a quorum. %s "+
			"Do what the conditions of the EtcdCluster say: the backup is then made.", c.Name, toSentence(c.QuorumMessage))
	case !c.HasQuorum && !o.WithoutQuorum:
		return waitWithWarning(reason.QuorumLost, "EtcdCluster %q has no quorum (%s), so a backup could lack acknowledged writes. "+
			"The backup is made once there is a quorum. To save the data of one member now, set spec.withoutQuorum to true.",
			c.Name, strings.TrimSuffix(c.QuorumMessage, "."))
	}
	return o.planStoreAccess()
}

// planStoreAccess returns the decision for a backup whose cluster can be read.
func (o Observation) planStoreAccess() Decision {
	switch {
	case o.StoreProblem != "":
		return waitWithWarning(o.StoreReason, "%s. The backup is made once that is fixed.", o.StoreProblem)
	case o.StoreVolumeOwner != "":
		return waitWithWarning(reason.MembersVolume, "%s is on a volume of EtcdCluster %q, and would be lost together with it. Nothing was written. "+
			"Delete this EtcdBackup, and make one with an EtcdBackupStore on another PVC.", o.Location, o.StoreVolumeOwner)
	case o.MissingStoreVolume != "":
		return waitWithWarning(reason.StoreVolumeMissing, "%s. The backup is made once that is fixed.", o.MissingStoreVolume)
	case o.MissingPrerequisite != "":
		return waitWithWarning(reason.SecretInvalid, "%s. The backup is made once that is fixed.", o.MissingPrerequisite)
	}
	return o.planStart()
}

// planStart returns the decision for a backup that nothing blocks any more. Only now does it fail for being late, so
// that its schedule repeats the run once, when that can succeed.
func (o Observation) planStart() Decision {
	if o.TooLate && !o.Started {
		return Decision{Outcome: OutcomeFailed, Warn: true, Reason: reason.TooLate, Message: "Nothing was saved, because the time in the name " +
			"of this backup is long past. An active schedule makes the next backup under a new name."}
	}
	return Decision{Action: Start, Reason: reason.Starting, Message: o.describeSave()}
}

// Queued returns the status to report in place of the action Start while the operator has no free backup slot.
func Queued() Decision {
	return Decision{Reason: reason.Queued, Message: "The operator has reached its limit of concurrent backups. " +
		"Wait for this backup's turn, or raise the operator's flag --max-concurrent-backups."}
}

func (o Observation) describeSave() string {
	kind := "EtcdCluster"
	if o.Cluster.External {
		kind = "etcd"
	}
	return fmt.Sprintf("A Job backs up %s %q to %s.", kind, o.Cluster.Name, o.Location)
}

func (o Observation) reportRunningJob() Decision {
	d := Decision{Reason: reason.Running, Message: o.describeSave()}
	switch {
	case o.SaveJob.LacksFormerImage:
		d.Action, d.Reason, d.Message = Stop, reason.Starting, "The Job's image cannot be pulled. Replacing the Job, because the operator may have another image now."
	case o.SaveJob.PodProblem != "":
		d.Reason, d.Warn = reason.PodNotStarting, true
		d.Message = fmt.Sprintf("The Job's pod does not run: %s. The backup continues once that is fixed. "+
			"If the spec is wrong, delete this EtcdBackup and apply a corrected one. For a scheduled backup, correct the EtcdBackupSchedule.",
			strings.TrimSuffix(o.SaveJob.PodProblem, "."))
	case o.SaveJob.Attempts > 0 && o.SaveJob.Failure.Reported:
		d.Message = fmt.Sprintf("Attempt %d has failed (%s). Trying again.", o.SaveJob.Attempts, o.SaveJob.Failure.Text)
	}
	return d
}

// planLateFind lets the store decide the outcome. After a restore of the control plane, Kubernetes fails a Job for its
// deadline although it had succeeded. Every backup of the control plane contains its own Job in that state.
func (o Observation) planLateFind(job Job) Decision {
	d := Decision{Reason: reason.FindingData, Message: fmt.Sprintf("The result of the backup's Job is unknown. A Job looks for the backup at %s.", o.Location)}
	switch job.State {
	case state.JobSucceeded:
		return o.reportSucceededJob(job.Result)
	case state.JobFailed:
		return o.reportFailedJob()
	case state.JobRunning:
		d.Warn, d.Message = job.PodProblem != "", d.Message+describePodProblem(job)
	default:
		if o.StoreProblem != "" {
			return waitWithWarning(reason.FindingData, "%s. Quorate looks for the backup at %s once that is fixed.", o.StoreProblem, o.Location)
		}
		d.Action = Find
	}
	return d
}

func (o Observation) reportSucceededJob(r *backupformat.Result) Decision {
	if r == nil || r.Manifest == nil {
		return Decision{Outcome: OutcomeFailed, Warn: true, Reason: reason.Failed,
			Message: fmt.Sprintf("The Job succeeded but reported no result, so it is not known whether %s is complete. "+
				"Do not rely on it: make another EtcdBackup.", o.Location)}
	}
	d := Decision{Outcome: OutcomeComplete, Manifest: r.Manifest, Reason: reason.Complete,
		Message: fmt.Sprintf("%s has every write up to revision %d, verified by %s. %s The backup stays in the store when this object is deleted.",
			o.Location, r.Manifest.Revision, describeVerification(string(r.Manifest.Verification)), describeConfirmation(r.Manifest.ConfirmedBy))}
	if r.NameReused && !o.Scheduled {
		d.Reason, d.Warn = reason.NameReused, true
		d.Message = fmt.Sprintf("This is a new backup, not the one that another EtcdBackup %q left in the store. %s To see both: kubectl quorate backups %s",
			o.Name, d.Message, o.Cluster.Name)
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
	d := Decision{Outcome: OutcomeFailed, Warn: true, Reason: cmp.Or(o.SaveJob.Failure.Reason, reason.Failed), Message: toSentence(o.SaveJob.Failure.Text)}
	if o.SaveJob.TimedOut {
		d.Message = "spec.timeout is over. " + d.Message
		if d.Reason == reason.Failed {
			d.Reason = reason.DeadlineExceeded // No more specific reason is known.
			d.Message += " If the backup only needs more time, raise spec.timeout."
		}
	}
	d.Message += " Fix the cause, then make another EtcdBackup."
	return d
}

// planDeletion deletes the data first and the EtcdBackup afterwards, so that no finalizer is needed.
func (o Observation) planDeletion() Decision {
	switch {
	case !o.Started:
		return Decision{Action: Remove, Reason: reason.DeletionPending, Message: "Nothing was written yet. Deleting the object."}
	case o.Inherited != nil && !o.Inherited.Adopted && o.EraseJob.State == state.JobAbsent:
		return o.reportNotAdopted()
	case o.SaveJob.Terminating:
		return Decision{Reason: reason.DeletionPending, Message: "Waiting for the backup's Job to stop. Then its data is deleted."}
	case o.SaveJob.State == state.JobRunning:
		return Decision{Action: Stop, Reason: reason.DeletionPending, Message: "Stopping the backup's Job. Then its data is deleted."}
	}
	return o.planErase()
}

// planErase returns the decision for data that may be deleted, and that no Job is writing.
func (o Observation) planErase() Decision {
	switch o.EraseJob.State {
	case state.JobSucceeded:
		return Decision{Action: Remove, Reason: reason.DeletionStarted, Message: fmt.Sprintf("The data at %s is deleted. Deleting the object.", o.Location)}
	case state.JobRunning:
		return Decision{Reason: reason.DeletionStarted, Message: fmt.Sprintf("The data at %s is being deleted.%s", o.Location, describePodProblem(o.EraseJob))}
	case state.JobFailed:
		why := reason.DeletionStarted
		if o.wasEraseRefused() {
			why = reason.DeletionPending
		}
		return waitWithWarning(why, "The data at %s could not be deleted: %s. Fix the cause, then delete Job %q to try again now; "+
			"otherwise it is tried again after a day. To keep the data, delete this object.", o.Location, o.EraseJob.Failure.Text, o.EraseJob.Name)
	}
	if o.NeededBy != "" && o.Outcome == OutcomeComplete && !o.MaybePartlyDeleted {
		return waitWithWarning(reason.WaitingForRestore, "The data at %s is not deleted yet, because %s may need it for a restore. "+
			"It is deleted when that restore is complete or cancelled. To keep the backup, remove the annotation etcd.quorate.dev/delete-data.", o.Location, o.NeededBy)
	}
	if missing := cmp.Or(o.StoreProblem, o.MissingPrerequisite); missing != "" {
		return o.reportBlockedDeletion(missing)
	}
	return Decision{Action: Erase, Reason: reason.DeletionStarted, Message: fmt.Sprintf("A Job deletes the data at %s.", o.Location)}
}

// EraseJobRejected returns the status to report when the API server rejects the Job that deletes the data.
func (o Observation) EraseJobRejected(cause string) Decision {
	return o.reportBlockedDeletion("Kubernetes refuses the Job: " + cause)
}

// reportBlockedDeletion reports why the deletion cannot start.
func (o Observation) reportBlockedDeletion(cause string) Decision {
	return waitWithWarning(reason.DeletionPending, "%s. The data at %s is deleted once that is fixed. To keep the data, delete this object.", cause, o.Location)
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
func SaveJobRejected(cause string, permanent bool) Decision {
	if permanent {
		return Decision{Outcome: OutcomeFailed, Warn: true, Reason: reason.Failed,
			Message: fmt.Sprintf("Kubernetes refuses the Job: %s. Correct spec.job, here or in the EtcdBackupSchedule, and make another EtcdBackup.", cause)}
	}
	return waitWithWarning(reason.PodNotStarting, "Kubernetes refuses the Job for now: %s. Quorate tries again.", cause)
}

func describePodProblem(j Job) string {
	if j.PodProblem == "" {
		return ""
	}
	return fmt.Sprintf(" The Job's pod does not run: %s.", strings.TrimSuffix(j.PodProblem, "."))
}

func waitWithWarning(why reason.Reason, format string, args ...any) Decision {
	return Decision{Reason: why, Message: fmt.Sprintf(format, args...), Warn: true}
}

// toSentence ends s with a period and capitalizes it, unless it starts with a URL or a file name.
func toSentence(s string) string {
	s = strings.TrimSuffix(strings.TrimSpace(s), ".")
	if s == "" {
		return s
	}
	if first, _, _ := strings.Cut(s, " "); strings.ContainsAny(first, "./") {
		return s + "."
	}
	return strings.ToUpper(s[:1]) + s[1:] + "."
}
