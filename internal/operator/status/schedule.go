package status

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
)

// ScheduleView is all that the status of a schedule is made of.
type ScheduleView struct {
	Observation series.Observation
	Health      series.Health
	Terms       schedule.Terms
	Decision    series.Decision
	// Made is what was made just now; its Action is None when nothing was.
	Made series.Decision
	// Backups are the schedule's own.
	Backups  map[string]*v1alpha1.EtcdBackup
	Operator string
	Drill    DrillView
}

// Schedule returns the status of an EtcdBackupSchedule. Times that it has are kept
// when the backups that they are from are gone.
func Schedule(s *v1alpha1.EtcdBackupSchedule, v ScheduleView, now metav1.Time) v1alpha1.EtcdBackupScheduleStatus {
	out := *s.Status.DeepCopy()
	out.Conditions = slices.DeleteFunc(out.Conditions, func(c metav1.Condition) bool { return !slices.Contains(scheduleConditions, c.Type) })
	set := func(c metav1.Condition) { setCondition(&out.Conditions, c, s.Generation, now) }
	out.ObservedGeneration, out.Operator = s.Generation, v.Operator
	out.Terms = &v1alpha1.ScheduleTerms{Slots: v.Terms.Slots, Suspended: v.Terms.Suspended, Since: moment(v.Terms.Since)}
	out.NextScheduleTime = moment(v.Decision.Next)
	out.Active = v.Observation.Running()
	slices.Sort(out.Active)
	out.Active = out.Active[:min(len(out.Active), maxActive)]
	v.remember(s, &out)
	if v.Made.Action == series.Make {
		out.LastScheduleTime, out.LastBackup = moment(v.Made.Slot), v.Made.Backup
	}
	if v.Made.Action == series.Record {
		out.LastStoreCheckTime = moment(v.Observation.Look.Began)
		checked := statusOf(v.Made.Because == series.ReasonStoreChecked)
		set(metav1.Condition{Type: v1alpha1.ConditionStoreChecked, Status: checked, Reason: string(v.Made.Because), Message: v.Made.Why})
	}
	for _, b := range v.Backups {
		if at := b.Status.CompletedAt; at != nil && (out.LastSuccessfulTime == nil || at.After(out.LastSuccessfulTime.Time)) {
			out.LastSuccessfulTime = at.DeepCopy()
		}
	}
	v.Drill.show(&out, now)
	set(metav1.Condition{Type: v1alpha1.ConditionScheduled, Status: statusOf(v.Decision.Scheduled), Reason: string(v.Decision.Reason), Message: v.Decision.Message})
	set(healthy(v1alpha1.ConditionHealthy, v.Health))
	if v.Drill.Observation.Asked {
		set(drilled(out.LastDrill, v.Drill.Decision))
	} else {
		meta.RemoveStatusCondition(&out.Conditions, v1alpha1.ConditionDrillSucceeded)
	}
	wait := map[series.Reason]string{series.ReasonBadSchedule: v1alpha1.ConditionStalled, series.ReasonClusterNotFound: v1alpha1.ConditionReconciling}
	out.Conditions = forWaiters(out.Conditions, wait[v.Decision.Reason], v1alpha1.ConditionScheduled, now)
	return out
}

// scheduleConditions are those that a schedule has. Of an earlier release there may be others.
var scheduleConditions = []string{
	v1alpha1.ConditionScheduled, v1alpha1.ConditionHealthy, v1alpha1.ConditionStoreChecked, v1alpha1.ConditionDrillSucceeded,
	v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled,
}

// remember tells a backup that was made by a pass that could not tell it: it was
// interrupted, or had no reply. Those of a former schedule of the name are not its own.
// An outdated one is forgotten: its run is made again.
func (v ScheduleView) remember(s *v1alpha1.EtcdBackupSchedule, out *v1alpha1.EtcdBackupScheduleStatus) {
	if v.Observation.Outdated(out.LastBackup) {
		out.LastScheduleTime, out.LastBackup = nil, ""
	}
	for _, b := range v.Backups {
		slot, ok := schedule.SlotOf(s.Name, b.Name)
		if !ok || b.CreationTimestamp.Before(&s.CreationTimestamp) || v.Observation.Outdated(b.Name) {
			continue
		}
		if out.LastScheduleTime == nil || slot.After(out.LastScheduleTime.Time) {
			out.LastScheduleTime, out.LastBackup = moment(slot), b.Name
		}
	}
}

// maxActive is how many names the API server takes: a person may label others.
const maxActive = 16

func moment(t time.Time) *metav1.Time {
	if t.IsZero() {
		return nil
	}
	return new(metav1.NewTime(t.Truncate(time.Second)))
}

// healthy is a condition of how backups are.
func healthy(kind string, h series.Health) metav1.Condition {
	c := metav1.Condition{Type: kind, Message: h.Message}
	switch h.State {
	case series.HealthRecent:
		c.Status, c.Reason = metav1.ConditionTrue, string(reason.BackupRecent)
	case series.HealthFailed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupFailed)
	case series.HealthMissing:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupMissing)
	case series.HealthDrillFailed:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.DrillFailed)
	case series.HealthOverdue:
		c.Status, c.Reason = metav1.ConditionFalse, string(reason.BackupOverdue)
	default:
		c.Status, c.Reason = metav1.ConditionUnknown, string(reason.NoBackup)
	}
	return c
}
