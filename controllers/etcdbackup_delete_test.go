//go:build envtest

package controllers

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestBackupObjectDeleted verifies that deleting an EtcdBackup, whether by hand, by Helm or with its CRD, deletes only
// the object. The deletion does not wait for the operator, and no Job changes the store.
func TestBackupObjectDeleted(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, func(b *v1alpha1.EtcdBackup) { b.Spec.WhenExpired = v1alpha1.ExpiryDelete })
	b := s.completeBackup()
	if len(b.Finalizers) > 0 {
		t.Errorf("the finalizers are %v", b.Finalizers)
	}
	remove(t, b)
	wantNotFound[v1alpha1.EtcdBackup](t, client.ObjectKeyFromObject(b))
	s.settleBackup()
	s.wantNoEraseJob()
}

func (s *backupFixture) wantNoEraseJob() {
	s.t.Helper()
	wantNotFound[batchv1.Job](s.t, keyIn(s.cluster, builders.EraseJobName(s.backup.Name)))
}

// TestBackupDataDeleted verifies that the delete-data annotation starts a Job that deletes the data, and that the
// object is deleted afterwards.
func TestBackupDataDeleted(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.completeBackup()
	s.annotateDeleteData("yes")
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "BadAnnotation", `unknown value "yes"`)
	s.wantNoEraseJob()
	s.annotateDeleteData("true")
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionStarted", "is being deleted")
	s.finishJob(builders.EraseJobName("nightly"), false, backupformat.Result{Message: "the store is read-only"})
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionStarted", "The store is read-only")
	job := getAs[batchv1.Job](t, keyIn(s.cluster, builders.EraseJobName("nightly")))
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = true })
	removeJob(t, job)
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionPending", "spec.readOnly")
	s.annotateDeleteData("") // The user cancels the deletion. The first Job may have deleted data, although no reason says so now.
	s.wantBackupCondition(v1alpha1.ConditionFailed, metav1.ConditionTrue, "DataPartlyDeleted", "")
	s.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = false })
	if b := s.settleBackup(); meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted) != nil {
		t.Errorf("the DataDeleted condition still exists: %+v", b.Status.Conditions)
	}
	s.annotateDeleteData("true")
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionStarted", "is being deleted")
	s.finishJob(job.Name, true, backupformat.Result{})
	if remaining := s.settleBackup(); remaining != nil {
		t.Errorf("the EtcdBackup still exists: %+v", remaining.Status)
	}
}

// TestUnknownFormatBackupStaysComplete verifies that a backup is still complete after the deletion Job has rejected its
// format and the user has removed the annotation.
func TestUnknownFormatBackupStaysComplete(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.completeBackup()
	s.annotateDeleteData("true")
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionStarted", "is being deleted")
	jobName := builders.EraseJobName("nightly")
	s.finishJob(jobName, false, backupformat.Result{Reason: backupformat.UnknownFormat, Message: "format version 9 is unknown"})
	s.wantBackupCondition(v1alpha1.ConditionDataDeleted, metav1.ConditionFalse, "DeletionPending", "Format version 9 is unknown")
	s.annotateDeleteData("")
	removeJob(t, getAs[batchv1.Job](t, keyIn(s.cluster, jobName)))
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
}

// annotateDeleteData sets the delete-data annotation, or removes it if value is empty.
func (s *backupFixture) annotateDeleteData(value string) {
	s.t.Helper()
	b := getAs[v1alpha1.EtcdBackup](s.t, client.ObjectKeyFromObject(s.backup))
	if delete(b.Annotations, v1alpha1.AnnotationDeleteData); value != "" {
		metav1.SetMetaDataAnnotation(&b.ObjectMeta, v1alpha1.AnnotationDeleteData, value)
	}
	update(s.t, b)
}
