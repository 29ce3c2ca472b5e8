package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeStoreCheck reads the Job that checks a schedule's store, and stores the Job and its result in res.
func (o *Observer) observeStoreCheck(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, res *ScheduleResult) error {
	job, jobStatus, err := o.observeJob(ctx, s, resource.StoreCheckJobName(s.Name))
	if err != nil {
		return err
	}
	check := &res.Observation.StoreCheck
	if t := s.Status.LastStoreCheckTime; t != nil {
		check.LastRecordedStart = t.Time
	}
	check.ScopeChanged = s.Status.LastStoreCheckScope != resource.StoreCheckScope(s, res.Cluster)
	last := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionStoreChecked)
	check.LastFailed = last != nil && last.Reason == string(series.ReasonStoreCheckFailed)
	if jobStatus.State != "" && job == nil {
		check.OtherActiveBackups = append(check.OtherActiveBackups, resource.StoreCheckJobName(s.Name)) // A Job with a different owner has this name.
	}
	if job == nil {
		return nil
	}
	res.StoreCheck, check.StartedAt = job, job.CreationTimestamp.Time
	res.StoreCheckScope, res.StoredLineages = job.Annotations[resource.AnnotationStoreCheckScope], s.Status.StoredLineages
	observeStoreCheckResult(s, jobStatus, res)
	return nil
}

func observeStoreCheckResult(s *v1alpha1.EtcdBackupSchedule, jobStatus backupplan.Job, res *ScheduleResult) {
	check, job := &res.Observation.StoreCheck, res.StoreCheck
	switch jobStatus.State {
	case backupplan.JobRunning:
		return
	case backupplan.JobFailed:
		check.Failure = fmt.Sprintf("Job %q has failed (%s). See its Events, and the logs of its pods.",
			job.Name, cmp.Or(jobStatus.FailureReason, "no cause is known"))
	}
	check.Finished = true
	r := jobStatus.Result
	switch {
	case r == nil && check.Failure == "":
		check.Failure = fmt.Sprintf("Job %q left no result. See the logs of its pods.", job.Name)
	case r != nil && (r.Reason != "" || check.Failure != ""):
		check.Failure = fmt.Sprintf("%s: %s.", cmp.Or(string(r.Reason), jobStatus.FailureReason), r.Message)
	}
	if check.Failure != "" {
		return
	}
	res.StoredLineages = toStoredLineages(r.Lineages)
	res.healthSource.FormerLineages = findFormerLineages(s, res.Cluster, res.StoredLineages)
	check.RemovedCount, check.CleanupRefusal = r.Cleaned, r.Message
	for i, name := range resource.ParseExpectedBackups(job) {
		if slices.Contains(r.Missing, i) {
			check.Missing = append(check.Missing, name)
		} else {
			check.Present = append(check.Present, name)
		}
	}
}

func toStoredLineages(found []backupformat.Lineage) (stored []v1alpha1.StoredLineage) {
	for _, l := range found[:min(len(found), backupformat.MaxLineages)] {
		if year := l.CreatedAt.UTC().Year(); year < 1970 || year > 9999 { // The API server would reject the whole status.
			l.CreatedAt = time.Unix(0, 0)
		}
		stored = append(stored, v1alpha1.StoredLineage{ID: l.ID.String(), Timeline: l.Timeline.String(), LastBackupTime: new(metav1.NewTime(l.CreatedAt))})
	}
	return stored
}
