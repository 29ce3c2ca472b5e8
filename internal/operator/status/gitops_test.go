package status

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/drill"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/series"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

var (
	healthy     = toolHealth{"Healthy", kstatus.CurrentStatus}
	progressing = toolHealth{"Progressing", kstatus.InProgressStatus}
	suspended   = toolHealth{"Suspended", kstatus.CurrentStatus}
	degraded    = toolHealth{"Degraded", kstatus.FailedStatus}

	firstObserved    = metav1.NewTime(time.Date(2026, 1, 10, 12, 0, 0, 0, time.UTC))
	afterGracePeriod = metav1.NewTime(firstObserved.Add(dependencyGracePeriod))
)

// wantHealth checks the health of an object, and that the same status means progressing once the spec has changed.
func wantHealth(t *testing.T, name string, object runtime.Object, want toolHealth) {
	t.Helper()
	if got := assessHealth(t, object); got != want {
		t.Errorf("%s: got %v, want %v", name, got, want)
	}
	changed := object.DeepCopyObject()
	changed.(metav1.Object).SetGeneration(100)
	if got := assessHealth(t, changed); got != progressing {
		t.Errorf("%s, with a stale status: got %v", name, got)
	}
}

// checkHealthyOnlyIfReady checks an invariant of all stories: no tool shows a cluster as healthy that is stalled or not ready.
func checkHealthyOnlyIfReady(t *testing.T, s v1alpha1.EtcdClusterStatus) {
	t.Helper()
	got := assessHealth(t, &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Generation: s.ObservedGeneration}, Status: s})
	works := meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) && !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionStalled)
	if !works && (got.argo == healthy.argo || got.kstatus == healthy.kstatus) {
		t.Errorf("got %v for %v", got, s.Conditions)
	}
}

func TestClusterHealthInTools(t *testing.T) {
	unchanged := func(*View) {}
	outdated := func(v *View) { v.Observation.Members[0].RestartChanges = "its settings have changed" }
	noQuorum := func(v *View) { v.Observation.Etcd = state.EtcdView{Error: "no leader"} }
	hibernated := func(v *View) { noQuorum(v); v.Desired.Hibernated, v.Observation.Members = true, nil }
	for name, c := range map[string]struct {
		change  func(*View)
		outcome plan.Outcome
		reason  reason.Reason
		want    toolHealth
	}{
		"ready":                 {unchanged, plan.OutcomeSteady, "Ready", healthy},
		"failed backup":         {func(v *View) { v.Backups.State = series.HealthFailed }, plan.OutcomeSteady, "Ready", healthy},
		"forming":               {func(v *View) { v.Observation = state.Observation{} }, plan.OutcomeWait, reason.Forming, progressing},
		"awaiting approval":     {outdated, plan.OutcomeBlocked, reason.AwaitingApproval, toolHealth{"Suspended", kstatus.FailedStatus}},
		"hibernating":           {hibernated, plan.OutcomeWait, reason.Hibernating, progressing},
		"hibernated":            {hibernated, plan.OutcomeSteady, reason.Hibernated, toolHealth{"Suspended", kstatus.InProgressStatus}},
		"waking":                {noQuorum, plan.OutcomeWait, reason.Waking, progressing},
		"stopped for a restore": {noQuorum, plan.OutcomeWait, reason.StoppingForRestore, progressing},
		"paused":                {unchanged, plan.OutcomeWait, reason.Paused, suspended},
		"paused without quorum": {noQuorum, plan.OutcomeWait, reason.Paused, degraded},
		"quorum may return":     {noQuorum, plan.OutcomeWait, reason.QuorumLost, toolHealth{"Degraded", kstatus.InProgressStatus}},
		"quorum cannot return":  {noQuorum, plan.OutcomeBlocked, reason.QuorumLost, degraded},
		"unreachable":           {noQuorum, plan.OutcomeWait, reason.MembersUnreachable, toolHealth{"Degraded", kstatus.InProgressStatus}},
		"serving, but stalled":  {unchanged, plan.OutcomeBlocked, reason.CertificateAuthorityLost, degraded},
	} {
		const url = "https://demo-0:2380"
		report := &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{MemberID: 0xa0, Ready: true}}
		v := View{Generation: 1, Desired: state.Desired{Replicas: 1}, Decision: plan.Decision{Outcome: c.outcome, Reason: c.reason}}
		v.Observation = state.Observation{
			Record:  state.Record{ClusterID: 0xc1},
			Members: []state.Member{{Name: "demo-0", PeerURL: url, Pod: state.PodRunning, Ready: true, Agent: report}},
			Etcd:    state.EtcdView{QuorumReadOK: true, ClusterID: 0xc1, Members: etcd.Members{{ID: 0xa0, PeerURLs: []string{url}}}},
		}
		c.change(&v)
		wantHealth(t, name, &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Generation: 1}, Status: ForCluster(v, nil, firstObserved)}, c.want)
	}
}

