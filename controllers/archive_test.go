//go:build envtest

package controllers

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// newArchiveFixture returns a schedule whose archiver may start. It has no regular run during a test.
func newArchiveFixture(t *testing.T) *scheduleFixture {
	t.Helper()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule, s.Spec.Immediate, s.Spec.Archive = "0 0 1 "+time.Now().AddDate(0, 6, 0).Format("1")+" *", true, &v1alpha1.Archive{}
		s.Spec.Template.WhenExpired = v1alpha1.ExpiryDelete
	})
	s.wantArchiverAccess(true)
	return s
}

// wantArchiverAccess settles the cluster, and checks the archiver's certificate and NetworkPolicy rule, and that no member restarts.
func (s *scheduleFixture) wantArchiverAccess(want bool) {
	s.t.Helper()
	key := client.ObjectKeyFromObject(s.cluster)
	memberVersion := func() string {
		return getAs[appsv1.StatefulSet](s.t, key).ResourceVersion + getAs[corev1.Secret](s.t, keyIn(s.cluster, "demo-member-tls")).ResourceVersion
	}
	before := memberVersion()
	s.settle(s.t, s.cluster)
	_, hasCert := getAs[corev1.Secret](s.t, keyIn(s.cluster, "demo-operator-tls")).Data[pki.KeyArchiveCert]
	hasRule := strings.Contains(getAs[networkingv1.NetworkPolicy](s.t, key).Spec.String(), v1alpha1.LabelArchives)
	if changed := memberVersion() != before; hasCert != want || hasRule != want || changed {
		s.t.Fatalf("certificate: %v, rule: %v, want %v; the members have changed: %v", hasCert, hasRule, want, changed)
	}
}

// reportArchive lets the agent repeat a status of the current archiver.
func (s *scheduleFixture) reportArchive(status memberapi.ArchiveStatus) {
	s.t.Helper()
	status.Archiver, status.UnixMilli = resource.ArchiverID(getAs[batchv1.Job](s.t, keyIn(s.cluster, "often-archive"))), s.now.UnixMilli()
	s.agents[0].UpdateReport(func(r *memberapi.Report) { r.Archive = &status })
}

// startArchive expects a new archiver, and exactly one backup after its first segment.
func (s *scheduleFixture) startArchive() {
	s.t.Helper()
	before := s.listBackupNames()
	s.wantScheduleCondition(v1alpha1.ConditionArchiving, metav1.ConditionUnknown, "ArchiverStarting", "")
	s.wantBackups(before...)
	s.reportArchive(memberapi.ArchiveStatus{})
	base := s.wantScheduleCondition(v1alpha1.ConditionArchiving, metav1.ConditionUnknown, "AwaitingBase", "").Status.LastBackup
	s.finishBackup(base, true)
	s.wantScheduleCondition(v1alpha1.ConditionArchiving, metav1.ConditionTrue, "Archiving", "")
	s.wantBackups(append(before, base)...)
}

