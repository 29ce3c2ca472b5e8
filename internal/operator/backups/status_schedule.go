package backups

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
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
	// DefaultArchive is that field of ScheduleResult.
	DefaultArchive v1alpha1.DefaultArchive
	// Checked has the results of the store check that Performed records.
	Checked v1alpha1.EtcdBackupScheduleStatus
	// BackupInputs are those of a backup that would start now. They are empty while none can start.
	BackupInputs v1alpha1.InputHashes
}

// ForSchedule returns the status of an EtcdBackupSchedule. Recorded times are kept after the backups that they refer
// to are deleted.
func ForSchedule(s *v1alpha1.EtcdBackupSchedule, v ScheduleView, now metav1.Time) v1alpha1.EtcdBackupScheduleStatus {
	out, printer := *s.Status.DeepCopy(), SchedulePrinter(s)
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
		out.Record.LastStoreCheckScope, out.StoredClusters = v.Checked.Record.LastStoreCheckScope, v.Checked.StoredClusters
		out.Recovery, out.UnreadableBackups = v.Checked.Recovery, v.Checked.UnreadableBackups
		checked := status.ConditionStatus(v.Performed.ActionReason == reason.StoreChecked)
		set(metav1.Condition{Type: v1alpha1.ConditionStoreChecked, Status: checked, Reason: string(v.Performed.ActionReason),
			Message: printer.Print(v.Performed.ActionMessage)})
	}
	if !v.Observation.StoreCheck.CreateError.IsEmpty() { // The last result is outdated, and no other is on its way.
		out.Recovery = nil
	}
	for _, b := range v.Backups {
		if completedAt := b.Status.CompletionTime; completedAt != nil && (out.LastSuccessfulTime == nil || completedAt.After(out.LastSuccessfulTime.Time)) {
			out.LastSuccessfulTime = completedAt.DeepCopy()
		}
	}
	v.Drill.setDrillFields(&out, now)
	set(status.BackupHealthCondition(v1alpha1.ConditionHealthy, v.Health, printer))
	if v.Drill.Observation.Enabled {
		set(v.Drill.succeededCondition(&out, printer))
	} else {
		meta.RemoveStatusCondition(&out.Conditions, v1alpha1.ConditionDrillSucceeded)
	}
	out.Record.Archive, out.Record.DefaultArchive = v.Archive.Status, v.DefaultArchive
	if c := v.Archive.Condition; c.Reason != "" {
		set(metav1.Condition{Type: v1alpha1.ConditionArchiving, Status: c.Status, Reason: string(c.Reason), Message: printer.Print(c.Message)})
	} else {
		meta.RemoveStatusCondition(&out.Conditions, v1alpha1.ConditionArchiving)
	}
	set(v.scheduledCondition(out.Conditions, printer))
	out.Conditions = status.WithKstatusCondition(out.Conditions, v.kstatusType(out.Conditions, now), v1alpha1.ConditionScheduled, now)
	out.Diagnoses = printer.Diagnoses(out.Conditions)
	return out
}

// SchedulePrinter returns the printer for the conditions and the Events of an EtcdBackupSchedule.
func SchedulePrinter(s *v1alpha1.EtcdBackupSchedule) *diagnosis.Printer {
	return diagnosis.NewPrinter(s.Namespace, s.Spec.SourceName(), s.Status.Diagnoses)
}

// scheduledCondition summarizes the schedule, because `kubectl get` shows only this reason. It is True only if runs
// start on time, and backups, drills and the archive have no problem.
func (v ScheduleView) scheduledCondition(conds []metav1.Condition, printer *diagnosis.Printer) metav1.Condition {
	d, drill := v.Decision, v.Drill.Decision
	why, problem := v.findProblem(conds, printer)
	if d.Scheduled && drill.Warn && drill.Action == drillplan.None {
		why, problem = cmp.Or(why, drill.Reason), problem.Join(drill.Message.AsNote())
	}
	return metav1.Condition{
		Type: v1alpha1.ConditionScheduled, Status: status.ConditionStatus(d.Scheduled && why == ""), Reason: string(cmp.Or(why, d.Reason)),
		Message: printer.Print(problem.Join(d.Message.AsNote())),
	}
}

// findProblem returns the first problem that another condition reports, if runs start on time.
func (v ScheduleView) findProblem(conds []metav1.Condition, printer *diagnosis.Printer) (reason.Reason, message.Message) {
	if !v.Decision.Scheduled {
		return "", message.Message{}
	}
	for _, conditionType := range []string{v1alpha1.ConditionHealthy, v1alpha1.ConditionDrillSucceeded} {
		if c := meta.FindStatusCondition(conds, conditionType); c != nil && c.Status == metav1.ConditionFalse {
			return reason.Reason(c.Reason), diagnosis.Read(conds, printer.Diagnoses(conds), conditionType)
		}
	}
	if archive := v.Archive.Condition; archive.IsFault() {
		return archive.Reason, archive.Message
	}
	return "", message.Message{}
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
