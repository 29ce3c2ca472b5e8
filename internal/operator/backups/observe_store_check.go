package backups

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeStoreCheck reads the Job that checks a schedule's store, and stores the Job and its result in res.
func (o Observer) observeStoreCheck(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, res *ScheduleResult) error {
	job, jobStatus, err := o.ObserveJob(ctx, s, resource.StoreCheckJobName(s.Name))
	if err != nil {
		return err
	}
	check := &res.Observation.StoreCheck
	if t := s.Status.LastStoreCheckTime; t != nil {
		check.LastRecordedStart = t.Time
	}
	check.ScopeChanged = s.Status.Record.LastStoreCheckScope != res.CheckScope
	check.LastFailed = !findCheckFailure(s).IsEmpty()
	if jobStatus.State != "" && job == nil {
		check.OtherActiveBackups = append(check.OtherActiveBackups, resource.StoreCheckJobName(s.Name)) // A Job with a different owner has this name.
	}
	if job == nil {
		return nil
	}
	res.StoreCheck, check.StartedAt = job, job.CreationTimestamp.Time
	res.Checked = v1alpha1.EtcdBackupScheduleStatus{
		Record: v1alpha1.ScheduleRecord{LastStoreCheckScope: job.Annotations[resource.AnnotationStoreCheckScope]}, StoredClusters: s.Status.StoredClusters,
	}
	switch check.Finished = jobStatus.State != state.JobRunning; {
	case jobStatus.Result != nil:
		res.addCheckFindings(s, jobStatus.Result)
	case check.Finished:
		check.Failure = message.Newf("The store could not be checked (%s): %s", cmp.Or(jobStatus.Failure.Reason, reason.Failed),
			message.Clause(jobStatus.Failure.Text)).Advise(jobStatus.Advice...)
	}
	inputsChanged := jobStatus.LacksFormerImage || res.CheckScope != res.Checked.Record.LastStoreCheckScope
	check.Outdated = !check.Finished && jobStatus.PodProblem != "" && res.CheckScope != "" && inputsChanged
	if check.Finished && check.StartedAt.After(check.LastRecordedStart) {
		res.healthSource.CheckFailure, res.healthSource.CheckedAt, res.healthSource.UnreadableCount = message.Message{}, check.StartedAt, check.UnreadableCount
		if !check.Failure.IsEmpty() {
			_, res.healthSource.CheckFailure = check.Summary()
		}
	}
	return nil
}

// findCheckFailure returns the message of the schedule's last store check if that failed, or an empty one.
func findCheckFailure(s *v1alpha1.EtcdBackupSchedule) message.Message {
	if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionStoreChecked); c != nil && c.Reason == string(reason.StoreCheckFailed) {
		return diagnosis.Read(s.Status.Conditions, s.Status.Diagnoses, c.Type)
	}
	return message.Message{}
}

// addCheckFindings stores the result of a successful store check.
func (s *ScheduleResult) addCheckFindings(owner *v1alpha1.EtcdBackupSchedule, r *backupformat.Result) {
	check, job := &s.Observation.StoreCheck, s.StoreCheck
	s.Checked.StoredClusters = dropChosenSkips(toStoredClusters(r.Check.Lineages), owner.Status.StoredClusters, s.Cluster)
	s.Checked.UnreadableBackups = int32(min(max(r.Check.Unreadable, 0), math.MaxInt32))
	if scope := job.Annotations[resource.AnnotationRecoveryScope]; scope != "" && r.Check.Recovery != nil {
		const maxNameBytes, maxProblemBytes = 512, 2048 // the limits of the schema
		name := r.Check.Recovery.Backup.Base()
		s.Checked.Recovery = &v1alpha1.RecoveryCheck{
			Scope: scope, Backup: bounds.Truncate(name, maxNameBytes), Problem: bounds.Truncate(backuppod.WithStoreURL(job, r.Check.Recovery.Problem), maxProblemBytes),
		}
	}
	s.healthSource.FormerLineages = findFormerLineages(owner, s.Cluster, s.Checked.StoredClusters)
	check.RemovedCount, check.CleanupRefusal, check.UnreadableCount = r.Check.Cleaned, r.Warning, r.Check.Unreadable
	check.UnknownFormatCount = r.Check.UnknownFormat + r.Check.UnknownSegments
	for i, name := range resource.ExpectedBackups(job) {
		switch b := s.Backups[name]; {
		case !slices.Contains(r.Check.Missing, i):
			check.Present = append(check.Present, name)
		case b != nil && b.Annotations[v1alpha1.AnnotationDeleteData] == "": // Retention may delete a backup during the check.
			check.Missing = append(check.Missing, name)
		}
	}
}

// dropChosenSkips removes a skipped parent if the spec asks for older data. It also does so if an earlier check of this timeline
// reported none: that choice, or the backup from which the cluster began, was removed since. c may be nil.
func dropChosenSkips(found, recorded []v1alpha1.StoredCluster, c *v1alpha1.EtcdCluster) []v1alpha1.StoredCluster {
	isSkipped := func(l v1alpha1.StoredCluster) bool { return l.Relation == string(backupformat.Skipped) }
	isOwn := func(l v1alpha1.StoredCluster) bool { return c != nil && l.Timeline == c.Status.ClusterID }
	namesBackup := func(entry string) bool { return strings.Contains(entry, ".") }
	wantsNewest := storeref.OfRecovery(c) != "" && observe.SelectsOwnNewestBackup(c, *c.Spec.Bootstrap.Restore) &&
		!slices.ContainsFunc(c.Spec.Bootstrap.Restore.Exclude, namesBackup)
	if !wantsNewest || slices.ContainsFunc(recorded, isOwn) && !slices.ContainsFunc(recorded, isSkipped) {
		return slices.DeleteFunc(found, isSkipped)
	}
	return found
}

func toStoredClusters(found []backupformat.Lineage) (stored []v1alpha1.StoredCluster) {
	for _, l := range found[:min(len(found), backupformat.MaxLineages)] {
		if year := l.CreatedAt.UTC().Year(); year < 1970 || year > 9999 { // The API server would reject the whole status.
			l.CreatedAt = time.Unix(0, 0)
		}
		stored = append(stored, v1alpha1.StoredCluster{
			ID: l.ID.String(), Timeline: l.Timeline.String(), LastBackupTime: new(metav1.NewTime(l.CreatedAt)), Relation: bounds.Truncate(string(l.Relation), 16),
		})
	}
	return stored
}
