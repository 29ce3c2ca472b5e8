package controllers

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup"
	"github.com/quorate/quorate/internal/resource"
	"github.com/quorate/quorate/internal/snapshot/schedule"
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
		Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(backup.ReasonPodTrouble), ObservedGeneration: b.Generation,
	})
	updateStatus(t, b)
	s.look()
	s.want(stuck)

	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.Store.URL = "volume://backups" })
	next := schedule.Name("often", s.turn())
	s.look()
	s.want(next)
}
