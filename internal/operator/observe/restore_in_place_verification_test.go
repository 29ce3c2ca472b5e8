package observe

import (
	"context"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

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

// senderEndsReader is a cache in which the last container of each pod ends after the first list of pods.
type senderEndsReader struct {
	client.Reader
	hasListed bool
}

func (r *senderEndsReader) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	err := r.Reader.List(ctx, list, options...)
	if pods, isPodList := list.(*corev1.PodList); isPodList {
		for i := 0; r.hasListed && i < len(pods.Items); i++ {
			pods.Items[i].Status.ContainerStatuses[1].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
		}
		r.hasListed = true
	}
	return err
}

// TestSenderEndsDuringObservation verifies that a pod which has just sent its file keeps its result. Otherwise another Job would merge again.
func TestSenderEndsDuringObservation(t *testing.T) {
	r := &v1alpha1.EtcdRestore{Namespace: "prod", Name: "back", UID: "back"}
	job := resource.VerificationJob(r, resource.RestoreFrom{}, resource.JobInputs{})
	job.UID = "job"
	var kept backupformat.Result
	kept.Fetch.Kept = true
	pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Spec: job.Spec.Template.Spec}
	pod.Labels[batchv1.JobNameLabel] = job.Name
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{
		{Name: "read", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(kept.Encode())}}},
		{Name: "send", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
	}}
	o := newTestObserver(nil, job, pod)
	o.Cached = &senderEndsReader{Reader: o.Cached}

	got, err := o.observeVerificationJob(t.Context(), r)
	must(t, err)

	if got.State != state.JobSucceeded || got.Result == nil || got.keeper != nil {
		t.Errorf("the Job is %+v, and its keeper %v", got.Job, got.keeper)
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
