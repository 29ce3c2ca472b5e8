package backups

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/archiveplan"
	"github.com/quorate/quorate/internal/operator/backups/drillplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/status"
)

// ScheduleView is the input for the status of an EtcdBackupSchedule.
type ScheduleView struct {
	Observation  scheduleplan.Observation
	Health       scheduleplan.Health
	ObservedSpec timetable.ObservedSpec
	Decision     scheduleplan.Decision
	// Performed is the decision that this reconcile has performed. Its Action is None if there was none.
	Performed scheduleplan.Decision
	// Backups are the EtcdBackups that the schedule has created, by name.
	Backups  map[string]*v1alpha1.EtcdBackup
	Operator string
	Drill    DrillView
	Archive  archiveplan.Decision
	// Checked has the results of the store check that Performed records.
	Checked v1alpha1.EtcdBackupScheduleStatus
	// BackupInputs are those of a backup that would start now. They are empty while none can start.
	BackupInputs v1alpha1.InputHashes
}

// ForSchedule returns the status of an EtcdBackupSchedule. Recorded times are kept after the backups that they refer
// to are deleted.
func ForSchedule(s *v1alpha1.EtcdBackupSchedule, v ScheduleView, now metav1.Time) v1alpha1.EtcdBackupScheduleStatus {
	out := *s.Status.DeepCopy()
	set := func(c metav1.Condition) { status.SetCondition(&out.Conditions, c, s.Generation, now) }
	out.ObservedGeneration, out.Operator = s.Generation, v.Operator
	out.Record.ObservedSchedule = &v1alpha1.ObservedSchedule{
		Slots: v.ObservedSpec.Slots, Suspended: v.ObservedSpec.Suspended, Since: timeOrNil(v.ObservedSpec.Since),
	}
	out.NextScheduleTime = timeOrNil(v.Decision.NextRun)
	out.Active = v.Observation.RunningBackups()
	slices.Sort(out.Active)
	out.Active = out.Active[:min(len(out.Active), maxActiveBackups)]
	v.syncLastBackup(s, &out)
	if v.Performed.Action == scheduleplan.Make {
		out.LastScheduleTime, out.LastBackup = timeOrNil(v.Performed.Slot), v.Performed.Backup
	}
	if v.Performed.Action == scheduleplan.Make || out.Record.LastBackupInputs.Store == "" && !v.Observation.ScopeChanged {
		out.Record.LastBackupInputs = v.BackupInputs
	}
	if v.Performed.Action == scheduleplan.Record {
		out.LastStoreCheckTime = timeOrNil(v.Observation.StoreCheck.StartedAt)
		out.Record.LastStoreCheckScope, out.StoredLineages = v.Checked.Record.LastStoreCheckScope, v.Checked.StoredLineages
		out.Recovery, out.UnreadableBackups = v.Checked.Recovery, v.Checked.UnreadableBackups
		checked := status.ConditionStatus(v.Performed.ActionReason == reason.StoreChecked)
		set(metav1.Condition{Type: v1alpha1.ConditionStoreChecked, Status: checked, Reason: string(v.Performed.ActionReason), Message: v.Performed.ActionMessage})
	}
	if v.Observation.StoreCheck.CreateError != "" { // The last result is outdated, and no other is on its way.
		out.Recovery = nil
	}
	for _, b := range v.Backups {
		if completedAt := b.Status.CompletionTime; completedAt != nil && (out.LastSuccessfulTime == nil || completedAt.After(out.LastSuccessfulTime.Time)) {
			out.LastSuccessfulTime = completedAt.DeepCopy()
		}
	}
	v.Drill.setDrillFields(&out, now)
	set(status.BackupHealthCondition(v1alpha1.ConditionHealthy, v.Health))
	if v.Drill.Observation.Enabled {
		set(drillSucceededCondition(out.LastDrill, v.Drill.Decision))
	} else {
		meta.RemoveStatusCondition(&out.Conditions, v1alpha1.ConditionDrillSucceeded)
	}
	if out.Record.Archive = v.Archive.Status; v.Archive.Condition.Type != "" {
		set(v.Archive.Condition)
	} else {
		meta.RemoveStatusCondition(&out.Conditions, v1alpha1.ConditionArchiving)
	}
	set(v.scheduledCondition(out.Conditions))
	out.Conditions = status.WithKstatusCondition(out.Conditions, v.kstatusType(out.Conditions, now), v1alpha1.ConditionScheduled, now)
	return out
}

