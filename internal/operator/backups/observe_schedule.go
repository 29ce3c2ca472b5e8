package backups

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ScheduleResult is the observation of one EtcdBackupSchedule, with the objects needed to act on it.
type ScheduleResult struct {
	Observation scheduleplan.Observation
	// ObservedSpec is the backup timing that is in effect.
	ObservedSpec timetable.ObservedSpec
	source
	// Backups are the EtcdBackups that the schedule has created, by name.
	Backups map[string]*v1alpha1.EtcdBackup

	// StoreCheck is the Job that checks the store, or nil.
	StoreCheck *batchv1.Job

	// Store is the store that the schedule writes to. It is nil if it does not exist.
	Store *v1alpha1.EtcdBackupStore
	// BackupInputs are those of a backup that would start now. They are empty while none can start.
	BackupInputs v1alpha1.InputHashes
	// DefaultArchive is the current value for the status. Archive has the settings that follow from it and from the spec, or is nil.
	DefaultArchive v1alpha1.DefaultArchive
	Archive        *v1alpha1.Archive
	// CheckScope and RecoveryScope identify the inputs of a check that would start now; see resource.StoreCheckRequest.
	CheckScope, RecoveryScope string
	// Checked has the fields of the status that change once the Job in StoreCheck is recorded.
	Checked v1alpha1.EtcdBackupScheduleStatus
	// clusterBackups are the schedule's backups and the verified manual backups in its store, without those of an
	// earlier cluster with the same name.
	clusterBackups []scheduleplan.Backup
	healthSource   scheduleplan.Source
}

// ApplyDecision updates the result in place to the state after d was performed.
func (s *ScheduleResult) ApplyDecision(d scheduleplan.Decision, now time.Time) {
	previousCount := len(s.Observation.Backups)
	s.Observation = s.Observation.AfterAction(d, now)
	s.clusterBackups = append(s.clusterBackups, s.Observation.Backups[previousCount:]...)
}

// Health returns the health of the schedule's backups, given its current decision.
func (s *ScheduleResult) Health(d scheduleplan.Decision, now time.Time) scheduleplan.Health {
	healthSource, c := s.healthSource, s.Observation.Cluster
	healthSource.NextRun, healthSource.DrillFailure = d.NextRun, message.Message{} // A schedule reports drills in a separate condition.
	healthSource.Blocker = message.Message{}
	if scheduleplan.BlocksBackups(d.Reason) {
		healthSource.Blocker = d.Message
	}
	if !c.Found {
		healthSource.IdleCause, healthSource.IdleAdvice = "has no cluster to back up", nil
	}
	return scheduleplan.HealthOf(s.clusterBackups, []scheduleplan.Source{healthSource}, c, now)
}

// ObserveSchedule observes one EtcdBackupSchedule, its cluster, its backups and its store check. An error means that
// Kubernetes could not be read.
func (o Observer) ObserveSchedule(ctx context.Context, s *v1alpha1.EtcdBackupSchedule) (*ScheduleResult, error) {
	res := &ScheduleResult{Backups: map[string]*v1alpha1.EtcdBackup{}}
	src, err := o.observeSource(ctx, s.Namespace, s.Spec.SourceName(), s.Spec.StoreName, s.Spec.External)
	if err != nil {
		return nil, err
	}
	cluster, c := src.Cluster, src.summary
	store, storeProblem, err := o.GetStore(ctx, s.Namespace, storeref.Name(s.Spec.StoreName, cluster), observe.AdviseOnStoreName(s, s.Spec.StoreName, cluster))
	if err != nil {
		return nil, err
	}
	res.source, res.Store, res.healthSource = src, store, summarizeSchedule(s, cluster, store)
	backups, err := o.listScheduleBackups(ctx, s)
	if err != nil {
		return nil, err
	}
	if res.DefaultArchive, err = o.observeDefaultArchive(ctx, s, cluster, store); err != nil {
		return nil, err
	}
	res.Archive = s.Spec.ArchiveWith(res.DefaultArchive)
	obs := &res.Observation
	slots, parseError := parseBackupSlots(s)
	res.ObservedSpec = currentObservedSpec(s, slots, o.Now())
	*obs = scheduleplan.Observation{
		Deleting: s.DeletionTimestamp != nil, SpecError: parseError, Schedule: scheduleSpec(s, slots), Policy: retentionPolicy(s, res.Archive, slots),
		Cluster: scheduleplan.Cluster{
			Name: c.Name, Found: c.Found, Formed: c.Formed, Hibernated: c.Hibernated, Fenced: c.Fenced,
			Restored:   cluster != nil && cluster.Status.Record.Restore != nil,
			HasFinding: c.HasFinding, IsUnchecked: cluster != nil && cluster.Status.Record.DataCheck != "" && !c.HasFinding,
		},
		Created: s.CreationTimestamp.Time, EffectiveSince: res.ObservedSpec.Since, LastBackup: s.Status.LastBackup,
	}
	if t := s.Status.LastScheduleTime; t != nil {
		obs.StartedSlots = append(obs.StartedSlots, t.Time)
	}
	if err := o.addScheduleBackups(ctx, s, backups, res); err != nil {
		return nil, err
	}
	if obs.BackupsInUse, err = o.listBackupsInUse(ctx, s.Namespace, res.Backups); err != nil {
		return nil, err
	}
	if err := o.protectRecoveryBackup(ctx, backups, res); err != nil {
		return nil, err
	}
	if storeProblem == nil {
		storeProblem, err = o.observeScheduleStore(ctx, s, backups, res)
	}
	if err != nil {
		return nil, err
	}
	obs.StoreProblem = toSeriesProblem(storeProblem)
	return res, o.observeStoreCheck(ctx, s, res)
}