func TestBackupHealthInTools(t *testing.T) {
	type observation = backupplan.Observation
	succeeded := backupplan.Job{State: state.JobSucceeded, Result: &backupformat.Result{Manifest: &backupformat.Manifest{}}}
	for name, c := range map[string]struct {
		change       func(*observation)
		first, later toolHealth
	}{
		"running":         {func(o *observation) { o.SaveJob.State = state.JobRunning }, progressing, progressing},
		"complete":        {func(o *observation) { o.SaveJob = succeeded }, healthy, healthy},
		"failed":          {func(o *observation) { o.SaveJob.State = state.JobFailed }, degraded, degraded},
		"invalid Secret":  {func(o *observation) { o.MissingPrerequisite = "no Secret" }, degraded, degraded},
		"no PVC":          {func(o *observation) { o.MissingStoreVolume = "no PVC" }, degraded, degraded},
		"member's PVC":    {func(o *observation) { o.StoreVolumeOwner = "demo" }, degraded, degraded},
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
		b.Status = ForBackup(b, o, backupplan.Next(o), "", metav1.Time{}, firstObserved)
		wantHealth(t, name, b, c.first)
		o.Outcome = backupplan.Next(o).Outcome
		b.Generation++ // An edit must be acknowledged even if the backup has finished.
		b.Status = ForBackup(b, o, backupplan.Next(o), "", metav1.Time{}, afterGracePeriod)
		wantHealth(t, name+", later", b, c.later)
	}
}

