package status_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/archive"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/drill"
	"github.com/quorate/quorate/internal/operator/backups/prune"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/backups/summary"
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
		b := &v1alpha1.EtcdBackup{Generation: 1}
		b.Status = backups.ForBackup(b, o, backupplan.Next(o), "", metav1.Time{}, firstObserved)
		status.WantHealth(t, name, b, c.first)
		o.Outcome = backupplan.Next(o).Outcome
		b.Generation++ // An edit must be acknowledged even if the backup has finished.
		b.Status = backups.ForBackup(b, o, backupplan.Next(o), "", metav1.Time{}, afterGracePeriod)
		status.WantHealth(t, name+", later", b, c.later)
	}
}

func TestScheduleHealthInTools(t *testing.T) {
	type view = backups.Plan
	slots, err := timetable.Parse("0 3 * * *", "")
	if err != nil {
		t.Fatal(err)
	}
	withBackup := func(s retention.State, days int) func(*view) {
		return func(v *view) {
			created := firstObserved.AddDate(0, 0, -days)
			v.Schedule.Observation.Created = created
			v.Schedule.Observation.Backups = []summary.Backup{{Backup: retention.Backup{Name: "a", Created: created, State: s, Verified: retention.Hash}}}
		}
	}
	withDrill := func(result drill.Result) func(*view) {
		return func(v *view) {
			v.Drill.Observation.Enabled, v.Drill.Ended = true, &drill.Outcome{Result: result}
			v.Drill.Observation.Drill.Slots, v.Drill.Observation.Cluster.Found = slots, true
		}
	}
	withBadDrill := func(v *view) {
		v.Drill.Observation = drill.Observation{Enabled: true, SpecError: message.New("spec.drill.schedule")}
	}
	withoutSecret := func(v *view) {
		v.Schedule.Observation.TemplateProblem = &summary.Problem{Reason: reason.SecretInvalid}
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
		"drill succeeded": {withDrill(drill.Equal), "Scheduled", healthy, healthy},
		"drill failed":    {withDrill(drill.Failed), "DrillFailed", degraded, degraded},
		"invalid drill":   {withBadDrill, "BadDrill", degraded, degraded},
		"no Secret":       {withoutSecret, "SecretInvalid", degraded, degraded},
		"invalid spec":    {func(v *view) { v.Schedule.Observation.SpecError = message.New("spec.timeZone") }, "BadSchedule", degraded, degraded},
		"suspended":       {func(v *view) { withoutSecret(v); v.Schedule.Observation.Timing.Suspended = true }, "Suspended", suspended, suspended},
		"no cluster":      {func(v *view) { v.Schedule.Observation.Cluster.Found = false }, "ClusterNotFound", progressing, degraded},
		"cluster forms":   {func(v *view) { v.Schedule.Observation.Cluster.Formed = false }, "ClusterNotReady", progressing, progressing},
		"hibernated":      {func(v *view) { v.Schedule.Observation.Cluster.Hibernated = true }, "ClusterNotReady", suspended, suspended},
		"restore":         {func(v *view) { v.Schedule.Observation.Cluster = summary.Cluster{Found: true, Restored: true} }, "ClusterNotReady", suspended, suspended},
	} {
		s := &v1alpha1.EtcdBackupSchedule{Name: "nightly", Generation: 1}
		sc := &scope.Scope{Schedule: s}
		v := view{Scope: sc, Archive: &archive.Part{}, Schedule: &schedule.Part{Scope: sc}, Drill: &drill.Part{Scope: sc}}
		v.Prune, v.Check = &prune.Part{}, &storecheck.Part{}
		o := &v.Schedule.Observation
		o.Cluster, o.Created, o.Timing = summary.Cluster{Found: true, Formed: true}, firstObserved.Time, timetable.Spec{Schedule: s.Name, Slots: slots}
		c.change(&v)
		s.Spec.Schedule, s.CreationTimestamp, o.ClusterBackups = "0 3 * * *", metav1.NewTime(o.Created), o.Backups
		o.StartedSlots = []time.Time{firstObserved.Time}
		v.Decide(firstObserved.Time)
		s.Status = v.Status("", firstObserved)
		status.WantHealth(t, name, s, c.first)
		if got := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionScheduled).Reason; got != c.column {
			t.Errorf("%s: kubectl shows %s, want %s", name, got, c.column)
		}
		s.Status = v.Status("", afterGracePeriod)
		status.WantHealth(t, name+", later", s, c.later)
	}
}
