package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/backupplan/retention"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ScheduleResult is the observation of one EtcdBackupSchedule, with the objects needed to act on it.
type ScheduleResult struct {
	Observation series.Observation
	// ObservedSpec is the backup timing that is in effect.
	ObservedSpec schedule.ObservedSpec
	source
	// Backups are the EtcdBackups that the schedule has created, by name.
	Backups map[string]*v1alpha1.EtcdBackup

	// StoreCheck is the Job that checks the store, or nil.
	StoreCheck *batchv1.Job

	// StoreCheckScope and StoredLineages are the values for the status once that Job is recorded.
	StoreCheckScope string
	StoredLineages  []v1alpha1.StoredLineage

	// clusterBackups are the schedule's backups and the verified manual backups in its store, without those of an
	// earlier cluster with the same name.
	clusterBackups []series.Backup
	healthSource   series.Source
}

// ApplyDecision updates the result in place to the state after d was performed.
func (s *ScheduleResult) ApplyDecision(d series.Decision, now time.Time) {
	previousCount := len(s.Observation.Backups)
	s.Observation = s.Observation.AfterAction(d, now)
	s.clusterBackups = append(s.clusterBackups, s.Observation.Backups[previousCount:]...)
}

// Health returns the health of the schedule's backups, given its current decision.
func (s *ScheduleResult) Health(d series.Decision, now time.Time) series.Health {
	healthSource, c := s.healthSource, s.Observation.Cluster
	healthSource.NextRun, healthSource.DrillFailure = d.NextRun, "" // A schedule reports drills in a separate condition.
	healthSource.Blocker = ""
	if d.Reason.BlocksBackups() {
		healthSource.Blocker = d.Message
	}
	if !c.Found {
		healthSource.IdleCause = "has no cluster to back up"
	}
	return series.HealthOf(s.clusterBackups, []series.Source{healthSource}, c, now)
}

