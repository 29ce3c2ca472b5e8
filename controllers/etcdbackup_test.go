//go:build envtest

package controllers

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// backups is a formed cluster, and the controller that backs it up. What runs in
// Jobs is told by the test: there is no kubelet.
type backups struct {
	*formed
	controller *EtcdBackupReconciler
	b          *v1alpha1.EtcdBackup
}

func newBackups(t *testing.T, change func(*v1alpha1.EtcdBackup)) *backups {
	t.Helper()
	f := newFormed(t, 3, nil)
	b := &v1alpha1.EtcdBackup{}
	b.Namespace, b.Name = f.c.Namespace, "nightly"
	b.Spec.ClusterName = f.c.Name
	b.Spec.Store = v1alpha1.BackupStore{URL: "s3://bucket/prefix", SecretName: "s3"}
	if change != nil {
		change(b)
	}
	create(t, b)
	return &backups{f, &EtcdBackupReconciler{f.Operator}, b}
}

// look lets the controller work until it has nothing more to do, and reads the backup.
func (s *backups) look() *v1alpha1.EtcdBackup {
	s.t.Helper()
	for range 6 {
		reconcileOnce(s.t, s.controller, s.b)
	}
	b := &v1alpha1.EtcdBackup{}
	if err := apiServer.Get(s.t.Context(), client.ObjectKeyFromObject(s.b), b); apierrors.IsNotFound(err) {
		return nil
	} else if err != nil {
		s.t.Fatal(err)
	}
	return b
}

func (s *backups) says(kind string, status metav1.ConditionStatus, reason, words string) *v1alpha1.EtcdBackup {
	s.t.Helper()
	b := s.look()
	wantCondition(s.t, b.Status.Conditions, kind, status, reason, words)
	return b
}

func (f *formed) credentials() {
	f.t.Helper()
	secret := &corev1.Secret{Data: map[string][]byte{"access-key-id": []byte("id"), "secret-access-key": []byte("CANARY")}}
	secret.Namespace, secret.Name = f.c.Namespace, "s3"
	create(f.t, secret)
}

// ends has the Job of a name end, with what its containers tell.
func (s *backups) ends(name string, well bool, told backupformat.Result) {
	s.t.Helper()
	endJob(s.t, keyIn(s.c, name), well, told)
}

func endJob(t *testing.T, key client.ObjectKey, well bool, told backupformat.Result) {
	t.Helper()
	phase := corev1.PodSucceeded
	if !well {
		phase = corev1.PodFailed
	}
	job, _ := madePod(t, key, phase, told)
	now := metav1.Now()
	job.Status.StartTime = &now
	conditions := []batchv1.JobConditionType{batchv1.JobSuccessCriteriaMet, batchv1.JobComplete}
	if well {
		job.Status.CompletionTime = &now
	} else {
		conditions = []batchv1.JobConditionType{batchv1.JobFailureTarget, batchv1.JobFailed}
	}
	for _, c := range conditions {
		job.Status.Conditions = append(job.Status.Conditions, batchv1.JobCondition{Type: c, Status: corev1.ConditionTrue, LastTransitionTime: now})
	}
	updateStatus(t, job)
}

// madePod gives a Job a pod that runs, or has ended and told; of which the Job does not
// tell yet.
func madePod(t *testing.T, key client.ObjectKey, phase corev1.PodPhase, told backupformat.Result) (*batchv1.Job, *corev1.Pod) {
	t.Helper()
	job := getAs[batchv1.Job](t, key)
	pod := &corev1.Pod{Spec: job.Spec.Template.Spec}
	pod.Namespace, pod.GenerateName = job.Namespace, job.Name+"-"
	pod.Labels = maps.Clone(job.Spec.Template.Labels)
	pod.Labels[batchv1.JobNameLabel] = job.Name
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(job, batchv1.SchemeGroupVersion.WithKind("Job"))}
	create(t, pod)
	message, err := json.Marshal(told)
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
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "any", State: state}}
	updateStatus(t, pod)
	return job, pod
}

func made() backupformat.Result {
	return backupformat.Result{Manifest: &backupformat.Manifest{
		Revision: 42, Verification: backupformat.VerificationHash, EtcdVersion: "3.7.3", DurationMillis: 1500, SavedMillis: 800, ReadBackMillis: 600,
		Cluster: backupformat.Cluster{ID: "c1"}, Plain: backupformat.Content{Size: 24 << 20, SHA256: "abc"}, Stored: backupformat.Content{Size: 1 << 20},
	}}
}

