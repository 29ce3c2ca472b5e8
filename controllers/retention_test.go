//go:build envtest

package controllers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// newRetentionFixture returns a schedule without rules that has four backups, whose data retention may delete. No further one is due.
func newRetentionFixture(t *testing.T) (*scheduleFixture, []string) {
	t.Helper()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.WhenExpired = v1alpha1.ExpiryDelete })
	names := []string{s.runBackup(true), s.runBackup(true), s.runBackup(true), s.runBackup(true)}
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Schedule = "0 0 29 2 *" })
	s.settleSchedule()
	return s, names
}

func (s *scheduleFixture) setRetention(r v1alpha1.BackupRetention) {
	s.t.Helper()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &r })
	s.settleSchedule()
}

// wait lets time pass for the schedule.
func (s *scheduleFixture) wait(d time.Duration) {
	s.t.Helper()
	s.now = s.now.Add(d)
	s.settleSchedule()
}

// deleteExpiredNow follows the advice of the schedule to delete what has expired. A Job may then still have to run.
func (s *scheduleFixture) deleteExpiredNow() {
	s.t.Helper()
	for _, a := range s.scheduleMessage(v1alpha1.ConditionRetentionApplied).Advice {
		if a.Name == advice.DeleteExpiredNow.Name {
			runCommand(s.t, a.Command)
			s.settleSchedule()
			return
		}
	}
	s.t.Fatalf("nothing has expired: %s", s.scheduleMessage(v1alpha1.ConditionRetentionApplied))
}

func (s *scheduleFixture) pruneJobKey() client.ObjectKey {
	return keyIn(s.cluster, resource.PruneJobName(s.schedule.Name, storeref.URL(s.getStore())))
}

// wantPruneJob checks which EtcdBackups lose their data through the Job, and returns that.
func (s *scheduleFixture) wantPruneJob(names ...string) *batchv1.Job {
	s.t.Helper()
	var want []backupformat.Name
	for _, name := range names {
		want = append(want, resource.BackupName(s.getBackup(name)))
	}
	job := getAs[batchv1.Job](s.t, s.pruneJobKey())
	if got := resource.PrunedBackups(job); !slices.Equal(got, want) {
		s.t.Fatalf("the Job deletes %v, want %v", got, want)
	}
	return job
}

// finishPruneJob ends the Job. Each bit of deleted and exempt stands for one backup of its request, the lowest for the first.
func (s *scheduleFixture) finishPruneJob(deleted, exempt byte, warning string) {
	s.t.Helper()
	finishJob(s.t, s.pruneJobKey(), true, backupformat.Result{Warning: warning, Prune: backupformat.PruneResult{Deleted: []byte{deleted}, Exempt: []byte{exempt}}})
	s.settleSchedule()
}

func (s *scheduleFixture) wantMarked(names ...string) {
	s.t.Helper()
	marked := slices.DeleteFunc(s.listBackupNames(), func(name string) bool { return s.getBackup(name).Status.DeletionTime == nil })
	if !slices.Equal(marked, names) {
		s.t.Fatalf("%v are marked as expired, want %v", marked, names)
	}
}

// TestRetentionSparesReaders verifies that a backup outlasts the deadline of any restore that chose it before it expired, and a later
// restore in its own namespace. Then one Job deletes the data of all, and the objects follow.
func TestRetentionSparesReaders(t *testing.T) {
	t.Parallel()
	s, names := newRetentionFixture(t)
	s.setRetention(v1alpha1.BackupRetention{KeepLast: 1})
	s.wantMarked(names[:3]...)

	s.wait(resource.RestoreDeadline - time.Second)
	wantNotFound[batchv1.Job](t, s.pruneJobKey())
	s.wantSteadyState()
	s.wait(2 * time.Minute)
	s.wantPruneJob(names[:3]...)
	s.wantSteadyState()

	restore := &v1alpha1.EtcdRestore{Spec: v1alpha1.EtcdRestoreSpec{ClusterName: s.cluster.Name, Backup: &v1alpha1.BackupSelector{BackupName: names[1]}}}
	restore.Namespace, restore.Name, restore.Spec.Source, restore.Spec.DryRun = s.cluster.Namespace, "back", v1alpha1.RestoreSourceBackup, true
	create(t, restore)
	s.settleSchedule()
	s.wantPruneJob(names[0], names[2])
	s.wantBackups(names...)

	s.finishPruneJob(0b11, 0, "")
	s.wantBackups(names[1], names[3])
	wantNotFound[batchv1.Job](t, s.pruneJobKey())
	s.wantScheduleCondition(v1alpha1.ConditionRetentionApplied, metav1.ConditionTrue, "RetentionApplied", "waits while a restore")

	remove(t, restore)
	s.settleSchedule()
	s.wantPruneJob(names[1])
}

