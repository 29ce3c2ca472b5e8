//go:build envtest

package controllers

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// reasonOf returns the reason of a condition, or "" if it is absent.
func reasonOf(conditions []metav1.Condition, conditionType string) string {
	return ptr.Deref(meta.FindStatusCondition(conditions, conditionType), metav1.Condition{}).Reason
}

func (s *scheduleFixture) backupHealthMessage() message.Message {
	s.t.Helper()
	return s.readMessage(v1alpha1.ConditionBackupHealthy)
}

func (s *scheduleFixture) backupHealthReason() string {
	return reasonOf(s.settle(s.t, s.cluster).Status.Conditions, v1alpha1.ConditionBackupHealthy)
}

func (s *scheduleFixture) scheduleMessage(conditionType string) message.Message {
	status := s.settleSchedule().Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, conditionType)
}

func (s *scheduleFixture) scheduleReason(conditionType string) string {
	return reasonOf(s.settleSchedule().Status.Conditions, conditionType)
}

func (s *backupFixture) backupMessage(conditionType string) message.Message {
	status := s.settleBackup().Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, conditionType)
}

func (s *backupFixture) backupReason() string {
	return reasonOf(s.settleBackup().Status.Conditions, v1alpha1.ConditionComplete)
}

// backupStep is a fault and its cure. Without follow, the test runs the printed command with these values.
type backupStep struct {
	cure          *cure.Cure
	cause, follow func()
	values        []string
}

// TestWaitingBackupAdvice leads one EtcdBackup through each cause for which it waits.
func TestWaitingBackupAdvice(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.Hibernated, c.Spec.StoreName, c.Spec.Jobs.ServiceAccountName = true, "", "backups"
	})
	c := getCluster(t, s.cluster)
	meta.SetStatusCondition(&c.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionQuorumAvailable, Status: metav1.ConditionFalse, Reason: "QuorumLost"})
	updateStatus(t, c)
	remove(t, s.getStore())
	steps := []backupStep{
		{cure: cure.Follow(t, advice.Wake)},
		{cure: cure.Follow(t, advice.SetWithoutQuorum)},
		{cure: cure.Follow(t, advice.NameStore), values: []string{"STORE", mainStore}},
		{cure: cure.Follow(t, advice.CreateStore), follow: func() {
			s.createStore(mainStore, "volume://backups")
			s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = true })
		}},
		{cure: cure.Follow(t, advice.AllowStoreWrites)},
		{cure: cure.Follow(t, advice.CreateStorePVC), follow: s.createBackupPVC},
		{cure: cure.Follow(t, advice.CreateBackupAccount)},
	}
	for _, step := range steps {
		if step.cure.Reached(s.backupMessage(v1alpha1.ConditionComplete)); step.follow != nil {
			step.follow()
		} else {
			runCommand(t, step.cure.Command(step.values...))
		}
	}
	s.settleBackup()
	s.finishJob(resource.SaveJobName(s.backup.Name), true, successfulResult())
	for _, step := range steps {
		step.cure.Cured(s.backupReason())
	}
	if diagnoses := s.settleBackup().Status.Diagnoses; diagnoses != nil {
		t.Errorf("the complete backup still has %+v", diagnoses)
	}
}