// ObserveSchedule observes one EtcdBackupSchedule, its cluster, its backups and its store check. An error means that
// Kubernetes could not be read.
func (o *Observer) ObserveSchedule(ctx context.Context, s *v1alpha1.EtcdBackupSchedule) (*ScheduleResult, error) {
	res := &ScheduleResult{Backups: map[string]*v1alpha1.EtcdBackup{}}
	src, err := o.observeSource(ctx, s.Namespace, s.Spec.SourceName(), s.Spec.External)
	if err != nil {
		return nil, err
	}
	cluster, c := src.Cluster, src.summary
	res.source, res.healthSource = src, summarizeSchedule(s, cluster)
	backups, err := o.listScheduleBackups(ctx, s)
	if err != nil {
		return nil, err
	}
	obs := &res.Observation
	slots, parseError := parseBackupSlots(s)
	res.ObservedSpec = currentObservedSpec(s, slots, o.Now())
	*obs = series.Observation{
		Deleting: s.DeletionTimestamp != nil, SpecError: parseError, Schedule: scheduleSpec(s, slots), Policy: retentionPolicy(s, slots),
		Cluster: series.Cluster{Name: c.Name, Found: c.Found, Formed: c.Formed, Hibernated: c.Hibernated, Restored: cluster != nil && cluster.Status.Restore != nil},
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
	job := resource.JobDefaults(cluster, slices.Collect(maps.Values(res.Backups))...)
	if obs.TemplateProblem, err = o.checkBackupTemplate(ctx, s.Namespace, s.Spec.Template.BackupTemplate, job); err != nil {
		return nil, err
	}
	if src.secretProblem != "" {
		obs.TemplateProblem = &series.Problem{Reason: series.ReasonSecretInvalid, Message: src.secretProblem}
	}
	return res, o.observeStoreCheck(ctx, s, res)
}

// listScheduleBackups returns the backups of the schedule's source, and the backups of other sources that may occupy
// its names. The latter always come from the cache, because the API server rejects a duplicate name anyway.
func (o *Observer) listScheduleBackups(ctx context.Context, s *v1alpha1.EtcdBackupSchedule) ([]v1alpha1.EtcdBackup, error) {
	ofSource, named := &v1alpha1.EtcdBackupList{}, &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, ofSource, client.InNamespace(s.Namespace), objectcache.OfSource(s.Spec.SourceName())); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	byName := objectcache.NamedLike(schedule.Name(s.Name, o.Now()))
	if err := o.cacheReader().List(ctx, named, client.InNamespace(s.Namespace), byName, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	others := slices.DeleteFunc(named.Items, func(b v1alpha1.EtcdBackup) bool { return b.Spec.SourceName() == s.Spec.SourceName() })
	return append(ofSource.Items, others...), nil
}

// addScheduleBackups adds to res those backups that concern the schedule.
func (o *Observer) addScheduleBackups(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, backups []v1alpha1.EtcdBackup, res *ScheduleResult) (err error) {
	obs, cluster := &res.Observation, res.Cluster
	for i := range backups {
		b := &backups[i]
		slot, hasSlotName := schedule.SlotOf(s.Name, b.Name)
		if hasSlotName {
			obs.StartedSlots = append(obs.StartedSlots, slot)
		}
		summary := summarizeBackup(b, o.Now())
		if b.Spec.SourceName() == s.Spec.SourceName() && (summary.IsSaving() || summary.IsDeletionActive(o.Now())) {
			obs.StoreCheck.OtherActiveBackups = append(obs.StoreCheck.OtherActiveBackups, b.Name)
		}
		if summary.IsVerified() && isManualBackupInStore(b, s) && isBackupOfCluster(b, cluster) {
			res.clusterBackups = append(res.clusterBackups, summary)
		}
		// The label alone is not enough, because users copy it along with the YAML of an EtcdBackup.
		if !hasSlotName || b.Labels[v1alpha1.LabelSchedule] != s.Name || b.Spec.SourceName() != s.Spec.SourceName() {
			continue
		}
		if summary.Outdated, err = o.isBackupOutdated(ctx, b, s); err != nil {
			return err
		}
		summary.OtherLineage, summary.Adopted = mayBeOtherLineage(b, cluster), res.hasAdopted(b)
		res.Backups[b.Name] = b
		obs.Backups = append(obs.Backups, summary)
		if isBackupOfCluster(b, cluster) {
			res.clusterBackups = append(res.clusterBackups, summary)
		}
	}
	return nil
}

// isManualBackupInStore reports whether a user made the backup of the schedule's cluster in the schedule's store. Such
// a backup shows, before the next run, that the cause of a failure is fixed.
func isManualBackupInStore(b *v1alpha1.EtcdBackup, s *v1alpha1.EtcdBackupSchedule) bool {
	store := s.Spec.Template.Store
	return b.Labels[v1alpha1.LabelSchedule] == "" && b.Spec.SourceName() == s.Spec.SourceName() &&
		b.Spec.Store.URL == store.URL && b.Spec.Store.SecretName == store.SecretName
}

// checkBackupTemplate runs the checks that precede the Job of a backup, and returns the first problem or nil.
func (o *Observer) checkBackupTemplate(ctx context.Context, namespace string, t v1alpha1.BackupTemplate, job v1alpha1.PodTemplate) (*series.Problem, error) {
	switch missing, owner, err := o.checkStoreVolume(ctx, namespace, t.Store); {
	case err != nil:
		return nil, err
	case missing != "":
		return &series.Problem{Reason: series.ReasonStoreVolumeMissing, Message: missing}, nil
	case owner != "":
		return &series.Problem{
			Reason: series.ReasonMembersVolume, Message: fmt.Sprintf("%s is on a volume of EtcdCluster %q, and would be lost together with it", t.Store.URL, owner),
		}, nil
	}
	keys, secrets := keysForSaving(t), []client.ObjectKey{{Namespace: namespace, Name: t.Store.SecretName}}
	for _, required := range keys {
		secrets = append(secrets, client.ObjectKey{Namespace: namespace, Name: required.secret})
	}
	if err := o.Secrets.RevalidateOldest(ctx, secrets); err != nil {
		return nil, err
	}
	missing, err := o.checkJobPrerequisites(ctx, namespace, t.Store, job, keys...)
	if missing == "" {
		return nil, err
	}
	return &series.Problem{Reason: series.ReasonSecretInvalid, Message: missing}, nil
}

// getCluster returns the named EtcdCluster, or nil if it does not exist.
func (o *Observer) getCluster(ctx context.Context, namespace, name string) (*v1alpha1.EtcdCluster, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if found, err := getIfExists(ctx, o.Cached, v1alpha1.KindEtcdCluster, namespace, name, cluster); !found {
		return nil, err
	}
	return cluster, nil
}

// parseBackupSlots parses the cron expression and time zone of a schedule. If they are invalid, it returns nil and the
// error text.
func parseBackupSlots(s *v1alpha1.EtcdBackupSchedule) (slots *schedule.Cron, parseError string) {
	slots, err := schedule.Parse(s.Spec.Schedule, s.Spec.TimeZone)
	if err != nil {
		return nil, err.Error()
	}
	return slots, ""
}

// currentObservedSpec returns the backup timing that is in effect. An invalid schedule is recorded too, so that its
// correction applies only from the time of the correction.
func currentObservedSpec(s *v1alpha1.EtcdBackupSchedule, slots *schedule.Cron, now time.Time) schedule.ObservedSpec {
	recorded := observedSpecFromStatus(ptr.Deref(s.Status.ObservedSchedule, v1alpha1.ObservedSchedule{}))
	if slots == nil {
		return schedule.ObservedSpec{Slots: s.Spec.Schedule + " " + s.Spec.TimeZone, Suspended: s.Spec.Suspend, Since: recorded.Since}
	}
	return recorded.Update(slots, s.Spec.Suspend, now.Truncate(time.Second))
}

func observedSpecFromStatus(t v1alpha1.ObservedSchedule) schedule.ObservedSpec {
	spec := schedule.ObservedSpec{Slots: t.Slots, Suspended: t.Suspended}
	if t.Since != nil {
		spec.Since = t.Since.Time
	}
	return spec
}

func scheduleSpec(s *v1alpha1.EtcdBackupSchedule, slots *schedule.Cron) schedule.Spec {
	spec := schedule.Spec{
		Schedule: s.Name, UID: string(s.UID), Suspended: s.Spec.Suspend, Immediate: s.Spec.Immediate,
		Jitter: durationOrDefault(s.Spec.Jitter, 0), StartingDeadline: durationOrDefault(s.Spec.StartingDeadline, 0),
	}
	if slots != nil {
		spec.Slots = slots
	}
	return spec
}

func retentionPolicy(s *v1alpha1.EtcdBackupSchedule, slots *schedule.Cron) retention.Policy {
	r := s.Spec.Retention
	if r == nil || slots == nil {
		return retention.Policy{}
	}
	return retention.Policy{
		KeepLast: int(r.KeepLast), Hourly: int(r.Hourly), Daily: int(r.Daily), Weekly: int(r.Weekly),
		Monthly: int(r.Monthly), Yearly: int(r.Yearly), KeepFailed: int(r.KeepFailed), Zone: slots.Zone(),
		KeepWithin: durationOrDefault(r.KeepWithin, 0), KeepFailedWithin: durationOrDefault(r.KeepFailedWithin, 0),
	}
}

func durationOrDefault(d *v1alpha1.Duration, defaultValue time.Duration) time.Duration {
	return ptr.Deref(d, v1alpha1.Duration{Duration: defaultValue}).Duration
}

// summarizeBackup returns the facts about a backup that scheduling, retention and backup health need.
func summarizeBackup(b *v1alpha1.EtcdBackup, now time.Time) series.Backup {
	summary := series.Backup{RetainData: b.Spec.DeletionPolicy != v1alpha1.DeletionDelete}
	summary.Name, summary.Created, summary.State = b.Name, b.CreationTimestamp.Time, retention.Running
	if t := b.Status.StartedAt; t != nil {
		summary.Created = t.Time
	}
	_, summary.Inherited = resource.InheritedBackup(b)
	summary.DeletingSince = deletionStartTime(b, now)
	switch recordedOutcome(b) {
	case backupplan.OutcomeComplete:
		summary.State, summary.Verified, summary.Cluster = retention.Complete, retention.Verification(b.Status.Verified), b.Status.ClusterID
		if meta.IsStatusConditionFalse(b.Status.Conditions, v1alpha1.ConditionAvailable) {
			summary.State = retention.Missing
		}
	case backupplan.OutcomeFailed:
		summary.State, summary.Failure = retention.Failed, meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionFailed).Message
	default:
		summary.WaitReason = backupWaitReason(b)
		if c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionStalled); c != nil {
			summary.Blocker = c.Message
		}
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
	case cond != nil && (cond.Reason == string(backupplan.ReasonDeletingData) || cond.Reason == string(backupplan.ReasonErasing) || isDeletionDeferred(b)):
		return cond.LastTransitionTime.Time
	case cond != nil && cond.Reason == string(backupplan.ReasonNotAdopted), isUnconfirmed(b) && recordedOutcome(b) == "": // No deletion can start.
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

// summarizeSchedule returns the facts about a schedule that backup health depends on. c may be nil.
func summarizeSchedule(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) series.Source {
	slots, parseError := parseBackupSlots(s)
	summary := series.Source{Name: s.Name, EffectiveSince: s.CreationTimestamp.Time}
	if t := s.Status.ObservedSchedule; t != nil && t.Since != nil && t.Since.After(summary.EffectiveSince) {
		summary.EffectiveSince = t.Since.Time
	}
	if c != nil && c.CreationTimestamp.After(summary.EffectiveSince) {
		summary.EffectiveSince = c.CreationTimestamp.Time
	}
	if c != nil && c.Status.Restore != nil && c.Status.Restore.CompletedAt != nil && c.Status.Restore.CompletedAt.After(summary.EffectiveSince) {
		summary.EffectiveSince = c.Status.Restore.CompletedAt.Time // A restore creates a new etcd cluster, which earlier backups do not cover.
	}
	if t := s.Status.NextScheduleTime; t != nil {
		summary.NextRun = t.Time
	}
	if last := s.Status.LastDrill; s.Spec.Drill != nil && last != nil && meta.IsStatusConditionFalse(s.Status.Conditions, v1alpha1.ConditionDrillSucceeded) {
		summary.DrillFailure = last.Message
	}
	summary.Blocker = ScheduleBlocker(s)
	summary.FormerLineages = findFormerLineages(s, c, s.Status.StoredLineages)
	switch {
	case parseError != "":
		summary.IdleCause = "cannot be used: spec." + parseError
	case s.Spec.Suspend:
		summary.IdleCause = "is suspended"
	default:
		summary.Slots = slots
		summary.Offset = schedule.Offset(string(s.UID), scheduleSpec(s, slots).Jitter)
	}
	return summary
}

// ScheduleBlocker returns the message with which a schedule reports that it cannot make backups, or "".
func ScheduleBlocker(s *v1alpha1.EtcdBackupSchedule) string {
	if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionScheduled); c != nil && series.Reason(c.Reason).BlocksBackups() {
		return c.Message
	}
	return ""
}
