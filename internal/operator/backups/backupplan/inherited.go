package backupplan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// planFind returns the decision for an inherited backup that was not found in the store yet. It never saves new data.
func (o Observation) planFind() Decision {
	in, job := o.Inherited, o.Inherited.FindJob
	d := Decision{Reason: reason.FindingData, Message: fmt.Sprintf("This EtcdBackup stands for an earlier backup. A Job looks for it at %s.", o.Location)}
	switch missing := cmp.Or(o.StoreProblem, o.MissingStoreVolume, o.MissingPrerequisite); {
	case backupformat.CheckName(in.Name) != nil || backupformat.OwnerName(in.Name) != o.Name:
		return o.reportNotInherited(fmt.Sprintf("The annotation etcd.quorate.dev/stored-as does not name a backup of an EtcdBackup %q.", o.Name))
	case in.SHA256 == "":
		return o.reportNotInherited("This object was restored or copied from an EtcdBackup that was not complete.")
	case job.State == state.JobRunning:
		d.Warn, d.Message = job.PodProblem != "", d.Message+describePodProblem(job)
	case job.State != state.JobAbsent:
		return o.reportFindResult(job)
	case in.AwaitsCluster:
	case missing != "":
		return waitWithWarning(reason.FindingData, "%s. Quorate looks for the backup at %s once that is fixed.", missing, o.Location)
	default:
		d.Action = Find
	}
	return d
}

// reportFindResult fails the backup only if the store has answered. After any other failure the Job is repeated.
func (o Observation) reportFindResult(job Job) Decision {
	if job.FailedWith(reason.NoBackup, reason.NotTrusted, reason.BrokenManifest, reason.Damaged) {
		return o.reportNotInherited(toSentence(job.Failure.Text))
	}
	if job.Result != nil && job.Result.Manifest != nil {
		m := job.Result.Manifest
		return Decision{Outcome: OutcomeComplete, Manifest: m, Reason: reason.Complete, Message: fmt.Sprintf(
			"%s is the backup of %s, with every write up to revision %d. This object inherited it from an earlier EtcdBackup.",
			o.Location, m.CreatedAt.UTC().Format(time.RFC3339), m.Revision)}
	}
	return waitWithWarning(reason.FindingData,
		"%s So it is not known whether %s exists. Fix the cause. Quorate tries again in five minutes, or when you delete Job %q.",
		toSentence(cmp.Or(job.Failure.Text, "the Job's result names no backup")), o.Location, job.Name)
}

func (o Observation) reportNotInherited(cause string) Decision {
	return Decision{Outcome: OutcomeFailed, Warn: true, Reason: reason.DataNotFound, Message: fmt.Sprintf(
		"%s Nothing was saved in its place. For a new backup, create an EtcdBackup without the annotation etcd.quorate.dev/stored-as. "+
			"To list the store: kubectl quorate backups %s", cause, o.Cluster.Name)}
}

func (o Observation) reportNotAdopted() Decision {
	return waitWithWarning(reason.DataNotAdopted, "The data at %s is not deleted, because this object is a copy, and the original may still need the data. "+
		"Delete only this object, or see https://github.com/quorate/quorate/blob/main/docs/backup.md#how-older-backups-expire", o.Location)
}

// FindJobRejected returns the status to report when the API server rejects the Job that looks for the backup.
func FindJobRejected(cause string) Decision {
	return waitWithWarning(reason.FindingData,
		"Kubernetes refuses the Job that looks for the backup: %s. Correct spec.job or the policy; Quorate tries again.", cause)
}
