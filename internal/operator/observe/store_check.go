package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeStoreCheck reads the Job that checks a schedule's store, and stores the Job and its result in res.
func (o *Observer) observeStoreCheck(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, res *ScheduleSight) error {
	job, jobStatus, err := o.observeJob(ctx, s, resource.StoreCheckJobName(s.Name))
	if err != nil {
		return err
	}
	check := &res.Observation.Look
	if t := s.Status.LastStoreCheckTime; t != nil {
		check.Recorded = t.Time
	}
	if jobStatus.State != "" && job == nil {
		check.Busy = append(check.Busy, resource.StoreCheckJobName(s.Name)) // A Job with a different owner has this name.
	}
	if job == nil {
		return o.observeStoreCheckPrerequisites(ctx, s, res)
	}
	res.StoreCheck, check.Began = job, job.CreationTimestamp.Time
	switch jobStatus.State {
	case backupplan.JobRunning:
		return nil
	case backupplan.JobFailed:
		check.Failure = fmt.Sprintf("Job %q has failed (%s). See its Events, and the logs of its pods.", job.Name, cmp.Or(jobStatus.Cause, "no cause is known"))
	}
	check.Ended = true
	r := jobStatus.Result
	switch {
	case r == nil && check.Failure == "":
		check.Failure = fmt.Sprintf("Job %q left no result. See the logs of its pods.", job.Name)
	case r != nil && (r.Reason != "" || check.Failure != ""):
		check.Failure = fmt.Sprintf("%s: %s.", cmp.Or(string(r.Reason), jobStatus.Cause), r.Message)
	}
	if check.Failure != "" {
		return nil
	}
	check.Cleaned = r.Cleaned
	for i, name := range resource.StoreCheckExpected(job) {
		if slices.Contains(r.Missing, i) {
			check.Missing = append(check.Missing, name)
		} else {
			check.Present = append(check.Present, name)
		}
	}
	return nil
}

// observeStoreCheckPrerequisites marks the store check in res as blocked if its Job lacks credentials or may not use
// its ServiceAccount. Without credentials the Job would use the cloud identity of an unchecked ServiceAccount. The
// schedule's backups report the problem to the user.
func (o *Observer) observeStoreCheckPrerequisites(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, res *ScheduleSight) error {
	missing, err := o.checkJobPrerequisites(ctx, s.Namespace, s.Spec.Template.Store, s.Spec.Template.Job)
	if missing != "" {
		res.Observation.Look.Busy = append(res.Observation.Look.Busy, missing)
	}
	return err
}