// scheduledCondition summarizes the schedule, because `kubectl get` shows only this reason. It is True only if runs
// start on time, and backups, drills and the archive have no problem.
func (v ScheduleView) scheduledCondition(conds []metav1.Condition) metav1.Condition {
	d := v.Decision
	c := metav1.Condition{Type: v1alpha1.ConditionScheduled, Status: metav1.ConditionFalse, Reason: string(d.Reason), Message: d.Message}
	if !d.Scheduled {
		return c
	}
	for _, conditionType := range []string{v1alpha1.ConditionHealthy, v1alpha1.ConditionDrillSucceeded} {
		if failed := meta.FindStatusCondition(conds, conditionType); failed != nil && failed.Status == metav1.ConditionFalse {
			c.Reason, c.Message = failed.Reason, failed.Message+" "+d.Message
			return c
		}
	}
	if archive := v.Archive.Condition; archiveplan.IsFault(archive) {
		c.Reason, c.Message = archive.Reason, archive.Message+" "+d.Message
		return c
	}
	if next := v.Drill.Decision; next.Warn && next.Action == drillplan.None {
		c.Reason, c.Message = string(next.Reason), next.Message+" "+d.Message
		return c
	}
	c.Status = metav1.ConditionTrue
	return c
}

// kstatusType returns the condition type to pass to status.WithKstatusCondition. A schedule that is idle because of a
// suspension, a hibernation or a restore has none.
func (v ScheduleView) kstatusType(conds []metav1.Condition, now metav1.Time) string {
	switch d, cluster := v.Decision, v.Observation.Cluster; {
	case meta.IsStatusConditionTrue(conds, v1alpha1.ConditionScheduled), d.Reason == reason.Suspended:
		return ""
	case d.Reason == reason.ClusterNotReady && (cluster.Hibernated || cluster.Restored):
		return ""
	case d.Reason == reason.ClusterNotReady:
		return v1alpha1.ConditionReconciling
	case d.Reason == reason.ClusterNotFound, d.Reason == reason.StoreNotFound:
		return status.StalledAfterGracePeriod(conds, v1alpha1.ConditionScheduled, now)
	case v.Health.State == scheduleplan.HealthOverdue && len(v.Observation.RunningBackups()) > 0: // The schedule catches up, as after a hibernation.
		return status.StalledAfterGracePeriod(conds, v1alpha1.ConditionHealthy, now)
	default:
		return v1alpha1.ConditionStalled
	}
}

// syncLastBackup sets the last backup in out from the existing EtcdBackups. The reconcile that created one may have
// been interrupted, or lost the response, before it could record it. Backups of an earlier schedule with the same name
// are ignored. An outdated backup is cleared, so that its run is repeated.
func (v ScheduleView) syncLastBackup(s *v1alpha1.EtcdBackupSchedule, out *v1alpha1.EtcdBackupScheduleStatus) {
	if v.Observation.IsOutdated(out.LastBackup) {
		out.LastScheduleTime, out.LastBackup = nil, ""
	}
	for _, b := range v.Backups {
		slot, ok := timetable.SlotOf(s.Name, b.Name)
		if !ok || b.Status.ScheduleName == "" || b.CreationTimestamp.Before(&s.CreationTimestamp) || v.Observation.IsOutdated(b.Name) {
			continue
		}
		if out.LastScheduleTime == nil || slot.After(out.LastScheduleTime.Time) {
			out.LastScheduleTime, out.LastBackup = timeOrNil(slot), b.Name
		}
	}
}

// maxActiveBackups is the API server's limit for status.active. Users can exceed it by giving more backups the
// schedule's label.
const maxActiveBackups = 16

func timeOrNil(t time.Time) *metav1.Time {
	if t.IsZero() {
		return nil
	}
	return new(metav1.NewTime(t.Truncate(time.Second)))
}
