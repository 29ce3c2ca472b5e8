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

// storeLook reads the Job that looks through a schedule's store, and what it tells.
func (o *Observer) storeLook(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, sight *ScheduleSight) error {
	job, seen, err := o.job(ctx, s, resource.StoreCheckJobName(s.Name))
	if err != nil {
		return err
	}
	look := &sight.Observation.Look
	if t := s.Status.LastStoreCheckTime; t != nil {
		look.Recorded = t.Time
	}
	if seen.State != "" && job == nil {
		look.Busy = append(look.Busy, resource.StoreCheckJobName(s.Name)) // somebody else's
	}
	if job == nil {
		return o.mayLook(ctx, s, sight)
	}
	sight.StoreCheck, look.Began = job, job.CreationTimestamp.Time
	switch seen.State {
	case backupplan.JobRunning:
		return nil
	case backupplan.JobFailed:
		look.Failure = fmt.Sprintf("Job %q has failed (%s). See its Events, and the logs of its pods.", job.Name, cmp.Or(seen.Cause, "no cause is known"))
	}
	look.Ended = true
	r := seen.Result
	switch {
	case r == nil && look.Failure == "":
		look.Failure = fmt.Sprintf("Job %q left no result. See the logs of its pods.", job.Name)
	case r != nil && (r.Reason != "" || look.Failure != ""):
		look.Failure = fmt.Sprintf("%s: %s.", cmp.Or(string(r.Reason), seen.Cause), r.Message)
	}
	if look.Failure != "" {
		return nil
	}
	look.Cleaned = r.Cleaned
	for i, name := range resource.StoreCheckExpected(job) {
		if slices.Contains(r.Missing, i) {
			look.Missing = append(look.Missing, name)
		} else {
			look.Present = append(look.Present, name)
		}
	}
	return nil
}

// mayLook holds the Job back where it lacks credentials, or may not run under its ServiceAccount: each backup of
// the schedule says so. Without credentials it would use the cloud identity of a ServiceAccount that nobody has checked.
func (o *Observer) mayLook(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, sight *ScheduleSight) error {
	missing, err := o.needs(ctx, s.Namespace, s.Spec.Template.Store, s.Spec.Template.Job)
	if missing != "" {
		sight.Observation.Look.Busy = append(sight.Observation.Look.Busy, missing)
	}
	return err
}