// TestDeletionAdvice follows the advice for a backup whose data is not deleted, and whose store has moved.
func TestDeletionAdvice(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.completeBackup()
	s.annotateDeleteData("yes")
	keep := cure.Follow(t, advice.KeepBackupData).Reached(s.backupMessage(v1alpha1.ConditionDataDeleted))
	runCommand(t, keep.Command())
	keep.Cured(reasonOf(s.settleBackup().Status.Conditions, v1alpha1.ConditionDataDeleted))

	s.annotateDeleteData("yes")
	s.recreateStore("s3://another")
	erase := cure.Follow(t, advice.DeleteBackupData).Reached(s.backupMessage(v1alpha1.ConditionDataDeleted))
	runCommand(t, erase.Command())
	recreate := cure.Follow(t, advice.RecreateStore).Reached(s.backupMessage(v1alpha1.ConditionDataDeleted))
	s.createStore("former", bucketURL)
	s.settleBackup()
	s.finishJob(resource.EraseJobName(s.backup.Name), false, badCredentials)
	repeat := cure.Follow(t, advice.RepeatBackupJob).Reached(s.backupMessage(v1alpha1.ConditionDataDeleted))
	runCommand(t, repeat.Command())
	s.settleBackup()
	s.finishJob(resource.EraseJobName(s.backup.Name), true, backupformat.Result{})
	s.settleBackup()
	wantNotFound[v1alpha1.EtcdBackup](t, client.ObjectKeyFromObject(s.backup))
	for _, c := range []*cure.Cure{erase, recreate, repeat} {
		c.Cured("")
	}
}

// TestScheduleAdvice follows the advice of the condition Scheduled.
func TestScheduleAdvice(t *testing.T) {
	if testing.Short() {
		t.Skip("breaks and repairs a schedule many times")
	}
	t.Parallel()
	s, directory := newScheduleFixtureWithoutSecret(t, nil), t.TempDir()
	for _, key := range []string{"access-key-id", "secret-access-key"} {
		if err := os.WriteFile(filepath.Join(directory, key), make([]byte, 100), 0o600); err != nil { // base64 wraps a value of this length.
			t.Fatal(err)
		}
	}
	edit := func(change func(*v1alpha1.EtcdBackupScheduleSpec)) func() {
		return func() { s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { change(&s.Spec) }) }
	}
	setKey := func(key, value string) func() { return func() { s.setSecretKey("s3", key, value) } }
	useSecret := func(name string) func() {
		return func() { s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName = name }) }
	}
	type spec = v1alpha1.EtcdBackupScheduleSpec
	for _, step := range []backupStep{
		{cure: cure.Follow(t, advice.CreateStoreSecret), cause: func() {}, values: []string{"DIRECTORY", directory}},
		{cure: cure.Follow(t, advice.SetStoreSecretKey), cause: setKey("access-key-id", ""), values: []string{"FILE", filepath.Join(directory, "access-key-id")}},
		{cure: cure.Follow(t, advice.RenameStoreSecretKey), cause: setKey("endpiont", "https://s3.example")},
		{cure: cure.Follow(t, advice.RemoveStoreSecretKey), cause: setKey("comment", "x")},
		{cure: cure.Follow(t, advice.AddStoreCredentials), cause: useSecret(""), follow: useSecret("s3")},
		{cure: cure.Follow(t, advice.CorrectSecretName), cause: useSecret("typo"), values: []string{"SECRET", "s3"}},
		{cure: cure.Follow(t, advice.CorrectStoreName), cause: edit(func(s *spec) { s.StoreName = "typo" })},
		{cure: cure.Follow(t, advice.CorrectStoreName), cause: func() {
			edit(func(s *spec) { s.StoreName = "" })()
			s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = "typo" })
		}},
		{cure: cure.Follow(t, advice.ResumeSchedule), cause: edit(func(s *spec) { s.Suspend = true })},
		{cure: cure.Follow(t, advice.CorrectSchedule), cause: edit(func(s *spec) { s.TimeZone = "Europe/Atlantis" }), values: []string{"ZONE", "UTC"}},
		{cure: cure.Follow(t, advice.CorrectSchedule), cause: edit(func(s *spec) { s.Schedule = "0 0 31 2 *" }), values: []string{"CRON", "0 * * * *"}},
		{cure: cure.Follow(t, advice.CorrectSchedule), cause: edit(func(s *spec) { s.Drill = &v1alpha1.BackupDrill{Schedule: "0 0 31 2 *"} }),
			values: []string{"DRILL_CRON", "0 4 * * 0"}},
		{cure: cure.Follow(t, advice.RemoveDrill), cause: s.rotateRecipient},
		{cure: cure.Follow(t, advice.NameStore), values: []string{"STORE", "other"}, cause: func() {
			s.createStore("other", "s3://other")
			s.createStore("third", "s3://third")
			s.recreateStore("volume://" + s.getPVC(0).Name)
		}},
	} {
		step.cause()
		if step.cure.Reached(s.scheduleMessage(v1alpha1.ConditionScheduled)); step.follow != nil {
			step.follow()
		} else {
			runCommand(t, step.cure.Command(step.values...))
		}
		step.cure.Cured(s.scheduleReason(v1alpha1.ConditionScheduled), s.scheduleMessage(v1alpha1.ConditionScheduled))
	}
	if data := getAs[corev1.Secret](t, keyIn(s.cluster, "s3")).Data; len(data["access-key-id"]) != 100 || string(data["endpoint"]) != "https://s3.example" {
		t.Errorf("the commands have left the Secret with %q", data)
	}
}

