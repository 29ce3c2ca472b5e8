//go:build envtest

package controllers

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/tier"
)

// backupFixture is a running cluster with one EtcdBackup and its reconciler. There is no kubelet, so the test sets the
// results of Jobs.
type backupFixture struct {
	*clusterFixture
	controller *EtcdBackupReconciler
	backup     *v1alpha1.EtcdBackup
}

func newBackupFixture(t *testing.T, change func(*v1alpha1.EtcdBackup)) *backupFixture {
	t.Helper()
	f := newClusterWithStore(t, 3)
	b := &v1alpha1.EtcdBackup{}
	b.Namespace, b.Name = f.cluster.Namespace, "nightly"
	b.Spec.ClusterName = f.cluster.Name
	if change != nil {
		change(b)
	}
	create(t, b)
	return &backupFixture{f, &EtcdBackupReconciler{f.Operator}, b}
}

// settleBackup reconciles often enough to finish all pending work. It returns the EtcdBackup, or nil if that was deleted.
func (s *backupFixture) settleBackup() *v1alpha1.EtcdBackup {
	s.t.Helper()
	for range 6 {
		reconcileOnce(s.t, s.controller, s.backup)
	}
	b := &v1alpha1.EtcdBackup{}
	if err := apiServer.Get(s.t.Context(), client.ObjectKeyFromObject(s.backup), b); apierrors.IsNotFound(err) {
		return nil
	} else if err != nil {
		s.t.Fatal(err)
	}
	return b
}

func (s *backupFixture) wantBackupCondition(conditionType string, status metav1.ConditionStatus, reason, substring string) *v1alpha1.EtcdBackup {
	s.t.Helper()
	b := s.settleBackup()
	wantCondition(s.t, b.Status.Conditions, conditionType, status, reason, substring)
	return b
}

func (f *clusterFixture) createStoreSecret() {
	f.t.Helper()
	secret := &corev1.Secret{Data: map[string][]byte{"access-key-id": []byte("id"), "secret-access-key": []byte("CANARY")}}
	secret.Namespace, secret.Name = f.cluster.Namespace, "s3"
	create(f.t, secret)
}

// finishJob finishes the named Job, with result as the termination message of its pod.
func (s *backupFixture) finishJob(name string, succeeded bool, result backupformat.Result) {
	s.t.Helper()
	finishJob(s.t, keyIn(s.cluster, name), succeeded, result)
}

func finishJob(t *testing.T, key client.ObjectKey, succeeded bool, result backupformat.Result) {
	t.Helper()
	phase := corev1.PodSucceeded
	if !succeeded {
		phase = corev1.PodFailed
	}
	job, _ := createJobPod(t, key, phase, result)
	now := metav1.Now()
	job.Status.StartTime = &now
	conditions := []batchv1.JobConditionType{batchv1.JobSuccessCriteriaMet, batchv1.JobComplete}
	if succeeded {
		job.Status.CompletionTime = &now
	} else {
		conditions = []batchv1.JobConditionType{batchv1.JobFailureTarget, batchv1.JobFailed}
	}
	for _, c := range conditions {
		job.Status.Conditions = append(job.Status.Conditions, batchv1.JobCondition{Type: c, Status: corev1.ConditionTrue, LastTransitionTime: now})
	}
	updateStatus(t, job)
}

// createJobPod creates a pod of the Job in the given phase, with result as its termination message unless it is
// running. It does not update the Job's status.
func createJobPod(t *testing.T, key client.ObjectKey, phase corev1.PodPhase, result backupformat.Result) (*batchv1.Job, *corev1.Pod) {
	t.Helper()
	job := getAs[batchv1.Job](t, key)
	pod := &corev1.Pod{Spec: job.Spec.Template.Spec}
	pod.Namespace, pod.GenerateName = job.Namespace, job.Name+"-"
	pod.Labels = maps.Clone(job.Spec.Template.Labels)
	pod.Labels[batchv1.JobNameLabel] = job.Name
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(job, batchv1.SchemeGroupVersion.WithKind("Job"))}
	create(t, pod)
	message, err := json.Marshal(result)
	if err != nil {
		t.Fatal(err)
	}
	state := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(message)}}
	switch phase {
	case corev1.PodFailed:
		state.Terminated.ExitCode = 1
	case corev1.PodRunning:
		state = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	}
	pod.Status.Phase = phase
	for _, name := range builders.OwnContainers(job) {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{Name: name, State: state})
	}
	updateStatus(t, pod)
	return job, pod
}

func successfulResult() backupformat.Result {
	return backupformat.Result{Save: backupformat.SaveResult{Manifest: &backupformat.Manifest{
		Revision: 42, Verification: backupformat.VerificationHash, EtcdVersion: "3.7.3", DurationMillis: 1500, SavedMillis: 800, ReadBackMillis: 600,
		Cluster: backupformat.Cluster{ID: "c1"}, Plain: backupformat.Content{Size: 24 << 20, SHA256: "abc"}, Stored: backupformat.Content{Size: 1 << 20},
	}}}
}

// foundResult and fetchedResult report the backup of successfulResult as Find and Read do.
func foundResult() backupformat.Result {
	return backupformat.Result{Find: backupformat.FindResult{Manifest: successfulResult().Save.Manifest}}
}

func fetchedResult() backupformat.Result {
	return backupformat.Result{Fetch: backupformat.FetchResult{Manifest: successfulResult().Save.Manifest}}
}

