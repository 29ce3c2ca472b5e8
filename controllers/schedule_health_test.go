//go:build envtest

package controllers

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
)

func wantNotStalled(t *testing.T, conditions []metav1.Condition) {
	t.Helper()
	if c := meta.FindStatusCondition(conditions, v1alpha1.ConditionStalled); c != nil {
		t.Errorf("got %+v, want no such condition", c)
	}
}

// wantBlocked checks that the schedule and its cluster report a problem, and that the schedule polls without writing.
func (s *scheduleFixture) wantBlocked(reason, substring string) {
	s.t.Helper()
	old := s.getSchedule()
	current := s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, reason, substring)
	wantCondition(s.t, current.Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, substring)
	wantCondition(s.t, current.Status.Conditions, v1alpha1.ConditionHealthy, metav1.ConditionFalse, "BackupBlocked", substring)
	if strings.Contains(fmt.Sprint(current.Status.Conditions), "CANARY") {
		s.t.Errorf("the conditions quote a Secret: %v", current.Status.Conditions)
	}
	if !backupHealthChanged().Update(event.UpdateEvent{ObjectOld: old, ObjectNew: current}) {
		s.t.Error("the cluster is not enqueued")
	}
	s.wantBackupHealth(metav1.ConditionFalse, "BackupBlocked", substring)
	s.wantSteadyState()
	if result, _ := s.reconcileSchedule(); result.RequeueAfter != steadyPollInterval {
		s.t.Errorf("RequeueAfter is %s", result.RequeueAfter)
	}
}

func (s *scheduleFixture) wantWorking() {
	s.t.Helper()
	wantNotStalled(s.t, s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "Scheduled", "").Status.Conditions)
	if c := s.settle(s.t, s.cluster); meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionBackupHealthy) {
		s.t.Errorf("the cluster has the conditions %v", c.Status.Conditions)
	}
	s.wantSteadyState()
	if result, _ := s.reconcileSchedule(); result.RequeueAfter == 0 || result.RequeueAfter > schedulePollInterval {
		s.t.Errorf("RequeueAfter is %s", result.RequeueAfter)
	}
}

// TestScheduleChecksItsTemplate verifies that each unusable object is reported months before the first run, and that
// the report ends when the object is fixed.
func TestScheduleChecksItsTemplate(t *testing.T) {
	if testing.Short() {
		t.Skip("breaks and repairs each object that the template refers to")
	}
	t.Parallel()
	s := newScheduleFixtureWithoutSecret(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule = fmt.Sprintf("0 0 1 %d *", time.Now().AddDate(0, 6, 0).Month())
	})
	s.wantBlocked("SecretInvalid", `no Secret "s3"`)
	s.createStoreSecret()
	s.wantWorking()
	s.wantBackups()

	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) {
		s.Encryption, s.Signing = &v1alpha1.BackupEncryption{SecretName: "keys"}, &v1alpha1.BackupSigning{SecretName: "keys"}
	})
	s.wantBlocked("SecretInvalid", `no Secret "keys"`)
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	signingKey, err := x509.MarshalPKCS8PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	secret := &corev1.Secret{Namespace: s.cluster.Namespace, Name: "keys"}
	create(t, secret)
	for _, key := range []struct{ name, value string }{
		{"recipients", identity.Recipient().String()},
		{"identities", identity.String()},
		{"private-key", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: signingKey}))},
	} {
		s.wantBlocked("SecretInvalid", "lacks the key "+key.name)
		secret.StringData = map[string]string{key.name: "CANARY"}
		update(t, secret)
		s.wantBlocked("SecretInvalid", `Secret "keys" is invalid`)
		secret.StringData = map[string]string{key.name: key.value}
		update(t, secret)
	}
	s.wantWorking()

	s.recreateStore("volume://" + s.getPVC(0).Name)
	s.wantBlocked("MembersVolume", "would be lost together")
	s.recreateStore("volume://backups")
	s.wantBlocked("StoreVolumeMissing", `no PVC "backups"`)
	s.createBackupPVC()
	s.wantWorking()

	remove(t, secret)
	s.Observer.Secrets = observe.NewSecretCache(s.Observer.Live, time.Hour) // The cached Secret expires.
	s.wantBlocked("SecretInvalid", `no Secret "keys"`)
}

func (f *clusterFixture) createBackupPVC() {
	f.t.Helper()
	create(f.t, &corev1.PersistentVolumeClaim{Namespace: f.cluster.Namespace, Name: "backups", Spec: f.getPVC(0).Spec})
}

// TestBackupWaitsForItsPVC verifies that a backup without its PVC is stalled, and starts once the PVC exists.
func TestBackupWaitsForItsPVC(t *testing.T) {
	t.Parallel()
	b := newBackupFixture(t, nil)
	b.recreateStore("volume://backups")
	b.wantBackupCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "StoreVolumeMissing", `no PVC "backups"`)
	b.createBackupPVC()
	wantNotStalled(t, b.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "").Status.Conditions)
}

// TestScheduleWithStalledBackup verifies that a backup whose Job cannot be created is reported after the grace period.
func TestScheduleWithStalledBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	s.runBackup(true)
	name := timetable.Name("often", s.advanceToNextRun())
	s.settleSchedule()
	b := s.backupFixtureFor(name)
	failCreation[*batchv1.Job](s.testOperator, errNoLimits)
	b.settleBackup()
	s.wantWorking()

	s.now = s.now.Add(5 * time.Minute)
	b.settleBackup()
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BackupBlocked", "limits are required")
	s.wantBackupHealth(metav1.ConditionFalse, "BackupBlocked", "limits are required")

	s.beforeWrite = nil
	b.settleBackup()
	s.wantWorking()
}

// TestScheduleAfterFailedBackup verifies that a failure is reported until the next run or a manual backup succeeds in
// the same store.
func TestScheduleAfterFailedBackup(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	s.runBackup(false)
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BackupFailed", "The store is full")
	s.runBackup(true)
	s.wantWorking()

	s.runBackup(false)
	for i, store := range []string{s.createStore("another", "s3://another").Name, mainStore} {
		s.wantScheduleCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "BackupFailed", "The next backup begins at")
		b := &v1alpha1.EtcdBackup{Namespace: s.cluster.Namespace, Name: fmt.Sprint("manual-", i)}
		b.Spec.ClusterName, b.Spec.StoreName = s.cluster.Name, store
		create(t, b)
		s.now = s.now.Add(time.Minute)
		s.finishBackup(b.Name, true)
	}
	s.wantWorking()
}
