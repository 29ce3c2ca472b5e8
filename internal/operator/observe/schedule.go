package observe

import (
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/backupplan/retention"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
)

// ScheduleSight is what was seen of a schedule.
type ScheduleSight struct {
	Observation series.Observation
	// Terms are those that hold now.
	Terms schedule.Terms
	// Cluster is the one to back up; nil when there is none.
	Cluster *v1alpha1.EtcdCluster
	// Backups are the schedule's own, by name.
	Backups map[string]*v1alpha1.EtcdBackup

	// StoreCheck is the Job that looks through the store; nil when there is none.
	StoreCheck *batchv1.Job

	protecting []series.Backup
	from       series.Source
}

// With is what there is after a decision was carried out.
func (s *ScheduleSight) With(d series.Decision, now time.Time) {
	before := len(s.Observation.Backups)
	s.Observation = s.Observation.With(d, now)
	s.protecting = append(s.protecting, s.Observation.Backups[before:]...)
}

// Health is that of the schedule's own backups, the next of which is made then.
func (s *ScheduleSight) Health(next, now time.Time) series.Health {
	from, c := s.from, s.Observation.Cluster
	from.Next, from.Drill = next, "" // it has a condition for its drills
	if !c.Found {
		from.Idle = "has no cluster to back up"
	}
	return series.HealthOf(s.protecting, []series.Source{from}, c, now)
}

// Schedule observes one EtcdBackupSchedule.
func (o *Observer) Schedule(ctx context.Context, s *v1alpha1.EtcdBackupSchedule) (*ScheduleSight, error) {
	sight := &ScheduleSight{Backups: map[string]*v1alpha1.EtcdBackup{}}
	cluster, err := o.backedUp(ctx, s.Namespace, s.Spec.ClusterName)
	if err != nil {
		return nil, err
	}
	sight.Cluster, sight.from = cluster, source(s, cluster)
	backups := &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, backups, client.InNamespace(s.Namespace)); err != nil {
		return nil, fmt.Errorf("list EtcdBackups: %w", err)
	}
	seen := &sight.Observation
	slots, malformed := readSlots(s)
	sight.Terms = readTerms(s, slots, o.Now())
	c := backupCluster(s.Spec.ClusterName, cluster)
	*seen = series.Observation{
		Deleting: s.DeletionTimestamp != nil, Malformed: malformed, Schedule: scheduleSpec(s, slots), Policy: policy(s, slots),
		Cluster: series.Cluster{Name: c.Name, Found: c.Found, Formed: c.Formed, Hibernated: c.Hibernated},
		Created: s.CreationTimestamp.Time, Since: sight.Terms.Since, Last: s.Status.LastBackup,
	}
	if t := s.Status.LastScheduleTime; t != nil {
		seen.Made = append(seen.Made, t.Time)
	}
	for i := range backups.Items {
		b := &backups.Items[i]
		slot, made := schedule.SlotOf(s.Name, b.Name)
		if made {
			seen.Made = append(seen.Made, slot)
		}
		one := oneOf(b, o.Now())
		if b.Spec.ClusterName == s.Spec.ClusterName && (one.State == retention.Running || !one.Leaving.IsZero()) {
			seen.Look.Busy = append(seen.Look.Busy, b.Name)
		}
		// The label alone can be copied, with a backup's manifest.
		if !made || b.Labels[v1alpha1.LabelSchedule] != s.Name || b.Spec.ClusterName != s.Spec.ClusterName {
			continue
		}
		if one.Outdated, err = o.outdatedBackup(ctx, b, s); err != nil {
			return nil, err
		}
		sight.Backups[b.Name] = b
		seen.Backups = append(seen.Backups, one)
		if protects(b, cluster) {
			sight.protecting = append(sight.protecting, one)
		}
	}
	if seen.Wanted, err = o.wanted(ctx, s.Namespace, sight.Backups); err != nil {
		return nil, err
	}
	return sight, o.storeLook(ctx, s, sight)
}

// backedUp is the cluster of a name, or nil.
func (o *Observer) backedUp(ctx context.Context, namespace, name string) (*v1alpha1.EtcdCluster, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if found, err := read(ctx, o.Cached, v1alpha1.KindEtcdCluster, namespace, name, cluster); !found {
		return nil, err
	}
	return cluster, nil
}

// readSlots is nil with what is wrong where the spec has no slots.
func readSlots(s *v1alpha1.EtcdBackupSchedule) (slots *schedule.Cron, malformed string) {
	slots, err := schedule.Parse(s.Spec.Schedule, s.Spec.TimeZone)
	if err != nil {
		return nil, err.Error()
	}
	return slots, ""
}

// readTerms are those that hold now. What cannot be used is remembered too: what it
// is fixed into holds from then on.
func readTerms(s *v1alpha1.EtcdBackupSchedule, slots *schedule.Cron, now time.Time) schedule.Terms {
	before := readTermsOf(ptr.Deref(s.Status.Terms, v1alpha1.ScheduleTerms{}))
	if slots == nil {
		return schedule.Terms{Slots: s.Spec.Schedule + " " + s.Spec.TimeZone, Suspended: s.Spec.Suspend, Since: before.Since}
	}
	return before.Renew(slots, s.Spec.Suspend, now.Truncate(time.Second))
}

