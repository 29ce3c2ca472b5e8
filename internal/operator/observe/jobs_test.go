package observe

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestCauseOutlivesTheDeadline verifies that a pod interrupted by the Job's deadline does not hide why earlier pods failed.
func TestCauseOutlivesTheDeadline(t *testing.T) {
	job := newSaveJob()
	newFailedPod := func(name string, age time.Duration, why backupformat.Reason) *corev1.Pod {
		p := &corev1.Pod{ObjectMeta: newJobMeta(name, job, "Job")}
		p.CreationTimestamp = metav1.NewTime(now.Add(-age))
		p.Status.Phase = corev1.PodFailed
		terminated := &corev1.ContainerStateTerminated{ExitCode: 1, Message: string(backupformat.Result{Reason: why, Message: "failed"}.Encode())}
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "save", State: corev1.ContainerState{Terminated: terminated}}}
		return p
	}
	first, last := newFailedPod("a", 2*time.Minute, backupformat.Unreachable), newFailedPod("b", time.Minute, backupformat.Interrupted)
	if got := observeSaveJob(t, job, first, last).Failure.Reason; got != reason.Interrupted {
		t.Errorf("got reason %s, want Interrupted", got)
	}
	last.DeletionTimestamp, last.Finalizers = new(metav1.NewTime(now)), []string{"batch.kubernetes.io/job-tracking"}
	if got := observeSaveJob(t, job, first, last).Failure.Reason; got != reason.Unreachable {
		t.Errorf("got reason %s, want Unreachable", got)
	}
}

// TestPodOnADeadNode verifies that a Job with a pod on a dead node fails after its deadline. Kubernetes never finishes
// such a Job, which would block all later backups.
func TestPodOnADeadNode(t *testing.T) {
	for _, phase := range []corev1.PodPhase{corev1.PodPending, corev1.PodRunning} {
		observeAtAge := func(age time.Duration, secondPodPhase corev1.PodPhase) backupplan.Job {
			job := newSaveJob()
			job.Spec.ActiveDeadlineSeconds, job.Status.StartTime = new(int64(60)), new(metav1.NewTime(now.Add(-age)))
			pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Spec: corev1.PodSpec{NodeName: "node-1"}, Status: corev1.PodStatus{Phase: phase}}
			pod.DeletionTimestamp, pod.Finalizers = new(metav1.NewTime(now.Add(-podTerminationTimeout))), []string{"batch.kubernetes.io/job-tracking"}
			second := &corev1.Pod{ObjectMeta: newJobMeta("b", job, "Job"), Status: corev1.PodStatus{Phase: secondPodPhase}}
			second.CreationTimestamp = metav1.NewTime(now)
			return observeSaveJob(t, job, pod, second)
		}
		if j := observeAtAge(90*time.Second, corev1.PodSucceeded); j.State != state.JobRunning || !strings.Contains(j.PodProblem, "node-1") {
			t.Errorf("%s, just after the deadline: %+v", phase, j)
		}
		if j := observeAtAge(3*time.Minute, corev1.PodFailed); j.State != state.JobFailed || !j.TimedOut {
			t.Errorf("%s, long after the deadline: %+v", phase, j)
		}
	}
}

// TestPodOnANodeThatIsNotReady verifies that a failed node is reported although Kubernetes shows its pod as Running
// for five more minutes.
func TestPodOnANodeThatIsNotReady(t *testing.T) {
	job := newSaveJob()
	pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Spec: corev1.PodSpec{NodeName: "node-1"}, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
	if j := observeSaveJob(t, job, pod, newJobNode(corev1.ConditionTrue)); j.PodProblem != "" {
		t.Errorf("while the node is ready: %+v", j)
	}
	evicted := pod.DeepCopy()
	evicted.DeletionTimestamp, evicted.Finalizers = new(metav1.NewTime(now)), []string{"batch.kubernetes.io/job-tracking"}
	if j := observeSaveJob(t, job, evicted, newJobNode(corev1.ConditionTrue)); j.PodProblem != "" {
		t.Errorf("at the end of the grace period: %+v", j)
	}
	j := observeSaveJob(t, job, pod, newJobNode(corev1.ConditionUnknown))
	if j.State != state.JobRunning || !strings.Contains(j.PodProblem, `node "node-1" is not ready`) {
		t.Errorf("%+v", j)
	}
	tainted := newJobNode(corev1.ConditionUnknown)
	tainted.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeOutOfService}}
	if j := observeSaveJob(t, job, pod, tainted); j.PodProblem != `its node "node-1" is out of service` {
		t.Errorf("after the advice was followed: %+v", j)
	}
}

func TestUnschedulableJob(t *testing.T) {
	for schedulerMessage, want := range map[string]string{
		`0/3 nodes are available: persistentvolumeclaim "backups" not found. not found`: `it needs the PVC "backups", which does not exist`,
		"0/3 nodes are available: 3 Insufficient cpu. preemption: 0/3 nodes are available: 3.": "it cannot be scheduled: " +
			"0/3 nodes are available: 3 Insufficient cpu",
	} {
		job := newSaveJob()
		pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Status: corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: schedulerMessage},
		}}}
		if got := observeSaveJob(t, job, pod).PodProblem; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestJobWaitsForItsPVC verifies that the PVC and its class are blamed, and not the settings of the Job.
