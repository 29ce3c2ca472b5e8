//go:build envtest

package controllers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// newRecoveryFixture returns a schedule with one backup, whose cluster continues from the schedule's store after a disaster.
func newRecoveryFixture(t *testing.T) *scheduleFixture {
	t.Helper()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule, s.Spec.Template.Verification, s.Spec.Archive = "@daily", v1alpha1.VerificationHash, &v1alpha1.Archive{Disabled: true}
	})
	s.runBackup(true)
	s.updateCluster(setBootstrapStore)
	return s
}

// runRecoveryCheck finishes the check that must be due. It then backdates the check, because the next may start in the same second.
func (s *scheduleFixture) runRecoveryCheck(problem string, lineages ...backupformat.Lineage) {
	s.t.Helper()
	s.settleSchedule()
	s.finishStoreCheck(backupformat.Result{Check: backupformat.CheckResult{
		Lineages: lineages, Recovery: &backupformat.Recovery{Backup: "prod/demo/a.1", Problem: problem},
	}})
	current := s.settleSchedule()
	removeJob(s.t, getAs[batchv1.Job](s.t, s.storeCheckJobKey()))
	current.Status.LastStoreCheckTime = new(metav1.NewTime(time.Now().Add(-time.Hour)))
	updateStatus(s.t, current)
}

// wantRecoveryHealth checks BackupHealthy and the metric behind its alert. A check that never ends must raise the alert too.
func (s *scheduleFixture) wantRecoveryHealth(status metav1.ConditionStatus, reason, substring string) {
	s.t.Helper()
	s.wantBackupHealth(status, reason, substring)
	if got := s.readGauge(s.t, s.cluster, "quorate_cluster_backup_healthy"); got != oneIf(status == metav1.ConditionTrue) {
		s.t.Errorf("backup_healthy is %v for %s", got, reason)
	}
}

// TestRecoveryCheck verifies that BackupHealthy follows the check after each backup.
func TestRecoveryCheck(t *testing.T) {
	t.Parallel()
	s := newRecoveryFixture(t)
	s.wantRecoveryHealth(metav1.ConditionUnknown, "CheckingRecovery", "not checked yet")
	s.runRecoveryCheck("")
	s.wantRecoveryHealth(metav1.ConditionTrue, "BackupRecent", "would restore the newest")
	s.wantRecoveryHealth(metav1.ConditionTrue, "BackupRecent", s.runBackup(true))
	s.runRecoveryCheck("2 timelines compete")
	s.wantRecoveryHealth(metav1.ConditionFalse, "RecoveryBroken", "2 timelines compete")

	s.rotateRecipient()
	s.finishBackup(s.settleSchedule().Status.LastBackup, true)
	s.wantRecoveryHealth(metav1.ConditionUnknown, "CheckingRecovery", "")
	s.runRecoveryCheck("")
	s.wantRecoveryHealth(metav1.ConditionTrue, "BackupRecent", "")
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Encryption.OfflineIdentities = false })
	s.settleSchedule()
	s.wantRecoveryHealth(metav1.ConditionFalse, "BackupBlocked", "lacks the key identities")
}

// TestMomentLeftInBootstrap verifies that a moment after the newest backup breaks the recovery at once, although the check selects
// that backup and has no objection.
func TestMomentLeftInBootstrap(t *testing.T) {
	t.Parallel()
	s := newRecoveryFixture(t)
	want := func(status metav1.ConditionStatus, reason string, check v1alpha1.RecoveryPointCheck) {
		t.Helper()
		s.wantRecoveryHealth(status, reason, "")
		if got := getCluster(t, s.cluster).Status.RecoveryPoint; got.Check != check {
			t.Errorf("with %s, status.recoveryPoint is %+v, want the check %q", reason, got, check)
		}
	}
	s.runRecoveryCheck("")
	want(metav1.ConditionTrue, "BackupRecent", "")

	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.Bootstrap.Restore.At = s.now.Add(time.Minute).Format(time.RFC3339)
	})
	want(metav1.ConditionFalse, "RecoveryBroken", v1alpha1.RecoveryCheckFailed)
	s.runRecoveryCheck("")
	want(metav1.ConditionFalse, "RecoveryBroken", v1alpha1.RecoveryCheckFailed)
	s.wantSteadyState()

	remove := cure.Follow(t, advice.RecoverNewestBackup).Reached(s.backupHealthMessage())
	runCommand(t, remove.Command())
	want(metav1.ConditionUnknown, "CheckingRecovery", v1alpha1.RecoveryCheckPending)
	s.runRecoveryCheck("")
	want(metav1.ConditionTrue, "BackupRecent", "")
	remove.Cured(s.backupHealthReason())
}