// A backup waits for what it needs, is made by one Job, and tells what was made; from
// then on it costs no write.
func TestBackup(t *testing.T) {
	t.Parallel()
	s := newBackups(t, nil)
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "SecretInvalid", `no Secret "s3"`)
	s.credentials()
	b := s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "s3://bucket/prefix/"+s.c.Namespace+"/"+s.c.Name+"/nightly")
	if b.Status.StartedAt == nil || b.Status.Operator != s.Observer.Self {
		t.Errorf("it has not begun: %+v", b.Status)
	}
	job := getAs[batchv1.Job](t, keyIn(b, builders.SaveJobName(b.Name)))
	if text, err := json.Marshal(job); err != nil || strings.Contains(string(text), "CANARY") {
		t.Errorf("the Job has the credentials: %v", err)
	}
	s.ends(job.Name, true, made())
	b = s.says(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "revision 42")
	if b.Status.Revision != 42 || b.Status.Size != "24.0MiB" || b.Status.Verified != v1alpha1.VerificationHash || b.Status.Duration != "1.5s" || b.Status.SavedIn != "800ms" || b.Status.ReadBackIn != "600ms" || b.Status.CompletedAt == nil {
		t.Errorf("the status is %+v", b.Status)
	}
	s.wantWrites(t, 0, "a backup that is complete", func() { s.look() })
	// It outlives its cluster and its Job.
	for _, o := range []client.Object{job, fresh(t, s.c)} {
		remove(t, o, client.PropagationPolicy(metav1.DeletePropagationBackground))
	}
	if again := s.look(); again.ResourceVersion != b.ResourceVersion {
		t.Errorf("without its cluster it became %+v", again.Status)
	}
}

// What a Job's pod has done well counts before its Job says so, once no other pod of it
// runs; that one has failed does not, for the Job may try again.
func TestBackupEndsWithItsPod(t *testing.T) {
	t.Parallel()
	s := newBackups(t, nil)
	s.credentials()
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	job := keyIn(s.c, builders.SaveJobName("nightly"))
	madePod(t, job, corev1.PodFailed, backupformat.Result{Reason: "BadCredentials", Message: "the store refuses the credentials"})
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	_, other := madePod(t, job, corev1.PodRunning, backupformat.Result{})
	madePod(t, job, corev1.PodSucceeded, made())
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	other.Status.Phase = corev1.PodFailed
	updateStatus(t, other)
	s.says(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "revision 42")
}

// A Job that fails says why, and nothing is tried again behind a person's back.
func TestBackupFails(t *testing.T) {
	t.Parallel()
	s := newBackups(t, nil)
	s.credentials()
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.ends(builders.SaveJobName("nightly"), false, backupformat.Result{Reason: "BadCredentials", Message: "the store refuses the credentials"})
	s.says(v1alpha1.ConditionFailed, metav1.ConditionTrue, "BadCredentials", "The store refuses the credentials. Fix the cause")
	job := getAs[batchv1.Job](t, keyIn(s.c, builders.SaveJobName("nightly")))
	remove(t, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
	s.says(v1alpha1.ConditionFailed, metav1.ConditionTrue, "BadCredentials", "")
	wantGone[batchv1.Job](t, client.ObjectKeyFromObject(job))
}

// No backup goes to the volume of a member.
func TestBackupOnMembersVolume(t *testing.T) {
	t.Parallel()
	s := newBackups(t, func(b *v1alpha1.EtcdBackup) { b.Spec.Store = v1alpha1.BackupStore{URL: "volume://data-demo-1/backups"} })
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "MembersVolume", "Nothing was written")
	s.says(v1alpha1.ConditionStalled, metav1.ConditionTrue, "MembersVolume", "another PVC")
	wantGone[batchv1.Job](t, keyIn(s.c, builders.SaveJobName("nightly")))
}

// Another operator's backup is left alone.
func TestBackupOfAnotherOperator(t *testing.T) {
	t.Parallel()
	s := newBackups(t, nil)
	s.credentials()
	other := newOperator("system/b")
	other.wantWrites(t, 0, "the other operator", func() { reconcileOnce(t, &EtcdBackupReconciler{other.Operator}, s.b) })
}

// completes has the Job make the backup, and returns that.
func (s *backups) completes() *v1alpha1.EtcdBackup {
	s.t.Helper()
	s.credentials()
	s.says(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
	s.ends(builders.SaveJobName(s.b.Name), true, made())
	return s.look()
}
