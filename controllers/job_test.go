//go:build envtest

package controllers

import (
	"slices"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestJobWithSidecar verifies, with a sidecar first in the Job's template, that a failed attempt is stopped, and that a
// successful one completes the Job with a result that outlives the pod.
func TestJobWithSidecar(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	s.beforeWrite = func(verb string, o runtime.Object) error {
		if job, ok := o.(*batchv1.Job); ok && verb == "create" {
			job.Spec.Template.Spec.Containers = slices.Insert(job.Spec.Template.Spec.Containers, 0, corev1.Container{Name: "proxy", Image: "proxy"})
		}
		return nil
	}
	s.settleBackup()
	key := keyIn(s.cluster, builders.SaveJobName(s.backup.Name))
	runAttempt := func(ownPhase corev1.PodPhase, result backupformat.Result, wantWrites int64) (*batchv1.Job, *corev1.Pod) {
		job, pod := createJobPod(t, key, ownPhase, result)
		sidecar := corev1.ContainerStatus{Name: "proxy", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
		pod.Status.Phase, pod.Status.ContainerStatuses = corev1.PodRunning, append(pod.Status.ContainerStatuses, sidecar)
		updateStatus(t, pod)
		other := newTestOperator("system/b")
		other.wantWrites(t, 0, "another operator", func() { reconcileOnce(t, &JobReconciler{other.Operator}, job) })
		s.wantWrites(t, wantWrites, "an attempt that is "+string(ownPhase), func() {
			for range 3 {
				reconcileOnce(t, &JobReconciler{s.Operator}, job)
			}
		})
		return getAs[batchv1.Job](t, key), getAs[corev1.Pod](t, client.ObjectKeyFromObject(pod))
	}
	_, pod := runAttempt(corev1.PodRunning, backupformat.Result{}, 0)
	remove(t, pod)

	job, pod := runAttempt(corev1.PodFailed, backupformat.Result{Message: "no answer"}, 1)
	if ptr.Deref(pod.Spec.ActiveDeadlineSeconds, 0) != 1 || *job.Spec.Completions != 1 {
		t.Errorf("after a failure, the pod's deadline is %v and the Job needs %d completions", pod.Spec.ActiveDeadlineSeconds, *job.Spec.Completions)
	}

	job, pod = runAttempt(corev1.PodSucceeded, successfulResult(), 1)
	if *job.Spec.Completions != 0 {
		t.Error("the Job would run again")
	}
	remove(t, pod)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "revision 42")
}

// TestJobReleasesStorePVC verifies that a Job's pod, and so its log, stays until the Job has finished, the store is deleted, and
// the PVC is being deleted.
func TestJobReleasesStorePVC(t *testing.T) {
	t.Parallel()
	for _, last := range []string{"job", "store", "pvc"} {
		s := newBackupFixture(t, nil)
		s.recreateStore("volume://backups")
		s.createBackupPVC()
		s.settleBackup()
		key, store, r := keyIn(s.cluster, builders.SaveJobName(s.backup.Name)), s.getStore(), &JobReconciler{s.Operator}
		job, _ := createJobPod(t, key, corev1.PodFailed, backupformat.Result{})
		pvc := getAs[corev1.PersistentVolumeClaim](t, keyIn(s.cluster, "backups"))
		pvc.Finalizers = []string{"kubernetes.io/pvc-protection"}
		update(t, pvc)
		steps := map[string]func(){
			"job":   func() { finishJob(t, key, false, backupformat.Result{}) },
			"store": func() { remove(t, store) },
			"pvc":   func() { remove(t, pvc) },
		}
		for name, step := range steps {
			if name != last {
				step()
			}
		}
		s.wantWrites(t, 0, "waiting for the "+last, func() {
			if result, err := r.Reconcile(t.Context(), requestFor(job)); err != nil || (result.RequeueAfter > 0) != (last == "pvc") {
				t.Errorf("waiting for the %s: %+v, %v", last, result, err)
			}
		})
		steps[last]()
		if got := r.mapStoreToJobs(t.Context(), store); len(got) != 1 || got[0].NamespacedName != key {
			t.Errorf("the store enqueues %v", got)
		}
		other := newTestOperator("system/b")
		other.wantWrites(t, 0, "another operator", func() { reconcileOnce(t, &JobReconciler{other.Operator}, job) })
		reconcileOnce(t, r, job)
		if pods, err := s.Observer.ListJobPods(t.Context(), job); err != nil || len(pods) > 0 {
			t.Errorf("%d pods hold the PVC: %v", len(pods), err)
		}
	}
}