// TestChangeDuringDrill verifies that a drill proves only the settings with which it began, and is repeated once.
func TestChangeDuringDrill(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	s.etcd.SetHash(expectedHash)
	first := s.wantDrillStarted()
	s.recreateStore(bucketURL)
	s.makeClusterReady(first)

	outdated := s.wantScheduleCondition(v1alpha1.ConditionDrillSucceeded, metav1.ConditionUnknown, "DrillOutdated", "no longer counts").Status
	if outdated.LastDrill.Result != v1alpha1.DrillOutdated || outdated.LastSuccessfulDrillTime != nil {
		t.Errorf("the last drill is %+v, and has succeeded at %v", outdated.LastDrill, outdated.LastSuccessfulDrillTime)
	}

	s.makeClusterReady(s.wantDrillStarted())
	s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", s.backupName)
}

// TestRecoveryBrokenBySpec verifies each manifest that would not bring the cluster back, and that a declared copy is exempt.
func TestRecoveryBrokenBySpec(t *testing.T) {
	t.Parallel()
	s := newRecoveryFixture(t)
	original := s.createStore("original", "s3://original")
	original.Spec.ReadOnly = true
	update(t, original)
	for message, source := range map[string]v1alpha1.BackupSelector{
		"no active EtcdBackupSchedule": {StoreName: s.createStore("other", "s3://other").Name},
		"which does not exist":         {StoreName: "missing"},
		"which is read-only":           {StoreName: original.Name},
		"always selects the same":      {StoredName: "a.1", ClusterName: "old"},
		"the same backup":              {BackupName: "first"},
		"the same backup or file":      {ClaimName: "snapshots", File: "etcd.db"},
	} {
		s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &source} })
		s.wantRecoveryHealth(metav1.ConditionFalse, "RecoveryBroken", message)
		if point := getCluster(t, s.cluster).Status.RecoveryPoint; point.Check != v1alpha1.RecoveryCheckFailed {
			t.Errorf("with %+v, status.recoveryPoint is %+v", source, point)
		}

		s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Copy = true })
		s.wantRecoveryHealth(metav1.ConditionTrue, "BackupRecent", "is a copy")
	}
}

// TestRecoveryAdvice runs the command for each manifest that would not bring the cluster back.
func TestRecoveryAdvice(t *testing.T) {
	if testing.Short() {
		t.Skip("checks a recovery many times")
	}
	t.Parallel()
	s := newRecoveryFixture(t)
	restore := func(source v1alpha1.BackupSelector) func() {
		return func() {
			s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &source} })
		}
	}
	moveSchedule := func() {
		s.now = s.now.Add(time.Minute)
		s.updateSchedule(func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.StoreName = s.createStore("new", "s3://new").Name })
		s.finishBackup(s.settleSchedule().Status.LastBackup, true)
	}
	for _, step := range []backupStep{
		{cure: cure.Follow(t, advice.ResumeSchedule), cause: func() { s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = true }) }},
		{cure: cure.Follow(t, advice.RecoverNewestBackup), cause: restore(v1alpha1.BackupSelector{StoredName: "a.1", ClusterName: "old", AllowUnprotected: true})},
		{cure: cure.Follow(t, advice.RecoverNewestBackup), cause: restore(v1alpha1.BackupSelector{BackupName: "first"})},
		{cure: cure.Follow(t, advice.RecoverFromScheduledStore), cause: restore(v1alpha1.BackupSelector{StoreName: "missing"})},
		{cure: cure.Follow(t, advice.RecoverFromScheduledStore), cause: moveSchedule},
		{cure: cure.Follow(t, advice.DeclareCopy), cause: restore(v1alpha1.BackupSelector{StoredName: "a.1"})},
	} {
		step.cause()
		runCommand(t, step.cure.Reached(s.backupHealthMessage()).Command())
		if s.backupHealthReason() == "CheckingRecovery" {
			s.runRecoveryCheck("")
		}
		step.cure.Cured(s.backupHealthReason(), s.backupHealthMessage())
	}
}

