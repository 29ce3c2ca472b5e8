//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestScheduleIgnoresForgedBackups verifies that a schedule's name and label let a backup neither displace another nor suppress a run.
func TestScheduleIgnoresForgedBackups(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	names := []string{s.runBackup(true)}
	for i, store := range []*v1alpha1.EtcdBackupStore{s.getStore(), s.createStore("other", "s3://other")} {
		s.now = s.now.Add(time.Second)
		b := resource.ScheduledBackup(s.schedule, store, timetable.Name("often", s.now.Add(time.Duration(i+1)*time.Hour)))
		b.Status.ScheduleName = "often"
		create(t, b)
		s.finishBackup(b.Name, true)
		names = append(names, b.Name)
	}
	s.settleSchedule()
	s.wantBackups(names...)
	s.wantMarked()
	next := timetable.Name("often", s.advanceToNextRun().Add(time.Minute))
	s.settleSchedule()
	s.wantBackups(names[0], names[1], next, names[2])
}

// TestBackupIsNotAdoptedAtCreation verifies that the permission to create an EtcdBackup does not suffice to delete the data of another.
func TestBackupIsNotAdoptedAtCreation(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	original := s.completeBackup()
	for name, uid := range map[string]string{"cluster": string(s.cluster.UID), "backup": string(original.UID)} {
		remove(t, s.backup)
		original.Annotations[v1alpha1.AnnotationAdopted] = uid
		t.Logf("with the UID of the %s", name)
		b := s.restoreBackup(original)
		b.annotateDeleteData("true")
		b.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DataNotAdopted", "")
		b.wantNoEraseJob()
		removeJob(t, getAs[batchv1.Job](t, keyIn(original, resource.FindJobName(original.Name))))
	}
}
