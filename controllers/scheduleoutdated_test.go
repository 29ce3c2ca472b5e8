//go:build envtest

package controllers

import (
	"errors"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/resource"
)

// A Job that was to delete the data of a backup with a mistyped PVC could not start either.
func TestScheduleWithACorrectedClaim(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Template.Store, s.Spec.Template.DeletionPolicy = v1alpha1.BackupStore{URL: "volume://bakcups"}, v1alpha1.DeletionDelete
	})
	s.look()
	stuck := schedule.Name("often", s.turn())
	s.look()
	b := s.backupNow(stuck)
	create(t, resource.SaveJob(b, s.c, resource.BackupImages{Backup: "backup", Member: "member"}))
	job := getAs[batchv1.Job](t, keyIn(s.c, resource.SaveJobName(stuck)))
	b.Status.StartedAt, b.Status.JobUID = &job.CreationTimestamp, string(job.UID)
	meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(backupplan.ReasonPodTrouble), ObservedGeneration: b.Generation,
	})
	updateStatus(t, b)
	s.look()
	s.want(stuck)

	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.Store.URL = "volume://backups" })
	next := schedule.Name("often", s.turn())
	s.look()
	s.want(next)
}

// waitingForSecret has a schedule make a backup that cannot begin.
func (s *schedules) waitingForSecret(slot time.Time) *backups {
	s.t.Helper()
	s.look()
	b := s.backupsOf(schedule.Name("often", slot))
	b.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "SecretInvalid", "")
	return b
}

func (s *schedules) correctTemplate() {
	s.t.Helper()
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.Store.SecretName += "-corrected" })
	s.look()
}

// A Job that is gone may have written data, although the operator never saw it.
func TestScheduleKeepsBackupOfUnseenJob(t *testing.T) {
	t.Parallel()
	for name, repeated := range map[string]bool{"no Job is there": false, "no node takes the pod of the next Job": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSchedules(t, nil)
			b := s.waitingForSecret(s.turn())
			b.credentials()
			job := keyIn(s.c, resource.SaveJobName(b.b.Name))
			s.after = func(string, runtime.Object) error {
				if apiServer.Get(t.Context(), job, &batchv1.Job{}) == nil {
					return errors.New("the operator ends")
				}
				return nil
			}
			if _, err := b.controller.Reconcile(t.Context(), requestFor(b.b)); err == nil {
				t.Fatal("no Job was created")
			}
			s.after = nil
			removeJob(t, getAs[batchv1.Job](t, job))
			if repeated {
				b.look()
				_, pod := madePod(t, job, corev1.PodPending, backupformat.Result{})
				pod.Status = corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
					{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "no node"},
				}}
				updateStatus(t, pod)
				b.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "PodNotStarting", "")
			}
			s.correctTemplate()
			if s.backupNow(b.b.Name).UID != b.b.UID {
				t.Error("it was deleted and made again")
			}
		})
	}
}

// A Job that Kubernetes refuses has written nothing.
func TestScheduleDropsBackupOfRefusedJob(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	b := s.waitingForSecret(s.turn())
	b.credentials()
	failCreation[*batchv1.Job](s.operator, errNoLimits)
	b.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "PodNotStarting", "limits are required")
	s.correctTemplate()
	s.wantAgain(b.b)
}

// The first backup is made at once with each corrected template, whichever write is lost.
func TestScheduleRepeatsImmediateBackup(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Immediate = true })
	s.now = s.read().CreationTimestamp.Time
	for n := range 6 {
		stuck := s.waitingForSecret(s.now).b
		s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.Store.SecretName += "-corrected" })
		s.harm(n/2+1, n%2 == 1) // the status, the deletion, the new backup
		s.insist()
		s.before, s.after = nil, nil
		s.look()
		s.wantAgain(stuck)
	}
}

// An admission policy changes each new backup. To make it again would never end.
func TestScheduleKeepsBackupThatOthersChanged(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, nil)
	s.before = func(verb string, o runtime.Object) error {
		if b, ok := o.(*v1alpha1.EtcdBackup); ok && verb == "create" {
			b.Spec.Deadline = &metav1.Duration{Duration: 5 * time.Hour}
		}
		return nil
	}
	b := s.waitingForSecret(s.turn()).b
	s.look()
	if s.backupNow(b.Name).UID != b.UID {
		t.Error("it was deleted and made again")
	}
}

// wantAgain checks that another backup has taken the place of one, and that the status names it.
func (s *schedules) wantAgain(stuck *v1alpha1.EtcdBackup) {
	s.t.Helper()
	s.want(stuck.Name)
	if s.backupNow(stuck.Name).UID == stuck.UID {
		s.t.Fatal("the backup that cannot begin is still there")
	}
	if told := s.read().Status; told.LastBackup != stuck.Name || told.LastScheduleTime.After(s.now) {
		s.t.Errorf("the status names %q of %v at %v", told.LastBackup, told.LastScheduleTime, s.now)
	}
	s.quiet()
}