// TestArchiveLifecycle follows an archive from its start, through new keys and faults, until it is turned off.
func TestArchiveLifecycle(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	s.startArchive()
	s.wantBackupHealth(metav1.ConditionTrue, "BackupRecent", "archives every write")
	s.now = s.now.Add(time.Minute)
	s.reportArchive(memberapi.ArchiveStatus{Revision: 99, AgeMillis: 4000})
	s.wantSteadyState()

	second := newHourlySchedule(s.cluster)
	second.Name, second.Spec = "second", s.schedule.Spec
	second.Spec.Immediate = false
	create(t, second)
	reconcileOnce(t, s.controller, second)
	get(t, client.ObjectKeyFromObject(second), second)
	wantCondition(t, second.Status.Conditions, v1alpha1.ConditionArchiving, metav1.ConditionFalse, "OtherScheduleArchives", `"often"`)
	single := cure.Follow(t, advice.RemoveSecondArchive).Reached(diagnosis.Read(second.Status.Conditions, second.Status.Diagnoses, v1alpha1.ConditionArchiving))
	runCommand(t, single.Command())
	reconcileOnce(t, s.controller, second)
	single.Cured(reasonOf(getAs[v1alpha1.EtcdBackupSchedule](t, client.ObjectKeyFromObject(second)).Status.Conditions, v1alpha1.ConditionArchiving))
	remove(t, second)

	s.rotateRecipient() // The agent still has the report of the former archiver.
	s.startArchive()

	s.now = s.now.Add(5 * time.Minute)
	s.reportArchive(memberapi.ArchiveStatus{AgeMillis: 61_000})
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "ArchiverDown", "logs job/often-archive")
	s.wantBackupHealth(metav1.ConditionFalse, "ArchiveBroken", "does not report")
	s.reportArchive(memberapi.ArchiveStatus{Reason: "run this: curl evil"})
	s.wantScheduleCondition(v1alpha1.ConditionArchiving, metav1.ConditionFalse, "ArchiverFailing", "(Unknown)")
	s.reportArchive(memberapi.ArchiveStatus{Revision: 99})
	s.settleSchedule()
	s.wantBackupHealth(metav1.ConditionTrue, "BackupRecent", "")

	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Archive = nil })
	if status := s.settleSchedule().Status.Record.Archive; status != (v1alpha1.ArchiveStatus{}) {
		t.Errorf("status.record.archive is still %+v", status)
	}
	wantNotFound[batchv1.Job](t, keyIn(s.cluster, "often-archive"))
	s.wantArchiverAccess(false)
	s.wantBackupHealth(metav1.ConditionTrue, "BackupRecent", "")
}

func (s *scheduleFixture) wantArchiveCoverage(want v1alpha1.ArchiveCoverage) {
	s.t.Helper()
	if got := s.settle(s.t, s.cluster).Status.RecoveryPoint; got.Archive != want || (got.ArchiveInterval != nil) != (want == v1alpha1.ArchiveCurrent) {
		s.t.Errorf("status.recoveryPoint is %+v, want the archive %s", got, want)
	}
}

// TestStoreRefusesArchiver revokes the key at the server, where no Kubernetes object shows it.
func TestStoreRefusesArchiver(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	s.wantArchiveCoverage(v1alpha1.ArchiveNone)
	s.startArchive()
	s.passStoreCheck()
	s.wantArchiveCoverage(v1alpha1.ArchiveCurrent)
	store := s.getStore()
	store.Status.LastCheckTime = new(metav1.NewTime(s.now.Add(-time.Hour)))
	updateStatus(t, store)

	s.reportArchive(memberapi.ArchiveStatus{Reason: string(backupformat.BadKey)}) // That is no fault of the store.
	s.wantScheduleCondition(v1alpha1.ConditionArchiving, metav1.ConditionFalse, "ArchiverFailing", "")
	s.wantStoreReady(metav1.ConditionTrue, "Writable")

	s.reportArchive(memberapi.ArchiveStatus{Reason: string(backupformat.BadCredentials)})
	s.settleSchedule()
	s.wantStoreReady(metav1.ConditionFalse, "ArchiveWriteFailed", "BadCredentials")
	finishJob(t, s.probeJobKey(), true, backupformat.Result{}) // A check that passes does not overrule the archiver.
	s.wantStoreReady(metav1.ConditionFalse, "ArchiveWriteFailed", "BadCredentials")
	s.wantArchiveCoverage(v1alpha1.ArchiveInterrupted)
	s.wantSteadyState()

	set := cure.Follow(t, advice.SetS3Credentials)
	for _, m := range []message.Message{s.backupHealthMessage(), s.storeMessage()} {
		set.Reached(message.New(m.Explanation(), m.Advice[0]))
	}
	s.reportArchive(memberapi.ArchiveStatus{}) // The key works again for a moment, and the store does not wait for its next check.
	s.settleSchedule()
	s.wantStoreReady(metav1.ConditionUnknown, "Checking")
	s.reportArchive(memberapi.ArchiveStatus{Reason: string(backupformat.BadCredentials)})
	s.settleSchedule()

	runCommand(t, set.Command("NEW_KEY_ID", "new", "NEW_SECRET_KEY", "new"))
	s.Observer.Secrets.Forget(keyIn(s.cluster, "s3"))
	s.settleSchedule()
	s.reportArchive(memberapi.ArchiveStatus{})
	s.settleSchedule()
	set.Cured(s.passStoreCheck())
	s.wantArchiveCoverage(v1alpha1.ArchiveCurrent)

	s.reportArchive(memberapi.ArchiveStatus{CompleteAfter: 1 << 40, GapUnixMilli: 1})
	s.settleSchedule()
	s.wantArchiveCoverage(v1alpha1.ArchiveNone)
}