// observeScheduleStore records in res whether a backup could start in res.Store, and what has changed since the last backup and the last
// check. It returns a problem if the schedule may not write there.
func (o Observer) observeScheduleStore(
	ctx context.Context, s *v1alpha1.EtcdBackupSchedule, backups []v1alpha1.EtcdBackup, res *ScheduleResult,
) (*state.Problem, error) {
	obs, cluster, store := &res.Observation, res.Cluster, res.Store
	if problem, err := o.CheckWritable(ctx, store, cluster); problem != nil || err != nil {
		return problem, err
	}
	job := resource.JobDefaults(cluster, slices.Collect(maps.Values(res.Backups))...)
	secrets, problem, err := o.CheckStoreInputs(ctx, store, &job)
	problem = cmp.Or(res.secretProblem, problem)
	if obs.TemplateProblem = toSeriesProblem(problem); problem != nil || err != nil || !obs.Cluster.Formed {
		return nil, err
	}
	timeline, newest := ptr.Deref(currentTimeline(cluster), v1alpha1.Timeline{}), ""
	if obs.StoreCheck.ChecksRecovery = resource.ChecksRecovery(s, cluster); obs.StoreCheck.ChecksRecovery {
		newest = findNewestInStore(backups, cluster, store)
		res.RecoveryScope = recoveryScope(cluster, store, newest != "")
	}
	clusterID := ptr.Deref(cluster, v1alpha1.EtcdCluster{}).Status.ClusterID
	pod := backuppod.Settings{Defaults: job, Job: s.Spec.Template.Job}.Pod(store.Spec)
	res.CheckScope = resource.Scope(store.Spec, secrets.Version, clusterID, pod, res.RecoveryScope, newest)
	destination := store.Spec
	destination.Job, destination.TrustedPublicKeys = v1alpha1.JobTemplate{}, nil // A needless backup would displace an older one.
	// A cluster that has started empty is no fork. Its backup would compete with those of its predecessor, so that is not hurried.
	isFork := timeline.ForkRevision > 0
	inputs := v1alpha1.InputHashes{Store: resource.Scope(destination, secrets.Destination), Timeline: resource.Scope(clusterID), Secrets: secrets.Version}
	res.BackupInputs = inputs
	if last := s.Status.Record.LastBackupInputs; last.Store != "" {
		obs.ScopeChanged = last.Store != inputs.Store || isFork && last.Timeline != inputs.Timeline ||
			last != inputs && scheduleplan.HasLastFailed(res.clusterBackups) // Corrected credentials may cure the failure.
	} else { // A schedule that is applied after a disaster has no record of the former timeline.
		obs.ScopeChanged = isFork && len(res.clusterBackups) == 0
	}
	return nil, nil
}

func toSeriesProblem(p *state.Problem) *scheduleplan.Problem {
	if p == nil {
		return nil
	}
	return &scheduleplan.Problem{Reason: p.Reason, Message: message.New(p.Message, p.Advice...)}
}

// getCluster returns the named EtcdCluster, or nil if it does not exist.
func (o Observer) getCluster(ctx context.Context, namespace, name string) (*v1alpha1.EtcdCluster, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if found, err := observe.GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdCluster, namespace, name, cluster); !found {
		return nil, err
	}
	return cluster, nil
}

// parseBackupSlots parses the cron expression and time zone of a schedule. If they are invalid, it returns nil and a
// message.
func parseBackupSlots(s *v1alpha1.EtcdBackupSchedule) (slots *timetable.Cron, parseError message.Message) {
	slots, err := timetable.Parse(s.Spec.Schedule, s.Spec.TimeZone)
	if err != nil {
		return nil, describeParseError(s, err, false)
	}
	return slots, message.Message{}
}