// TestTightenedRetentionWaits verifies that a change that would delete most backups is reported, can be taken back, or can be hurried.
func TestTightenedRetentionWaits(t *testing.T) {
	t.Parallel()
	s, names := newRetentionFixture(t)
	s.setRetention(v1alpha1.BackupRetention{KeepLast: 10})
	s.wait(48 * time.Hour)

	s.setRetention(v1alpha1.BackupRetention{KeepLast: 1})
	deadline := s.now.Add(24 * time.Hour).UTC().Format(time.RFC3339)
	what := fmt.Sprintf("3 EtcdBackups (%q to %q). That begins at %s", names[0], names[2], deadline)
	s.wantScheduleCondition(v1alpha1.ConditionRetentionApplied, metav1.ConditionFalse, "MassDeletionPending", what)
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "MassDeletionPending", what)
	s.wantWarning("MassDeletionPending", what)
	if h, err := s.backupObserver().ObserveHealth(t.Context(), getCluster(t, s.cluster)); err != nil || !strings.Contains(h.Message.String(), what) {
		t.Errorf("the cluster reports %q, %v", h.Message, err)
	}
	s.wantSteadyState()

	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = true })
	s.wait(48 * time.Hour)
	s.wantMarked()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = false })
	s.settleSchedule()
	s.wantWarning("MassDeletionPending", s.now.Add(24*time.Hour).UTC().Format(time.RFC3339))

	takeBack := cure.Follow(t, advice.RestoreRetention).Reached(s.scheduleMessage(v1alpha1.ConditionRetentionApplied))
	s.wait(23 * time.Hour)
	s.setRetention(v1alpha1.BackupRetention{KeepLast: 10})
	takeBack.Cured(s.scheduleReason(v1alpha1.ConditionRetentionApplied))
	s.wantMarked()
	s.wait(48 * time.Hour)
	wantNotFound[batchv1.Job](t, s.pruneJobKey())

	s.setRetention(v1alpha1.BackupRetention{KeepLast: 1})
	hurry := cure.Follow(t, advice.DeleteExpiredNow).Reached(s.scheduleMessage(v1alpha1.ConditionRetentionApplied))
	runCommand(t, hurry.Command())
	s.settleSchedule()
	s.wantPruneJob(names[:3]...)
	s.finishPruneJob(0b111, 0, "")
	s.wantBackups(names[3])
	hurry.Cured(s.scheduleReason(v1alpha1.ConditionRetentionApplied))
	s.wantSteadyState()
}

// wantWarning checks that exactly one Warning has the reason, and that it contains the text.
func (s *scheduleFixture) wantWarning(why, text string) {
	s.t.Helper()
	var found []string
	for queue := s.Recorder.(*events.FakeRecorder).Events; len(queue) > 0; {
		if event := <-queue; strings.HasPrefix(event, "Warning "+why+" ") {
			found = append(found, event)
		}
	}
	if len(found) != 1 || !strings.Contains(found[0], text) {
		s.t.Errorf("got the Warnings %q, want one with %q", found, text)
	}
}

func TestKeepWithinTooShort(t *testing.T) {
	t.Parallel()
	s, names := newRetentionFixture(t)
	s.setRetention(v1alpha1.BackupRetention{KeepWithin: &v1alpha1.Duration{Duration: 6 * time.Minute}})
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "KeepWithinTooShort", "keepWithin is 6m")
	s.wantWarning("KeepWithinTooShort", "180d")
	s.wait(48 * time.Hour)
	s.wantMarked()
	s.wantBackups(names...)

	correct := cure.Follow(t, advice.CorrectKeepWithin).Reached(s.scheduleMessage(v1alpha1.ConditionScheduled))
	runCommand(t, correct.Command("DURATION", "1825d")) // more than the four years between two runs
	correct.Cured(s.scheduleReason(v1alpha1.ConditionScheduled))
}