// TestBackup verifies that a backup waits for its Secret, runs as one Job and reports the result. A complete backup
// causes no more writes.
func TestBackup(t *testing.T) {
	tier.Declare(t, 5*tier.Seconds, tier.MainPath)
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "SecretInvalid", `no Secret "s3"`)
	s.createStoreSecret()
	b := s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running",
		"s3://bucket/prefix/"+s.cluster.Namespace+"/"+s.cluster.Name+"/nightly")
	if b.Status.StartTime == nil || b.Status.Operator != s.Observer.Self {
		t.Errorf("the backup has not started: %+v", b.Status)
	}
	job := getAs[batchv1.Job](t, keyIn(b, builders.SaveJobName(b.Name)))
	if text, err := json.Marshal(job); err != nil || strings.Contains(string(text), "CANARY") {
		t.Errorf("the Job has the credentials: %v", err)
	}
	s.finishJob(job.Name, true, successfulResult())
	b = s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "revision 42")
	if b.Status.Revision != 42 || b.Status.SizeBytes != 24<<20 || b.Status.DisplaySize != "24.0MiB" || b.Status.Verified != v1alpha1.VerificationHash ||
		b.Status.Duration.Seconds() != 1.5 || b.Status.SaveDuration.Milliseconds() != 800 || b.Status.ReadBackDuration.Milliseconds() != 600 ||
		b.Status.CompletionTime == nil {
		t.Errorf("the status is %+v", b.Status)
	}
	s.wantWrites(t, 0, "a backup that is complete", func() { s.settleBackup() })
	// The EtcdBackup outlives its cluster and its Job.
	for _, o := range []client.Object{job, getCluster(t, s.cluster)} {
		remove(t, o, client.PropagationPolicy(metav1.DeletePropagationBackground))
	}
	if current := s.settleBackup(); current.ResourceVersion != b.ResourceVersion {
		t.Errorf("after the cluster was deleted, the status changed to %+v", current.Status)
	}
}

// TestBackupEndsWithItsPod verifies that a succeeded pod completes the backup before the Job's status is updated, once
// no other pod of the Job is running. A failed pod does not fail the backup, because the Job may retry.
func TestBackupEndsWithItsPod(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	job := keyIn(s.cluster, builders.SaveJobName("nightly"))
	createJobPod(t, job, corev1.PodFailed, backupformat.Result{Reason: "BadCredentials", Message: "the store refuses the credentials"})
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	_, runningPod := createJobPod(t, job, corev1.PodRunning, backupformat.Result{})
	createJobPod(t, job, corev1.PodSucceeded, successfulResult())
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	runningPod.Status.Phase = corev1.PodFailed
	updateStatus(t, runningPod)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "revision 42")
}

// TestBackupGetsCorrectedImage verifies that a backup continues once the operator has restarted with an image that exists.
func TestBackupGetsCorrectedImage(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	s.settleBackup()
	key := keyIn(s.cluster, builders.SaveJobName("nightly"))
	job, pod := createJobPod(t, key, corev1.PodRunning, backupformat.Result{})
	pod.Status.Phase = corev1.PodPending
	pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}
	updateStatus(t, pod)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "PodNotStarting", "ErrImagePull")

	s.Actor.BackupImage, s.Observer.StartTime = "backup:corrected", job.CreationTimestamp.Add(time.Second)
	s.settleBackup()
	job = getAs[batchv1.Job](t, key)
	job.Finalizers = nil // envtest has no garbage collector, which would finish the deletion.
	update(t, job)
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	if got := getAs[batchv1.Job](t, key).Spec.Template.Spec.Containers[0].Image; got != s.Actor.BackupImage {
		t.Errorf("the Job has the image %s", got)
	}
	s.finishJob(key.Name, true, successfulResult())
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "")
}

// TestBackupFails verifies that a failed backup reports the cause and is not retried, even if its Job is deleted.
func TestBackupFails(t *testing.T) {
	tier.Declare(t, 4*tier.Seconds, tier.MainPath)
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.finishJob(builders.SaveJobName("nightly"), false, backupformat.Result{Reason: "BadCredentials", Message: "the store refuses the credentials"})
	s.wantBackupCondition(v1alpha1.ConditionFailed, metav1.ConditionTrue, "BadCredentials", "The store refuses the credentials.")
	job := getAs[batchv1.Job](t, keyIn(s.cluster, builders.SaveJobName("nightly")))
	remove(t, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
	s.wantBackupCondition(v1alpha1.ConditionFailed, metav1.ConditionTrue, "BadCredentials", "")
	wantNotFound[batchv1.Job](t, client.ObjectKeyFromObject(job))
}

// TestBackupOnMembersVolume verifies that a member's PVC is rejected as a backup store.
func TestBackupOnMembersVolume(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.recreateStore("volume://data-demo-1/backups")
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "MembersVolume", "would be lost together")
	s.wantBackupCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "MembersVolume", "another PVC")
	wantNotFound[batchv1.Job](t, keyIn(s.cluster, builders.SaveJobName("nightly")))
}

// TestBackupOfAnotherOperator verifies that the operator ignores a backup of another operator's cluster.
func TestBackupOfAnotherOperator(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	other := newTestOperator("system/b")
	other.wantWrites(t, 0, "the other operator", func() { reconcileOnce(t, &EtcdBackupReconciler{other.Operator}, s.backup) })
}

// completeBackup runs the backup to success and returns it.
func (s *backupFixture) completeBackup() *v1alpha1.EtcdBackup {
	s.t.Helper()
	s.createStoreSecret()
	s.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.finishJob(builders.SaveJobName(s.backup.Name), true, successfulResult())
	return s.settleBackup()
}
