package observe

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestVerificationWithoutItsPod verifies that a backup is verified again, and no later backup is selected, if the
// completed pod is deleted while a restore waits.
func TestVerificationWithoutItsPod(t *testing.T) {
	r := &v1alpha1.EtcdRestore{Namespace: "prod", Name: "back", UID: "back"}
	jobCreatedAt := now.Add(-time.Minute)
	observeAfterJob := func(name string) (out state.RestoreRequest, from resource.RestoreFrom) {
		job := &batchv1.Job{ObjectMeta: newJobMeta(name, r, "EtcdRestore")}
		job.CreationTimestamp = metav1.NewTime(jobCreatedAt)
		job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
		must(t, newTestObserver(nil, job).observeVerification(t.Context(), newCluster(), r, &out, &from))
		return out, from
	}
	if out, from := observeAfterJob(resource.VerificationJobName(r.Name)); !out.Verification.Expired || !from.At.Equal(jobCreatedAt.Truncate(time.Second)) {
		t.Errorf("after the first Job: %+v, of a backup until %q", out.Verification, from.At)
	}
	if out, _ := observeAfterJob(resource.SecondVerificationJobName(r.Name)); out.Verification.State != state.JobFailed {
		t.Errorf("after the second Job: %+v", out.Verification)
	}
}

// TestFileIsPinned verifies that a file is pinned by its SHA-256, so that it is not restored if it is overwritten
// after verification.
func TestFileIsPinned(t *testing.T) {
	from := resource.RestoreFrom{Selection: backupformat.Selection{File: "nightly.db"}}
	if pinVerifiedBackup(&from, nil, "back", nil, "verified"); from.SHA256 != "verified" {
		t.Errorf("by the Job: %+v", from)
	}
	if pinVerifiedBackup(&from, &v1alpha1.RestoreRecord{UID: "back", SHA256: "recorded"}, "back", nil, ""); from.SHA256 != "recorded" {
		t.Errorf("by the record: %+v", from)
	}
}