// TestScheduleRepeatsBackupAdvice verifies that the advice of a failed backup stays a value in its schedule and its cluster.
func TestScheduleRepeatsBackupAdvice(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	remove(t, s.schedule)
	apply := cure.Follow(t, advice.ApplyBackupSchedule).Reached(s.backupHealthMessage())
	s.schedule = newHourlySchedule(s.cluster)
	create(t, s.schedule)
	s.advanceToNextRun()
	b := s.backupFixtureFor(s.settleSchedule().Status.LastBackup)
	b.settleBackup()
	job, now := getAs[batchv1.Job](t, keyIn(s.cluster, resource.SaveJobName(b.backup.Name))), metav1.NewTime(s.now)
	job.Status.StartTime = &now
	for _, c := range []batchv1.JobConditionType{batchv1.JobFailureTarget, batchv1.JobFailed} {
		job.Status.Conditions = append(job.Status.Conditions,
			batchv1.JobCondition{Type: c, Status: corev1.ConditionTrue, Reason: batchv1.JobReasonDeadlineExceeded, LastTransitionTime: now})
	}
	updateStatus(t, job)
	raise := cure.Follow(t, advice.RaiseScheduleTimeout).Reached(b.backupMessage(v1alpha1.ConditionFailed))
	raise.Reached(s.backupHealthMessage()).Reached(s.scheduleMessage(v1alpha1.ConditionScheduled))
	s.wantSteadyState()
	runCommand(t, raise.Command())
	if timeout := s.getBackup(s.runBackup(true)).Spec.Timeout; timeout == nil || timeout.Duration != 12*time.Hour {
		t.Errorf("the next backup has the timeout %v", timeout)
	}
	raise.Cured(s.backupHealthReason())
	apply.Cured(s.backupHealthReason())
}

// TestMissingDataAdvice verifies that a cluster is healthy again once the object of a lost backup is deleted.
func TestMissingDataAdvice(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 0 29 2 *" })
	lost := s.backupFixtureFor(s.addBackup(time.Minute))
	s.startStoreCheck()
	s.finishStoreCheck(backupformat.Result{Check: backupformat.CheckResult{Missing: []int{0}}})
	s.settleSchedule()
	s.addBackup(time.Hour)
	forget := cure.Follow(t, advice.DeleteBackupObject).Reached(lost.backupMessage(v1alpha1.ConditionStalled))
	s.wantWrites(t, 0, "a backup whose data is missing", func() { lost.settleBackup() })
	s.wantBackupHealth(metav1.ConditionFalse, "BackupMissing", "")
	runCommand(t, forget.Command())
	forget.Cured(s.backupHealthReason())
}

// TestStoreAdvice follows the advice for a check whose pod fails.
func TestStoreAdvice(t *testing.T) {
	t.Parallel()
	f := newClusterWithStore(t, 1)
	f.createStoreSecret()
	f.wantStoreReady(metav1.ConditionUnknown, "Checking")
	finishJob(t, f.probeJobKey(), false, backupformat.Result{})
	f.wantStoreReady(metav1.ConditionFalse, "CheckFailed")
	failed := cure.Follow(t, advice.CorrectJobTemplate).Reached(f.storeMessage())
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Job.NodeSelector = map[string]string{"role": "backup"} })
	failed.Cured(f.passStoreCheck())
}