// TestRecoveryWithRelatedTimelines verifies that a descendant and skipped backups are reported until the user follows the advice.
func TestRecoveryWithRelatedTimelines(t *testing.T) {
	t.Parallel()
	s := newRecoveryFixture(t)
	descendant := backupformat.Lineage{ID: 0xd1, Timeline: 0xd1, CreatedAt: time.Now(), Relation: backupformat.Descendant}
	skipped := backupformat.Lineage{ID: 0xb1, Timeline: 0xb1, CreatedAt: time.Now(), Relation: backupformat.Skipped}
	s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Bootstrap.Restore.Exclude = []string{"e1"} })
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.AcknowledgedClusterIDs = []string{"a1"} })
	s.runRecoveryCheck("", descendant, skipped)
	s.wantRecoveryHealth(metav1.ConditionFalse, "DescendantFound", `"exclude":["e1","d1"]`)
	exclude := cure.Follow(t, advice.ExcludeDescendant).Reached(s.backupHealthMessage())
	runCommand(t, exclude.Command())
	s.runRecoveryCheck("", descendant, skipped)
	s.wantRecoveryHealth(metav1.ConditionFalse, "FormerBackupsFound", `"acknowledgedClusterIDs":["a1","b1"]`)
	acknowledge := cure.Follow(t, advice.AcknowledgeFormerBackups).Reached(s.backupHealthMessage())
	runCommand(t, acknowledge.Command())
	s.wantRecoveryHealth(metav1.ConditionTrue, "BackupRecent", "")
	exclude.Cured(s.backupHealthReason())
	acknowledge.Cured(s.backupHealthReason())
}

// TestScheduleBacksUpAtOnce verifies which changes cause exactly one backup before the next run.
func TestScheduleBacksUpAtOnce(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.Verification = v1alpha1.VerificationHash })
	names := []string{s.runBackup(true)}
	s.setSecretKey("s3", "secret-access-key", "renewed")
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Job.PriorityClassName = "backups" })
	s.settleSchedule()
	s.wantBackups(names...)
	moveStore := func() {
		s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = s.createStore("new", "s3://new").Name })
	}
	fork := func() {
		c := getCluster(t, s.cluster)
		c.Status.ClusterID, c.Status.Timeline = "c2", &v1alpha1.Timeline{ID: "c2", Lineage: "c1", ForkRevision: 5, FirstRevision: 9}
		updateStatus(t, c)
	}
	for _, change := range []func(){s.rotateRecipient, s.rotateRecipient, moveStore, fork} {
		s.now = s.now.Add(time.Minute)
		change()
		names = append(names, timetable.Name("often", s.now))
		s.finishBackup(s.settleSchedule().Status.LastBackup, true)
		s.settleSchedule()
		s.wantBackups(names...)
	}
}

// TestStaleScheduleRepeatsNoBackup verifies that a status from a stale cache does not undo the record of a backup that was made at once.
func TestStaleScheduleRepeatsNoBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.Verification = v1alpha1.VerificationHash })
	first := s.runBackup(true)
	before, stale := s.getSchedule(), *s.controller
	s.now = s.now.Add(time.Minute)
	s.rotateRecipient()
	second := s.settleSchedule().Status.LastBackup
	stale.Client = staleClient{stale.Client, func(o any) {
		if cached, ok := o.(*v1alpha1.EtcdBackupSchedule); ok {
			before.DeepCopyInto(cached)
		}
	}}
	reconcileOnce(t, &stale, s.schedule)
	s.finishBackup(second, true)
	s.settleSchedule()
	s.wantBackups(first, second)
}

// TestRecoveryOfHibernatedCluster verifies that a cluster without new backups does not stay green when its keys are replaced or lost.
func TestRecoveryOfHibernatedCluster(t *testing.T) {
	t.Parallel()
	s := newRecoveryFixture(t)
	s.runRecoveryCheck("")
	s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = true })
	s.rotateRecipient()
	s.runRecoveryCheck("no identity fits")
	wantHealth := func(want health.State) { // A reconcile of the cluster would also stop its members.
		got, err := s.backupObserver().ObserveHealth(t.Context(), getCluster(t, s.cluster))
		if err != nil {
			t.Fatal(err)
		}
		if got.State != want {
			t.Errorf("the health is %+v, want %s", got, want)
		}
	}
	wantHealth(health.RecoveryBroken)
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Encryption.SecretName = "lost" })
	s.settleSchedule()
	wantHealth(health.Blocked)
}