// describeParseError returns the message for an error of timetable.Parse, with a patch of the invalid field.
func describeParseError(s *v1alpha1.EtcdBackupSchedule, err error, isDrill bool) message.Message {
	path, correct := "spec.", advice.CorrectSchedule.With("schedule", s.Name, "zone", "", "drillCron", "")
	if _, zoneErr := timetable.Parse("@daily", s.Spec.TimeZone); zoneErr != nil {
		correct = advice.CorrectSchedule.With("schedule", s.Name, "cron", "", "drillCron", "")
	} else if isDrill {
		path, correct = "spec.drill.", advice.CorrectSchedule.With("schedule", s.Name, "cron", "", "zone", "")
	}
	return message.New(path+err.Error(), correct)
}

// currentObservedSpec returns the backup timing that is in effect. An invalid schedule is recorded too, so that its
// correction applies only from the time of the correction.
func currentObservedSpec(s *v1alpha1.EtcdBackupSchedule, slots *timetable.Cron, now time.Time) timetable.ObservedSpec {
	recorded := observedSpecFromStatus(ptr.Deref(s.Status.Record.ObservedSchedule, v1alpha1.ObservedSchedule{}))
	if slots == nil {
		return timetable.ObservedSpec{Slots: s.Spec.Schedule + " " + s.Spec.TimeZone, Suspended: s.Spec.Suspend, Since: recorded.Since}
	}
	return recorded.Update(slots, s.Spec.Suspend, now.Truncate(time.Second))
}

func observedSpecFromStatus(t v1alpha1.ObservedSchedule) timetable.ObservedSpec {
	spec := timetable.ObservedSpec{Slots: t.Slots, Suspended: t.Suspended}
	if t.Since != nil {
		spec.Since = t.Since.Time
	}
	return spec
}

func scheduleSpec(s *v1alpha1.EtcdBackupSchedule, slots *timetable.Cron) timetable.Spec {
	spec := timetable.Spec{
		Schedule: s.Name, UID: string(s.UID), Suspended: s.Spec.Suspend, Immediate: s.Spec.Immediate,
		Jitter: durationOrDefault(s.Spec.Jitter, 0), StartingDeadline: durationOrDefault(s.Spec.StartingDeadline, 0),
	}
	if slots != nil {
		spec.Slots = slots
	}
	return spec
}

func retentionPolicy(s *v1alpha1.EtcdBackupSchedule, archive *v1alpha1.Archive, slots *timetable.Cron) retention.Policy {
	if slots == nil {
		return retention.Policy{}
	}
	return retention.PolicyOf(s.Spec.Retention, archive, slots.Zone())
}

func durationOrDefault(d *v1alpha1.Duration, defaultValue time.Duration) time.Duration {
	return ptr.Deref(d, v1alpha1.Duration{Duration: defaultValue}).Duration
}

// summarizeBackup returns the facts about a backup that scheduling, retention and backup health need.
func summarizeBackup(b *v1alpha1.EtcdBackup, now time.Time) scheduleplan.Backup {
	summary := scheduleplan.Backup{RetainData: b.Spec.WhenExpired != v1alpha1.ExpiryDelete, Store: b.Status.StoreURL, StoreName: b.Status.StoreName}
	summary.Name, summary.Created, summary.State = b.Name, b.CreationTimestamp.Time, retention.Running
	if t := b.Status.StartTime; t != nil {
		summary.Created = t.Time
	}
	_, summary.Inherited = resource.InheritedBackup(b)
	summary.Manual = b.Status.ScheduleName == "" && !summary.Inherited
	summary.Period, summary.Revision = b.Annotations[v1alpha1.AnnotationArchivePeriod], b.Status.Revision
	summary.Completed, summary.DeletingSince = ptr.Deref(b.Status.CompletionTime, metav1.Time{}).Time, deletionStartTime(b, now)
	switch observe.RecordedOutcome(b) {
	case backupplan.OutcomeComplete:
		summary.State, summary.Verified, summary.Cluster = retention.Complete, retention.Verification(b.Status.Verified), b.Status.ClusterID
		if meta.IsStatusConditionFalse(b.Status.Conditions, v1alpha1.ConditionAvailable) {
			summary.State = retention.Missing
		}
	case backupplan.OutcomeFailed:
		summary.State, summary.Failure = retention.Failed, diagnosis.Read(b.Status.Conditions, b.Status.Diagnoses, v1alpha1.ConditionFailed)
	default:
		summary.WaitReason = backupWaitReason(b)
		summary.Blocker = diagnosis.Read(b.Status.Conditions, b.Status.Diagnoses, v1alpha1.ConditionStalled)
	}
	return summary
}