func (f *clusterFixture) storeMessage() message.Message {
	status := f.getStore().Status
	return diagnosis.Read(status.Conditions, status.Diagnoses, v1alpha1.ConditionReady)
}

// passStoreCheck lets the check that must be due succeed, and returns the store's reason.
func (f *clusterFixture) passStoreCheck() string {
	f.t.Helper()
	f.wantStoreReady(metav1.ConditionUnknown, "Checking")
	finishJob(f.t, f.probeJobKey(), true, backupformat.Result{})
	f.wantStoreReady(metav1.ConditionTrue, "Writable")
	return reasonOf(f.getStore().Status.Conditions, v1alpha1.ConditionReady)
}

// TestProvisionerSecret verifies that both names of a key have the same effect: credentials need no permission for a cloud identity,
// and without credentials no Job starts before the ServiceAccount allows it.
func TestProvisionerSecret(t *testing.T) {
	t.Parallel()
	const id, key = "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"
	f := newClusterWithStore(t, 1)
	create(t, &corev1.ServiceAccount{Namespace: f.cluster.Namespace, Name: "default"})
	var b *backupFixture
	for _, c := range []struct {
		name           string
		keys           []string
		hasCredentials bool
	}{
		{"with-region", []string{id, key, "AWS_ENDPOINT_URL", "AWS_REGION"}, true},
		{"with-endpoint", []string{id, key, "endpoint"}, true},
		{"only-endpoint", []string{"endpoint"}, false},
		{"only-aws-endpoint", []string{"AWS_ENDPOINT_URL"}, false},
	} {
		object := metav1.ObjectMeta{Namespace: f.cluster.Namespace, Name: c.name}
		secret := &corev1.Secret{ObjectMeta: object, StringData: map[string]string{}}
		for _, k := range c.keys {
			secret.StringData[k] = "value"
		}
		create(t, secret)
		f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName = c.name })
		b = &backupFixture{f, &EtcdBackupReconciler{f.Operator}, &v1alpha1.EtcdBackup{ObjectMeta: object}}
		b.backup.Spec.ClusterName = f.cluster.Name
		create(t, b.backup)
		if c.hasCredentials {
			b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
			f.wantStoreReady(metav1.ConditionUnknown, "Checking")
			continue
		}
		b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "SecretInvalid", "has no credentials")
		f.wantStoreReady(metav1.ConditionFalse, "SecretInvalid", "has no credentials")
		wantNotFound[batchv1.Job](t, keyIn(f.cluster, resource.SaveJobName(c.name)))
		wantNotFound[batchv1.Job](t, f.probeJobKey())
	}
	allow := cure.Follow(t, advice.AllowBackupAccount).Reached(f.storeMessage())
	runCommand(t, allow.Command())
	b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	allow.Cured(f.passStoreCheck())
}

// TestDrillAdvice verifies that the advice for a drill stays in the status until the next drill, which then succeeds.
func TestDrillAdvice(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	s.wantDrillStarted()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Drill.Timeout.Duration = 10 * time.Minute })
	s.now = s.now.Add(10 * time.Minute)
	raise := cure.Follow(t, advice.RaiseDrillTimeout).Reached(s.scheduleMessage(v1alpha1.ConditionDrillSucceeded)).Reached(s.backupHealthMessage())
	runCommand(t, raise.Command())
	if got := s.getSchedule().Spec.Drill.Timeout.Duration; got != 20*time.Minute {
		t.Errorf("the advice has set the timeout to %s", got)
	}
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Drill.Timeout.Duration = drillTimeout }) // The test's clock runs ahead.
	if s.settleSchedule().Status.Drill == nil {
		s.now = s.now.Add(time.Hour)
	}
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(s.wantDrillStarted())
	raise.Cured(s.scheduleReason(v1alpha1.ConditionDrillSucceeded))
}