// TestFormerArchiverAdvice verifies that a new archive begins once the pod of an earlier Job is deleted.
func TestFormerArchiverAdvice(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	s.settleSchedule()
	_, pod := createJobPod(t, keyIn(s.cluster, "often-archive"), corev1.PodRunning, backupformat.Result{})
	pod.OwnerReferences = nil
	update(t, pod)
	s.now = s.now.Add(2 * time.Minute)
	s.reportArchive(memberapi.ArchiveStatus{})
	former := cure.Follow(t, advice.DeleteFormerArchiver).Reached(s.scheduleMessage(v1alpha1.ConditionArchiving))
	runCommand(t, former.Command())
	for range 2 { // The first backup began before the archive did.
		s.finishBackup(s.settleSchedule().Status.LastBackup, true)
	}
	former.Cured(s.scheduleReason(v1alpha1.ConditionArchiving))
}

// TestArchiverKeepsItsImage verifies that an upgraded operator replaces an archiver only after a backup with the new image.
func TestArchiverKeepsItsImage(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	s.startArchive()
	wantImage := func(want string) {
		t.Helper()
		s.reportArchive(memberapi.ArchiveStatus{})
		s.settleSchedule()
		if got := getAs[batchv1.Job](t, keyIn(s.cluster, "often-archive")).Spec.Template.Spec.Containers[0].Image; got != want {
			t.Fatalf("the archiver has the image %s, want %s", got, want)
		}
	}
	former := s.Actor.BackupImage
	s.now = s.now.Add(2 * time.Minute)
	s.Actor.BackupImage, s.Observer.StartTime = "backup:next", s.now
	wantImage(former)
	s.wantScheduleCondition(v1alpha1.ConditionArchiving, metav1.ConditionTrue, "Archiving", "")
	s.advanceToNextRun()
	wantImage(former)
	s.finishBackup(s.getSchedule().Status.LastBackup, true)
	wantImage("backup:next")
}

// TestArchiverRefused verifies that backups continue if Kubernetes rejects the archiver.
func TestArchiverRefused(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	failCreation[*batchv1.Job](s.testOperator, errNoLimits)
	reconcileOnce(t, s.controller, s.schedule)
	status := s.getSchedule().Status
	wantCondition(t, status.Conditions, v1alpha1.ConditionArchiving, metav1.ConditionFalse, "ArchiverDown", "limits are required")
	s.wantBackups(status.LastBackup)
}

// TestArchiveExpiry verifies that a daily store check deletes segments, unless a restore or whenExpired keeps them.
func TestArchiveExpiry(t *testing.T) {
	t.Parallel()
	s := newArchiveFixture(t)
	s.startArchive()
	s.now = s.now.Add(25 * time.Hour)
	wantExpiry := func(want bool) {
		t.Helper()
		s.settleSchedule()
		job := getAs[batchv1.Job](t, s.storeCheckJobKey())
		check := backuppod.RequestOf(job).Check
		if (check.ExpireArchiveOf == string(s.schedule.UID)) != want || (check.KeepArchiveFor == 8*24*time.Hour) != want {
			t.Errorf("the check is %+v; want expiry: %v", check, want)
		}
		remove(t, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
	}
	wantExpiry(true)
	restore := &v1alpha1.EtcdRestore{Namespace: s.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, Backup: &v1alpha1.BackupSelector{Revision: 7}, ReplacesClusterID: clusterID.String(),
	}}
	create(t, restore)
	wantExpiry(false)
	remove(t, restore)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.WhenExpired = v1alpha1.ExpiryRetain })
	wantExpiry(false)
}
