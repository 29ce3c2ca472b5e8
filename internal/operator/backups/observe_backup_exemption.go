package backups

import (
	"context"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeExemption records in res whether a complete backup should be exempt from retention, and what the store needs for that.
func (o Observer) observeExemption(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult) (err error) {
	obs, e := res.Observation, &res.Exemption
	e.Stored = b.Status.Record.Exempt
	if e.Wanted = e.Stored; obs.Outcome != backupplan.OutcomeComplete || obs.Deleting || obs.DeleteData != "" {
		return nil
	}

	e.Wanted = scope.IsReleased(b)
	if res.ExemptJob, e.Job, err = o.ObserveJob(ctx, b, resource.ExemptJobName(b.Name)); res.ExemptJob != nil {
		e.JobExempts = !ptr.Deref(backuppod.RequestOf(res.ExemptJob).Exempt, backupformat.Exempt{}).Revoke
	}
	if err != nil || e.Wanted == e.Stored || e.Job.State != state.JobAbsent {
		return err
	}

	problem := obs.StoreProblem
	if problem == nil {
		problem, err = o.CheckWritable(ctx, res.Store, res.Cluster)
	}
	if problem == nil && err == nil {
		_, problem, err = o.CheckJobPrerequisites(ctx, res.Store, new(resource.JobDefaults(res.Cluster, b)), observe.KeyNeeds{})
	}
	if problem != nil {
		e.Problem = message.New(problem.Message, problem.Advice...)
	}
	return err
}
