//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// Whoever deletes an EtcdBackup, be it a person, Helm, or its CRD's deletion, deletes the
// object alone: it goes at once, without the operator, and no Job touches the store.
func TestBackupObjectDeleted(t *testing.T) {
	t.Parallel()
	s := newBackups(t, func(b *v1alpha1.EtcdBackup) { b.Spec.DeletionPolicy = v1alpha1.DeletionDelete })
	b := s.completes()
	if len(b.Finalizers) > 0 {
		t.Errorf("the finalizers are %v", b.Finalizers)
	}
	remove(t, b)
	wantGone[v1alpha1.EtcdBackup](t, client.ObjectKeyFromObject(b))
	s.look()
	s.wantNoErasing()
}

func (s *backups) wantNoErasing() {
	s.t.Helper()
	wantGone[batchv1.Job](s.t, keyIn(s.c, builders.EraseJobName(s.b.Name)))
}

// Who asks for it by the annotation has the data deleted by a Job, and then the object.
func TestBackupDataDeleted(t *testing.T) {
	t.Parallel()
	s := newBackups(t, nil)
	s.completes()
	s.asks("yes")
	s.says(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "BadAnnotation", `Set it to "true"`)
	s.wantNoErasing()
	s.asks("true")
	s.says(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "ErasingData", "is being deleted")
	s.ends(builders.EraseJobName("nightly"), false, backupformat.Result{Message: "the store is read-only"})
	s.says(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "ErasingData", "the store is read-only")
	job := getAs[batchv1.Job](t, keyIn(s.c, builders.EraseJobName("nightly")))
	s.asks("") // a change of mind: once its Job is gone nothing is being deleted
	removeJob(t, job)
	if b := s.look(); meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted) != nil {
		t.Errorf("it still tells of the deletion: %+v", b.Status.Conditions)
	}
	s.asks("true")
	s.says(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "ErasingData", "is being deleted")
	s.ends(job.Name, true, backupformat.Result{Command: "delete"})
	if left := s.look(); left != nil {
		t.Errorf("it is still there: %+v", left.Status)
	}
}

// TestUnknownFormatBackupStaysComplete verifies that a backup is still complete after the deletion Job has rejected its
// format and the user has removed the annotation.
func TestUnknownFormatBackupStaysComplete(t *testing.T) {
	t.Parallel()
	s := newBackups(t, nil)
	s.completes()
	s.asks("true")
	s.says(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "ErasingData", "is being deleted")
	jobName := builders.EraseJobName("nightly")
	s.ends(jobName, false, backupformat.Result{Reason: backupformat.UnknownFormat, Message: "format version 9 is unknown"})
	s.says(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletingData", "format version 9 is unknown")
	s.asks("")
	removeJob(t, getAs[batchv1.Job](t, keyIn(s.c, jobName)))
	s.says(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
}

// asks sets the annotation, or takes it off.
func (s *backups) asks(value string) {
	s.t.Helper()
	b := getAs[v1alpha1.EtcdBackup](s.t, client.ObjectKeyFromObject(s.b))
	if delete(b.Annotations, v1alpha1.AnnotationDeleteData); value != "" {
		metav1.SetMetaDataAnnotation(&b.ObjectMeta, v1alpha1.AnnotationDeleteData, value)
	}
	update(s.t, b)
}

// Retention has the data of what it deletes deleted first; with Retain the object alone
// goes.
func TestRetentionDeletesDataFirst(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.DeletionPolicy = v1alpha1.DeletionDelete })
	first, second, third := s.run(true), s.run(true), s.run(true)
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.look()
	s.want(first, second, third)
	if s.backupNow(first).Annotations[v1alpha1.AnnotationDeleteData] != "true" || metav1.HasAnnotation(s.backupNow(second).ObjectMeta, v1alpha1.AnnotationDeleteData) {
		t.Error("retention does not ask for the data of the oldest alone")
	}
	s.quiet()
	b := s.backupsOf(first)
	b.credentials()
	b.look()
	b.ends(builders.EraseJobName(first), true, backupformat.Result{Command: "delete"})
	if left := b.look(); left != nil {
		t.Errorf("%s is still there: %+v", first, left.Status)
	}

	kept := s.backupNow(second)
	kept.Spec.DeletionPolicy = v1alpha1.DeletionRetain
	update(t, kept)
	s.look()
	s.want(third)
}

// A policy refuses the Job that deletes the data. The EtcdBackup says so, and holds up retention for a while only.
func TestRefusedDeletionStopsNoRetention(t *testing.T) {
	t.Parallel()
	s := newSchedules(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Template.DeletionPolicy = v1alpha1.DeletionDelete })
	first, second, _ := s.run(true), s.run(true), s.run(true)
	s.change(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	s.look()
	failCreation[*batchv1.Job](s.operator, errNoLimits)
	b := s.backupsOf(first)
	b.credentials()
	reconcileOnce(t, b.controller, b.b)
	s.now = s.now.Add(30 * time.Minute)
	s.look()
	if s.backupNow(second).Annotations[v1alpha1.AnnotationDeleteData] != "true" {
		t.Error("retention still waits for the first one")
	}
	b.says(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletingData", "limits are required")
	b.asks("") // nothing was deleted
	b.says(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
}