func readTermsOf(t v1alpha1.ScheduleTerms) schedule.Terms {
	terms := schedule.Terms{Slots: t.Slots, Suspended: t.Suspended}
	if t.Since != nil {
		terms.Since = t.Since.Time
	}
	return terms
}

func scheduleSpec(s *v1alpha1.EtcdBackupSchedule, slots *schedule.Cron) schedule.Spec {
	spec := schedule.Spec{
		Schedule: s.Name, UID: string(s.UID), Suspended: s.Spec.Suspend, Immediate: s.Spec.Immediate,
		Jitter: duration(s.Spec.Jitter, 0), StartingDeadline: duration(s.Spec.StartingDeadline, 0),
	}
	if slots != nil {
		spec.Slots = slots
	}
	return spec
}

func policy(s *v1alpha1.EtcdBackupSchedule, slots *schedule.Cron) retention.Policy {
	r := s.Spec.Retention
	if r == nil || slots == nil {
		return retention.Policy{}
	}
	return retention.Policy{
		KeepLast: int(r.KeepLast), Hourly: int(r.Hourly), Daily: int(r.Daily), Weekly: int(r.Weekly),
		Monthly: int(r.Monthly), Yearly: int(r.Yearly), KeepFailed: int(r.KeepFailed), Zone: slots.Zone(),
		KeepWithin: duration(r.KeepWithin, 0), KeepFailedWithin: duration(r.KeepFailedWithin, 0),
	}
}

func duration(d *metav1.Duration, otherwise time.Duration) time.Duration {
	return ptr.Deref(d, metav1.Duration{Duration: otherwise}).Duration
}

// oneOf is what schedules and health know of a backup.
func oneOf(b *v1alpha1.EtcdBackup, now time.Time) series.Backup {
	one := series.Backup{Retained: b.Spec.DeletionPolicy != v1alpha1.DeletionDelete}
	one.Name, one.Created, one.State = b.Name, b.CreationTimestamp.Time, retention.Running
	if t := b.Status.StartedAt; t != nil {
		one.Created = t.Time
	}
	one.Leaving = leaving(b, now)
	switch recordedOutcome(b) {
	case backupplan.OutcomeComplete:
		one.State, one.Verified, one.Cluster = retention.Complete, retention.Verification(b.Status.Verified), b.Status.ClusterID
		if meta.IsStatusConditionFalse(b.Status.Conditions, v1alpha1.ConditionAvailable) {
			one.State = retention.Missing
		}
	case backupplan.OutcomeFailed:
		one.State, one.Failure = retention.Failed, meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionFailed).Message
	default:
		one.Waiting = waitingFor(b)
	}
	return one
}

// leaving is since when a backup goes, or its data do before it; zero where it stays.
func leaving(b *v1alpha1.EtcdBackup, now time.Time) time.Time {
	if t := b.DeletionTimestamp; t != nil {
		return t.Time
	}
	told := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted)
	switch {
	case told != nil && (told.Reason == string(backupplan.ReasonDeletingData) || told.Reason == string(backupplan.ReasonErasing) || deletionWaits(b)):
		return told.LastTransitionTime.Time
	case b.Annotations[v1alpha1.AnnotationDeleteData] == backupplan.Asked:
		return now // its controller has not seen it yet
	}
	return time.Time{}
}

// protects reports whether a backup is of this very cluster, and not of a former one
// of its name. Before it is complete it has not said whose it is.
func protects(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) bool {
	switch {
	case c == nil:
		return true
	case b.Status.ClusterID != "":
		return b.Status.ClusterID == c.Status.ClusterID
	default:
		return !b.CreationTimestamp.Before(&c.CreationTimestamp)
	}
}

// source is a schedule as far as the health of a cluster's backups goes.
func source(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) series.Source {
	slots, malformed := readSlots(s)
	from := series.Source{Name: s.Name, Since: s.CreationTimestamp.Time}
	if t := s.Status.Terms; t != nil && t.Since != nil && t.Since.After(from.Since) {
		from.Since = t.Since.Time
	}
	if c != nil && c.CreationTimestamp.After(from.Since) {
		from.Since = c.CreationTimestamp.Time
	}
	if c != nil && c.Status.Restore != nil && c.Status.Restore.CompletedAt != nil && c.Status.Restore.CompletedAt.After(from.Since) {
		from.Since = c.Status.Restore.CompletedAt.Time // another cluster since, which no backup from before is of
	}
	if t := s.Status.NextScheduleTime; t != nil {
		from.Next = t.Time
	}
	if last := s.Status.LastDrill; s.Spec.Drill != nil && last != nil && meta.IsStatusConditionFalse(s.Status.Conditions, v1alpha1.ConditionDrillSucceeded) {
		from.Drill = last.Message
	}
	switch {
	case malformed != "":
		from.Idle = "cannot be used: spec." + malformed
	case s.Spec.Suspend:
		from.Idle = "is suspended"
	default:
		from.Slots = slots
		from.Offset = schedule.Offset(string(s.UID), scheduleSpec(s, slots).Jitter)
	}
	return from
}