// TestRefusedRetentionRests verifies that a store or a Kubernetes that refuses causes one report and no loop, and that a backup
// which may be partly deleted is looked for once a rule keeps it again.
func TestRefusedRetentionRests(t *testing.T) {
	t.Parallel()
	s, names := newRetentionFixture(t)
	s.setRetention(v1alpha1.BackupRetention{KeepLast: 2})
	failCreation[*batchv1.Job](s.testOperator, errNoLimits)
	s.now = s.now.Add(25 * time.Hour)
	reconcileOnce(t, s.controller, s.schedule)
	wantCondition(t, s.getSchedule().Status.Conditions, v1alpha1.ConditionRetentionApplied, metav1.ConditionFalse, "DeletionBlocked", "limits are required")
	s.wantWarning("DeletionBlocked", names[0])

	s.beforeWrite = nil
	s.settleSchedule()
	job := s.wantPruneJob(names[:2]...)
	s.finishPruneJob(0b01, 0, "the object is locked")
	s.wantBackups(names[1:]...)
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionTrue, "DeletionBlocked", "the object is locked")
	s.wantWarning("DeletionBlocked", names[1])
	s.now = s.now.Add(time.Hour)
	s.wantSteadyState()

	removeJob(t, job)
	s.settleSchedule()
	s.wantPruneJob(names[1])
	s.setRetention(v1alpha1.BackupRetention{KeepLast: 3})
	wantNotFound[batchv1.Job](t, s.pruneJobKey())
	if expected := resource.ExpectedBackups(getAs[batchv1.Job](t, s.storeCheckJobKey())); !slices.Contains(expected, names[1]) {
		t.Errorf("the store is checked for %v", expected)
	}
}

// TestExemptionReachesTheStore verifies both sides of an exemption: a removed label is written to the store, and an exemption that
// another Kubernetes has written removes the label.
func TestExemptionReachesTheStore(t *testing.T) {
	t.Parallel()
	s, names := newRetentionFixture(t)
	s.setRetention(v1alpha1.BackupRetention{KeepLast: 1})
	b, jobKey := s.backupFixtureFor(names[0]), keyIn(s.cluster, resource.ExemptJobName(names[0]))
	relabel := func(labels map[string]string, wantRequest string) {
		t.Helper()
		current := b.settleBackup()
		current.Labels = labels
		update(t, current)
		b.wantBackupCondition(v1alpha1.ConditionExempt, metav1.ConditionFalse, "ExemptionPending", "")
		b.wantJobArg(jobKey.Name, wantRequest)
		finishJob(t, jobKey, true, backupformat.Result{})
		b.settleBackup()
		wantNotFound[batchv1.Job](t, jobKey)
	}

	relabel(nil, `"exempt":{}`)
	b.wantBackupCondition(v1alpha1.ConditionExempt, metav1.ConditionTrue, "ExemptInStore", "")
	s.wait(25 * time.Hour)
	s.wantMarked(names[1], names[2])
	s.wantPruneJob(names[1], names[2])

	s.finishPruneJob(0b01, 0b10, "")
	s.wantBackups(names[0], names[2], names[3])
	s.wantMarked()
	if labels := s.getBackup(names[2]).Labels; labels[v1alpha1.LabelSchedule] != "" {
		t.Errorf("the backup that the store exempts has the labels %v", labels)
	}
	wantNotFound[batchv1.Job](t, s.pruneJobKey())

	relabel(map[string]string{v1alpha1.LabelSchedule: s.schedule.Name}, `"exempt":{"revoke":true}`)
	if c := meta.FindStatusCondition(s.getBackup(names[0]).Status.Conditions, v1alpha1.ConditionExempt); c != nil {
		t.Errorf("the backup is still exempt: %+v", c)
	}
	s.settleSchedule()
	s.wantMarked(names[0])
}