func TestJobWaitsForItsPVC(t *testing.T) {
	job, source := newSaveJob(), &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "backups"}
	job.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "store", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: source}}}
	pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Status: corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable,
		Message: "0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found",
	}}}}
	pvc := &corev1.PersistentVolumeClaim{Namespace: "prod", Name: "backups"}
	pvc.Spec.StorageClassName, pvc.Status.Phase = new("typo"), corev1.ClaimPending
	j := observeSaveJob(t, job, pod, pvc)
	if j.PodProblem != `its PVC "backups" needs the StorageClass "typo", which does not exist` || !j.WaitsForPVC() || len(j.Advice) != 1 ||
		!strings.HasSuffix(j.Advice[0].Command, "describe pvc backups") {
		t.Errorf("%+v", j)
	}
}

func newJobNode(ready corev1.ConditionStatus) *corev1.Node {
	return &corev1.Node{
		Name:   "node-1",
		Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}},
	}
}

// TestPodWithinItsGracePeriod verifies that no node problem is reported during a pod's grace period, for example after
// a user has deleted the Job as advised.
func TestPodWithinItsGracePeriod(t *testing.T) {
	job := newSaveJob()
	pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Spec: corev1.PodSpec{NodeName: "node-1"}, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
	pod.DeletionTimestamp, pod.Finalizers = new(metav1.NewTime(now.Add(29*time.Second))), []string{"batch.kubernetes.io/job-tracking"}
	if j := observeSaveJob(t, job, pod, newJobNode(corev1.ConditionTrue)); j.State != state.JobRunning || j.PodProblem != "" {
		t.Errorf("%+v", j)
	}
}

// TestMessageNamesThePVC verifies that the mount path in a Job's message is replaced by the store URL, which names the PVC.
func TestMessageNamesThePVC(t *testing.T) {
	job := newSaveJob()
	pvc := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "backups"}
	job.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "store", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: pvc}}}
	result := backupformat.Result{Reason: backupformat.StoreFull, Message: "write file:///store/etcd/a.db: no room"}
	terminated := &corev1.ContainerStateTerminated{ExitCode: 1, Message: string(result.Encode())}
	pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Status: corev1.PodStatus{Phase: corev1.PodFailed}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "save", State: corev1.ContainerState{Terminated: terminated}}}
	if got, want := observeSaveJob(t, job, pod).Failure.Text, "write volume://backups/etcd/a.db: no room"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// newSaveJob returns a Job named "save" that the test cluster owns.
func newSaveJob() *batchv1.Job {
	job := &batchv1.Job{ObjectMeta: newJobMeta("save", newCluster(), "EtcdCluster")}
	job.UID, job.Annotations = "job", map[string]string{"etcd.quorate.dev/containers": "save"}
	return job
}

// observeSaveJob observes the Job "save" on a fake API server with the objects.
func observeSaveJob(t *testing.T, objects ...client.Object) backupplan.Job {
	t.Helper()
	_, job, err := newTestObserver(nil, objects...).ObserveJob(t.Context(), newCluster(), "save")
	must(t, err)
	return job
}

// newJobMeta returns metadata for the Job "save" or one of its pods.
func newJobMeta(name string, owner metav1.Object, ownerKind string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name: name, Namespace: "prod", Labels: map[string]string{batchv1.JobNameLabel: "save"},
		OwnerReferences: []metav1.OwnerReference{{Kind: ownerKind, Name: owner.GetName(), UID: owner.GetUID(), Controller: new(true)}},
	}
}

// TestEvictedJobIsExplained verifies that the kubelet's cause is reported, whatever the container has left.
func TestEvictedJobIsExplained(t *testing.T) {
	stopped := string(backupformat.Result{Reason: backupformat.Interrupted, Message: "told to stop"}.Encode())
	for _, c := range []struct {
		cause, left string
		want        advice.Advice
	}{
		{"Pod ephemeral local storage usage exceeds the total limit of containers 1Gi. ", "", advice.RaiseJobStorage},
		{`Usage of EmptyDir volume "scratch" exceeds the limit "1Gi". `, stopped, advice.RaiseJobStorage},
		{"The node was low on resource: memory. ", stopped, advice.RaiseJobMemory},
	} {
		job := newSaveJob()
		job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobFailed, Status: corev1.ConditionTrue}}
		pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Status: corev1.PodStatus{
			Phase: corev1.PodFailed, Reason: "Evicted", Message: c.cause, ContainerStatuses: []corev1.ContainerStatus{{
				Name: resource.OwnContainers(job)[0], State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Message: c.left}},
			}},
		}}

		j := observeSaveJob(t, job, pod)
		if !strings.Contains(j.Failure.Text, "evicted its pod ("+strings.TrimRight(c.cause, ". ")+")") || len(j.Advice) == 0 || j.Advice[0].Name != c.want.Name {
			t.Errorf("%s: %+v", c.cause, j)
		}
	}
}
