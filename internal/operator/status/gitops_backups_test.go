package status_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/drillplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/status"
)

var (
	healthy, progressing, suspended, degraded = status.Healthy, status.Progressing, status.Suspended, status.Degraded
	firstObserved, afterGracePeriod           = status.FirstObserved, status.AfterGracePeriod
)

func TestBackupHealthInTools(t *testing.T) {
	type observation = backupplan.Observation
	succeeded := backupplan.Job{State: state.JobSucceeded, Result: &backupformat.Result{Save: backupformat.SaveResult{Manifest: &backupformat.Manifest{}}}}
	for name, c := range map[string]struct {
		change       func(*observation)
		first, later status.ToolHealth
	}{
		"running":         {func(o *observation) { o.SaveJob.State = state.JobRunning }, progressing, progressing},
		"complete":        {func(o *observation) { o.SaveJob = succeeded }, healthy, healthy},
		"failed":          {func(o *observation) { o.SaveJob.State = state.JobFailed }, degraded, degraded},
		"invalid Secret":  {func(o *observation) { o.SecretProblem = &state.Problem{Reason: reason.SecretInvalid} }, degraded, degraded},
		"no PVC":          {func(o *observation) { o.VolumeProblem = &state.Problem{Reason: reason.StoreVolumeMissing} }, degraded, degraded},
		"member's PVC":    {func(o *observation) { o.VolumeProblem = &state.Problem{Reason: reason.MembersVolume} }, degraded, degraded},
		"no cluster":      {func(o *observation) { o.Cluster.Found = false }, progressing, degraded},
		"cluster forms":   {func(o *observation) { o.Cluster.Formed = false }, progressing, progressing},
		"no quorum":       {func(o *observation) { o.Cluster.HasQuorum = false }, progressing, degraded},
		"pod is pending":  {func(o *observation) { o.SaveJob.State, o.SaveJob.PodProblem = state.JobRunning, "no node" }, progressing, degraded},
		"deletion runs":   {func(o *observation) { o.Started, o.EraseJob.State = true, state.JobRunning }, progressing, progressing},
		"deletion failed": {func(o *observation) { o.Started, o.EraseJob.State = true, state.JobFailed }, degraded, degraded},
	} {
		o := observation{Cluster: backupplan.Cluster{Found: true, Formed: true, HasQuorum: true}}
		c.change(&o)
		b := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
		b.Status = backups.ForBackup(b, o, backupplan.Next(o), "", metav1.Time{}, firstObserved)
		status.WantHealth(t, name, b, c.first)
		o.Outcome = backupplan.Next(o).Outcome
		b.Generation++ // An edit must be acknowledged even if the backup has finished.
		b.Status = backups.ForBackup(b, o, backupplan.Next(o), "", metav1.Time{}, afterGracePeriod)
		status.WantHealth(t, name+", later", b, c.later)
	}
}

func TestScheduleHealthInTools(t *testing.T) {
	type view = backups.ScheduleView
	slots, err := timetable.Parse("0 3 * * *", "")
	if err != nil {
		t.Fatal(err)
	}
	withBackup := func(s retention.State, days int) func(*view) {
		return func(v *view) {
			created := firstObserved.AddDate(0, 0, -days)
			v.Observation.Created = created
			v.Observation.Backups = []scheduleplan.Backup{{Backup: retention.Backup{Name: "a", Created: created, State: s, Verified: retention.Hash}}}
		}
	}
	withDrill := func(result drillplan.Result) func(*view) {
		return func(v *view) {
			v.Drill.Observation.Enabled, v.Drill.Performed = true, drillplan.Decision{Action: drillplan.Record, Outcome: drillplan.Outcome{Result: result}}
		}
	}
	withBadDrill := func(v *view) {
		v.Drill.Observation = drillplan.Observation{Enabled: true, SpecError: message.New("spec.drill.schedule")}
		v.Drill.Decision = drillplan.Next(v.Drill.Observation, firstObserved.Time)
	}
	withoutSecret := func(v *view) {
		v.Observation.TemplateProblem = &scheduleplan.Problem{Reason: reason.SecretInvalid}
	}
	for name, c := range map[string]struct {
		change       func(*view)
		column       string
		first, later status.ToolHealth
	}{
		"new":             {func(*view) {}, "Scheduled", healthy, healthy},
		"backup verified": {withBackup(retention.Complete, 0), "Scheduled", healthy, healthy},
		"backup failed":   {withBackup(retention.Failed, 0), "BackupFailed", degraded, degraded},
		"backup missing":  {withBackup(retention.Missing, 0), "BackupMissing", degraded, degraded},
		"overdue":         {withBackup(retention.Complete, 3), "BackupOverdue", degraded, degraded},
		"catching up":     {withBackup(retention.Running, 3), "BackupOverdue", progressing, degraded},
		"drill succeeded": {withDrill(drillplan.Equal), "Scheduled", healthy, healthy},
		"drill failed":    {withDrill(drillplan.Failed), "DrillFailed", degraded, degraded},
		"invalid drill":   {withBadDrill, "BadDrill", degraded, degraded},
		"no Secret":       {withoutSecret, "SecretInvalid", degraded, degraded},
		"invalid spec":    {func(v *view) { v.Observation.SpecError = message.New("spec.timeZone") }, "BadSchedule", degraded, degraded},
		"suspended":       {func(v *view) { withoutSecret(v); v.Observation.Schedule.Suspended = true }, "Suspended", suspended, suspended},
		"no cluster":      {func(v *view) { v.Observation.Cluster.Found = false }, "ClusterNotFound", progressing, degraded},
		"cluster forms":   {func(v *view) { v.Observation.Cluster.Formed = false }, "ClusterNotReady", progressing, progressing},
		"hibernated":      {func(v *view) { v.Observation.Cluster.Hibernated = true }, "ClusterNotReady", suspended, suspended},
		"restore":         {func(v *view) { v.Observation.Cluster = scheduleplan.Cluster{Found: true, Restored: true} }, "ClusterNotReady", suspended, suspended},
	} {
		v := view{Observation: scheduleplan.Observation{
			Cluster: scheduleplan.Cluster{Found: true, Formed: true}, Created: firstObserved.Time, Schedule: timetable.Spec{Schedule: "nightly", Slots: slots},
		}}
		c.change(&v)
		o := v.Observation
		v.Decision = scheduleplan.Next(o, firstObserved.Time)
		v.Health = scheduleplan.HealthOf(o.Backups, []scheduleplan.Source{{Name: "nightly", Slots: slots, EffectiveSince: o.Created}}, o.Cluster, firstObserved.Time)
		s := &v1alpha1.EtcdBackupSchedule{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
		s.Status = backups.ForSchedule(s, v, firstObserved)
		status.WantHealth(t, name, s, c.first)
		if got := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionScheduled).Reason; got != c.column {
			t.Errorf("%s: kubectl shows %s, want %s", name, got, c.column)
		}
		s.Status = backups.ForSchedule(s, v, afterGracePeriod)
		status.WantHealth(t, name+", later", s, c.later)
	}
}