func TestScheduleHealthInTools(t *testing.T) {
	slots, err := schedule.Parse("0 3 * * *", "")
	if err != nil {
		t.Fatal(err)
	}
	withBackup := func(s retention.State, days int) func(*ScheduleView) {
		return func(v *ScheduleView) {
			created := firstObserved.AddDate(0, 0, -days)
			v.Observation.Created = created
			v.Observation.Backups = []series.Backup{{Backup: retention.Backup{Name: "a", Created: created, State: s, Verified: retention.Hash}}}
		}
	}
	withDrill := func(result drill.Result) func(*ScheduleView) {
		return func(v *ScheduleView) {
			v.Drill.Observation.Enabled, v.Drill.Performed = true, drill.Decision{Action: drill.Record, Outcome: drill.Outcome{Result: result}}
		}
	}
	withBadDrill := func(v *ScheduleView) {
		v.Drill.Observation = drill.Observation{Enabled: true, SpecError: "drill.schedule"}
		v.Drill.Decision = drill.Next(v.Drill.Observation, firstObserved.Time)
	}
	withoutSecret := func(v *ScheduleView) {
		v.Observation.TemplateProblem = &series.Problem{Reason: reason.SecretInvalid}
	}
	for name, c := range map[string]struct {
		change       func(*ScheduleView)
		column       string
		first, later toolHealth
	}{
		"new":             {func(*ScheduleView) {}, "Scheduled", healthy, healthy},
		"backup verified": {withBackup(retention.Complete, 0), "Scheduled", healthy, healthy},
		"backup failed":   {withBackup(retention.Failed, 0), "BackupFailed", degraded, degraded},
		"backup missing":  {withBackup(retention.Missing, 0), "BackupMissing", degraded, degraded},
		"overdue":         {withBackup(retention.Complete, 3), "BackupOverdue", degraded, degraded},
		"catching up":     {withBackup(retention.Running, 3), "BackupOverdue", progressing, degraded},
		"drill succeeded": {withDrill(drill.Equal), "Scheduled", healthy, healthy},
		"drill failed":    {withDrill(drill.Failed), "DrillFailed", degraded, degraded},
		"invalid drill":   {withBadDrill, "BadDrill", degraded, degraded},
		"no Secret":       {withoutSecret, "SecretInvalid", degraded, degraded},
		"invalid spec":    {func(v *ScheduleView) { v.Observation.SpecError = "timeZone" }, "BadSchedule", degraded, degraded},
		"suspended":       {func(v *ScheduleView) { withoutSecret(v); v.Observation.Schedule.Suspended = true }, "Suspended", suspended, suspended},
		"no cluster":      {func(v *ScheduleView) { v.Observation.Cluster.Found = false }, "ClusterNotFound", progressing, degraded},
		"cluster forms":   {func(v *ScheduleView) { v.Observation.Cluster.Formed = false }, "ClusterNotReady", progressing, progressing},
		"hibernated":      {func(v *ScheduleView) { v.Observation.Cluster.Hibernated = true }, "ClusterNotReady", suspended, suspended},
		"restore":         {func(v *ScheduleView) { v.Observation.Cluster = series.Cluster{Found: true, Restored: true} }, "ClusterNotReady", suspended, suspended},
	} {
		v := ScheduleView{Observation: series.Observation{
			Cluster: series.Cluster{Found: true, Formed: true}, Created: firstObserved.Time, Schedule: schedule.Spec{Schedule: "nightly", Slots: slots},
		}}
		c.change(&v)
		o := v.Observation
		v.Decision = series.Next(o, firstObserved.Time)
		v.Health = series.HealthOf(o.Backups, []series.Source{{Name: "nightly", Slots: slots, EffectiveSince: o.Created}}, o.Cluster, firstObserved.Time)
		s := &v1alpha1.EtcdBackupSchedule{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
		s.Status = ForSchedule(s, v, firstObserved)
		wantHealth(t, name, s, c.first)
		if got := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionScheduled).Reason; got != c.column {
			t.Errorf("%s: kubectl shows %s, want %s", name, got, c.column)
		}
		s.Status = ForSchedule(s, v, afterGracePeriod)
		wantHealth(t, name+", later", s, c.later)
	}
}

func TestRestoreHealthInTools(t *testing.T) {
	blockedDryRun := toolHealth{"Degraded", kstatus.CurrentStatus}
	for _, c := range []struct {
		progress     plan.RestoreStatus
		first, later toolHealth
	}{
		{plan.RestoreComplete(false), healthy, healthy},
		{plan.RestoreStatus{Reason: reason.TimelineRequired, Blocked: true}, degraded, degraded},
		{plan.RestoreStatus{Reason: reason.TimelineMismatch, Blocked: true, Failed: true}, degraded, degraded},
		{plan.RestoreStatus{Reason: reason.VerifyingBackup}, progressing, progressing},
		{plan.RestoreStatus{Reason: reason.SecretInvalid, Blocked: true}, degraded, degraded},
		{plan.RestoreStatus{Reason: reason.ClusterNotFound}, progressing, degraded},
		{plan.RestoreStatus{Reason: reason.DryRun}, healthy, healthy},
		{plan.RestoreStatus{Reason: reason.DryRunBlocked}, blockedDryRun, blockedDryRun},
	} {
		r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Generation: 1}}
		r.Status = ForRestore(r, nil, c.progress, firstObserved)
		wantHealth(t, string(c.progress.Reason), r, c.first)
		r.Status = ForRestore(r, nil, c.progress, afterGracePeriod)
		wantHealth(t, string(c.progress.Reason)+", later", r, c.later)
	}
}
