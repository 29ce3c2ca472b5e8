package observe

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backupplan"
)

// A pod that is stopped because its Job's time is over does not hide why the ones before it failed.
func TestCauseOutlivesTheDeadline(t *testing.T) {
	job := saveJob()
	failed := func(name string, age time.Duration, reason backupformat.Reason) *corev1.Pod {
		p := &corev1.Pod{ObjectMeta: ofSave(name, job, "Job")}
		p.CreationTimestamp = metav1.NewTime(now.Add(-age))
		p.Status.Phase = corev1.PodFailed
		end := &corev1.ContainerStateTerminated{ExitCode: 1, Message: string(backupformat.Result{Command: "save", Reason: reason}.Encode())}
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: end}}}
		return p
	}
	first, last := failed("a", 2*time.Minute, backupformat.Unreachable), failed("b", time.Minute, backupformat.Interrupted)
	if got := seenOf(t, job, first, last).Result.Reason; got != backupformat.Interrupted {
		t.Errorf("the connection was lost, and it says %s", got)
	}
	last.DeletionTimestamp, last.Finalizers = new(metav1.NewTime(now)), []string{"batch.kubernetes.io/job-tracking"}
	if got := seenOf(t, job, first, last).Result.Reason; got != backupformat.Unreachable {
		t.Errorf("nothing could be reached, and it says %s", got)
	}
}

// Kubernetes ends no Job that has a pod on a dead node. Its deadline holds all the same, or no later backup would be made.
func TestPodOnADeadNode(t *testing.T) {
	for _, phase := range []corev1.PodPhase{corev1.PodPending, corev1.PodRunning} {
		after := func(age time.Duration, next corev1.PodPhase) backupplan.Job {
			job := saveJob()
			job.Spec.ActiveDeadlineSeconds, job.Status.StartTime = new(int64(60)), new(metav1.NewTime(now.Add(-age)))
			pod := &corev1.Pod{ObjectMeta: ofSave("a", job, "Job"), Spec: corev1.PodSpec{NodeName: "node-1"}, Status: corev1.PodStatus{Phase: phase}}
			pod.DeletionTimestamp, pod.Finalizers = new(metav1.NewTime(now)), []string{"batch.kubernetes.io/job-tracking"}
			second := &corev1.Pod{ObjectMeta: ofSave("b", job, "Job"), Status: corev1.PodStatus{Phase: next}}
			second.CreationTimestamp = metav1.NewTime(now)
			return seenOf(t, job, pod, second)
		}
		if j := after(90*time.Second, corev1.PodSucceeded); j.State != backupplan.JobRunning || !strings.Contains(j.Trouble, "node-1") {
			t.Errorf("%s, just after the deadline: %+v", phase, j)
		}
		if j := after(3*time.Minute, corev1.PodFailed); j.State != backupplan.JobFailed || j.Cause != batchv1.JobReasonDeadlineExceeded {
			t.Errorf("%s, long after the deadline: %+v", phase, j)
		}
	}
}

// Kubernetes shows a pod as Running for five minutes after its node has failed.
func TestPodOnANodeThatIsNotReady(t *testing.T) {
	job := saveJob()
	pod := &corev1.Pod{ObjectMeta: ofSave("a", job, "Job"), Spec: corev1.PodSpec{NodeName: "node-1"}, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
	if j := seenOf(t, job, pod, jobNode(corev1.ConditionTrue)); j.Trouble != "" {
		t.Errorf("while the node is ready: %+v", j)
	}
	if j := seenOf(t, job, pod, jobNode(corev1.ConditionUnknown)); j.State != backupplan.JobRunning || !strings.Contains(j.Trouble, `node "node-1" is not ready`) {
		t.Errorf("%+v", j)
	}
}

func TestUnschedulableJob(t *testing.T) {
	for scheduler, want := range map[string]string{
		`0/3 nodes are available: persistentvolumeclaim "backups" not found. not found`:        `it needs the PVC "backups", which does not exist`,
		"0/3 nodes are available: 3 Insufficient cpu. preemption: 0/3 nodes are available: 3.": "it cannot be scheduled: 0/3 nodes are available: 3 Insufficient cpu.",
	} {
		job := saveJob()
		pod := &corev1.Pod{ObjectMeta: ofSave("a", job, "Job"), Status: corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: scheduler},
		}}}
		if got := seenOf(t, job, pod).Trouble; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func jobNode(ready corev1.ConditionStatus) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-1"}, Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}}}
}

// Somebody deletes a Job, as a message advises. Its pod has its grace period before the node is blamed.
func TestPodWithinItsGracePeriod(t *testing.T) {
	job := saveJob()
	pod := &corev1.Pod{ObjectMeta: ofSave("a", job, "Job"), Spec: corev1.PodSpec{NodeName: "node-1"}, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
	pod.DeletionTimestamp, pod.Finalizers = new(metav1.NewTime(now.Add(29*time.Second))), []string{"batch.kubernetes.io/job-tracking"}
	if j := seenOf(t, job, pod, jobNode(corev1.ConditionTrue)); j.State != backupplan.JobRunning || j.Trouble != "" {
		t.Errorf("%+v", j)
	}
}

// A Job has succeeded when the last container of its pod has, and no sooner.
func TestContainersEndBeforeTheirPod(t *testing.T) {
	job := saveJob()
	exited := func(code int32) corev1.ContainerStatus {
		return corev1.ContainerStatus{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}}
	}
	for i, containers := range [][]corev1.ContainerStatus{{exited(0)}, nil, {{}}, {exited(1)}, {exited(0), {}}} {
		pod := &corev1.Pod{ObjectMeta: ofSave("a", job, "Job"), Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: containers}}
		if found := seenOf(t, job, pod); (found.State == backupplan.JobSucceeded) != (i == 0) {
			t.Errorf("with the containers %v the Job is %v", containers, found.State)
		}
	}
}

// A Job knows a volume store only by where it is mounted. The user knows it by its PVC.
func TestMessageNamesTheClaim(t *testing.T) {
	job := saveJob()
	claim := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "backups"}
	job.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "store", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: claim}}}
	told := backupformat.Result{Command: "save", Reason: backupformat.StoreFull, Message: "write file:///store/etcd/a.db: no room"}
	end := &corev1.ContainerStateTerminated{ExitCode: 1, Message: string(told.Encode())}
	pod := &corev1.Pod{ObjectMeta: ofSave("a", job, "Job"), Status: corev1.PodStatus{Phase: corev1.PodFailed}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: end}}}
	if got, want := seenOf(t, job, pod).Result.Message, "write volume://backups/etcd/a.db: no room"; got != want {
		t.Errorf("it says %q, want %q", got, want)
	}
}

// saveJob is the Job "save" of the cluster.
func saveJob() *batchv1.Job {
	job := &batchv1.Job{ObjectMeta: ofSave("save", cluster(), "EtcdCluster")}
	job.UID = "job"
	return job
}

// seenOf is what these objects tell of that Job.
func seenOf(t *testing.T, objects ...client.Object) backupplan.Job {
	t.Helper()
	_, found, err := observer(nil, objects...).job(t.Context(), cluster(), "save")
	must(t, err)
	return found
}

// ofSave is the metadata of the Job "save" and of its pods.
func ofSave(name string, by metav1.Object, kind string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name: name, Namespace: "prod", Labels: map[string]string{batchv1.JobNameLabel: "save"},
		OwnerReferences: []metav1.OwnerReference{{Kind: kind, Name: by.GetName(), UID: by.GetUID(), Controller: new(true)}},
	}
}
