package observe

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestProofWithoutItsPod: somebody deletes completed pods while a restore waits. The backup is verified again, and it is no later one.
func TestProofWithoutItsPod(t *testing.T) {
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "back", UID: "back"}}
	began := now.Add(-time.Minute)
	after := func(name string) (out state.RestoreRequest, from resource.RestoreFrom) {
		job := &batchv1.Job{ObjectMeta: ofSave(name, r, "EtcdRestore")}
		job.CreationTimestamp = metav1.NewTime(began)
		job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
		must(t, observer(nil, job).verification(t.Context(), cluster(), r, &out, &from))
		return out, from
	}
	if out, from := after(resource.VerificationJobName(r.Name)); !out.Verification.Old || from.At != began.UTC().Format(time.RFC3339) {
		t.Errorf("after the first Job: %+v, of a backup until %q", out.Verification, from.At)
	}
	if out, _ := after(resource.SecondVerificationJobName(r.Name)); out.Verification.State != state.JobFailed {
		t.Errorf("after the second Job: %+v", out.Verification)
	}
}

// TestFileIsPinned: what overwrites a file after it was verified is not restored in its place.
func TestFileIsPinned(t *testing.T) {
	from := resource.RestoreFrom{File: "nightly.db"}
	if pin(&from, nil, "back", nil, "verified"); from.SHA256 != "verified" {
		t.Errorf("by the Job: %+v", from)
	}
	if pin(&from, &v1alpha1.RestoreRecord{UID: "back", SHA256: "recorded"}, "back", nil, ""); from.SHA256 != "recorded" {
		t.Errorf("by the record: %+v", from)
	}
}