// deletionStartTime returns when the deletion of a backup or of its data started. It returns the zero time if neither
// is being deleted.
func deletionStartTime(b *v1alpha1.EtcdBackup, now time.Time) time.Time {
	if t := b.DeletionTimestamp; t != nil {
		return t.Time
	}
	cond := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted)
	switch {
	case cond != nil && (cond.Reason == string(reason.DeletionPending) || cond.Reason == string(reason.DeletionStarted) || observe.IsDeletionDeferred(b)):
		return cond.LastTransitionTime.Time
	case cond != nil && cond.Reason == string(reason.DataNotAdopted), isUnconfirmed(b) && observe.RecordedOutcome(b) == "": // No deletion can start.
	case b.Annotations[v1alpha1.AnnotationDeleteData] == backupplan.DeleteDataRequested:
		return now // The EtcdBackup controller has not seen the annotation yet.
	}
	return time.Time{}
}

// isBackupOfCluster reports whether a backup belongs to this cluster rather than to an earlier one with the same name.
// An incomplete backup has no cluster ID yet, so its creation time decides.
func isBackupOfCluster(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) bool {
	switch {
	case isUnconfirmed(b):
		return false
	case c == nil:
		return true
	case b.Status.ClusterID != "":
		return b.Status.ClusterID == c.Status.ClusterID
	default:
		return !b.CreationTimestamp.Before(&c.CreationTimestamp)
	}
}

// summarizeSchedule returns the facts about a schedule that backup health depends on. c and store may be nil.
func summarizeSchedule(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore) scheduleplan.Source {
	slots, parseError := parseBackupSlots(s)
	summary := scheduleplan.Source{
		Name: s.Name, EffectiveSince: s.CreationTimestamp.Time, Store: storeref.URL(store), ChecksRecovery: resource.ChecksRecovery(s, c),
	}
	if store != nil {
		summary.StoreName = store.Name
	}
	if t := s.Status.Record.ObservedSchedule; t != nil && t.Since != nil && t.Since.After(summary.EffectiveSince) {
		summary.EffectiveSince = t.Since.Time
	}
	if c != nil && c.CreationTimestamp.After(summary.EffectiveSince) {
		summary.EffectiveSince = c.CreationTimestamp.Time
	}
	if c != nil && c.Status.Record.Restore != nil && c.Status.Record.Restore.CompletionTime != nil &&
		c.Status.Record.Restore.CompletionTime.After(summary.EffectiveSince) {
		summary.EffectiveSince = c.Status.Record.Restore.CompletionTime.Time // A restore creates a new etcd cluster, which earlier backups do not cover.
	}
	if t := s.Status.NextScheduleTime; t != nil {
		summary.NextRun = t.Time
	}
	if s.Spec.Drill != nil && meta.IsStatusConditionFalse(s.Status.Conditions, v1alpha1.ConditionDrillSucceeded) {
		summary.DrillFailure = diagnosis.Read(s.Status.Conditions, s.Status.Diagnoses, v1alpha1.ConditionDrillSucceeded)
	}
	summary.Blocker, summary.UnreadableCount = ScheduleBlocker(s), int(s.Status.UnreadableBackups)
	summary.CheckFailure, summary.CheckedAt = findCheckFailure(s), ptr.Deref(s.Status.LastStoreCheckTime, metav1.Time{}).Time
	summary.FormerLineages = findFormerLineages(s, c, s.Status.StoredClusters)
	summary.Acknowledged, summary.Excluded = s.Spec.AcknowledgedClusterIDs, storeref.ListExcluded(c)
	switch {
	case !parseError.IsEmpty():
		summary.IdleCause, summary.IdleAdvice = "cannot be used. "+parseError.Explanation(), parseError.Advice
	case s.Spec.Suspend:
		summary.IdleCause, summary.IdleAdvice = "is suspended", []advice.Advice{advice.ResumeSchedule.With("schedule", s.Name)}
	default:
		summary.Slots = slots
		summary.Offset = timetable.Offset(string(s.UID), scheduleSpec(s, slots).Jitter)
	}
	return summary
}

// ScheduleBlocker returns the message with which a schedule reports that it cannot make backups, or an empty one.
func ScheduleBlocker(s *v1alpha1.EtcdBackupSchedule) message.Message {
	if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionScheduled); c != nil && scheduleplan.BlocksBackups(reason.Reason(c.Reason)) {
		return diagnosis.Read(s.Status.Conditions, s.Status.Diagnoses, c.Type)
	}
	return message.Message{}
}