// TestDrillUsesTheBootstrap verifies that a drill selects its backup as the real recovery would, but never starts empty.
func TestDrillUsesTheBootstrap(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		setBootstrapStore(c)
		c.Spec.Bootstrap.Restore.Exclude = []string{"b1"}
	})
	c := s.wantDrillStarted()
	if r := c.Spec.Bootstrap.Restore; r.StoreName != mainStore || r.ClusterName != "demo" || len(r.Exclude) != 1 || resource.NoBackupPolicy(c).AllowsEmptyStart() {
		t.Errorf("the drill has the bootstrap %+v with %+v", c.Spec.Bootstrap, r)
	}
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(c)
	s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", s.backupName)
}

// TestDrillAfterFailover verifies that a bootstrap that still names the former namespace fails no drill, and that its report does not
// offer to exclude the running cluster.
func TestDrillAfterFailover(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		setBootstrapStore(c)
		c.Spec.Bootstrap.Restore.ClusterNamespace = "former"
	})

	c := s.wantDrillStarted()
	if r := c.Spec.Bootstrap.Restore; r.BackupName != s.backupName {
		t.Errorf("the drill restores %+v", r)
	}
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(c)
	s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", s.backupName)

	s.runRecoveryCheck(`Adding exclude: ["` + s.cluster.Status.ClusterID + `"] gives that backup up`)
	if m := s.backupHealthMessage(); s.backupHealthReason() != "RecoveryBroken" || strings.Contains(m.String(), "exclude") {
		t.Errorf("BackupHealthy says: %s", m)
	}
}

// TestCorrectedBootstrapRepeatsDrill verifies that a failed drill runs again without a new backup or slot, once for each change.
func TestCorrectedBootstrapRepeatsDrill(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)

	for _, exclude := range []string{"c1", "c2"} {
		s.updateCluster(func(c *v1alpha1.EtcdCluster) {
			setBootstrapStore(c)
			c.Spec.Bootstrap.Restore.Exclude = []string{exclude}
		})
		c := s.wantDrillStarted()
		s.setClusterCondition(c, v1alpha1.ConditionStalled, "BackupMissing", "The backup is excluded.", nil)
		s.wantDrillFinished(v1alpha1.DrillFailed, metav1.ConditionFalse, "DrillFailed", "is excluded")
	}

	s.updateCluster(setBootstrapStore)
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(s.wantDrillStarted())
	s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", s.backupName)
}

// TestCorrectedCredentialsRepeatFailedBackup verifies that a user who corrects the Secret need not wait for the next run.
func TestCorrectedCredentialsRepeatFailedBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.Verification = v1alpha1.VerificationHash })
	names := []string{s.runBackup(false)}
	for _, isCorrect := range []bool{false, true} {
		s.now = s.now.Add(time.Minute)
		s.settleSchedule()
		s.wantBackups(names...)
		s.setSecretKey("s3", "secret-access-key", fmt.Sprint(isCorrect))
		names = append(names, timetable.Name("often", s.now))
		s.finishBackup(s.settleSchedule().Status.LastBackup, isCorrect)
	}
	s.settleSchedule()
	s.wantBackups(names...)
	s.wantBackupHealth(metav1.ConditionTrue, "BackupRecent", names[2])
}

// TestRetentionKeepsRecoveryBackup verifies that a schedule that has moved to another store leaves a backup for the bootstrap.
func TestRetentionKeepsRecoveryBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Template.Verification, s.Spec.Retention = v1alpha1.VerificationHash, &v1alpha1.BackupRetention{KeepLast: 1}
		s.Spec.Archive = &v1alpha1.Archive{Disabled: true}
	})
	old := s.runBackup(true)
	s.updateCluster(setBootstrapStore)
	moved := s.createStore("new", "s3://new").Name
	s.now = s.now.Add(time.Minute)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.StoreName = moved })
	s.finishBackup(s.settleSchedule().Status.LastBackup, true)
	s.deleteExpiredNow()
	isExpired := func() bool {
		s.settleSchedule()
		b := &v1alpha1.EtcdBackup{}
		err := s.controller.Client.Get(t.Context(), client.ObjectKey{Namespace: s.cluster.Namespace, Name: old}, b)
		return apierrors.IsNotFound(err)
	}
	if isExpired() {
		t.Fatal("retention deletes the only backup that a recovery would find")
	}
	s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName, c.Spec.Bootstrap.Restore.StoreName = moved, "" })
	if !isExpired() {
		t.Error("retention keeps the backup although the bootstrap has moved too")
	}
}
