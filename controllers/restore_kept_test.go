//go:build envtest

package controllers

import (
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/member/memberapi"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

// keptFixture is a restore to a time of a cluster with one member.
type keptFixture struct {
	*clusterFixture
	restore *v1alpha1.EtcdRestore
}

func newKeptFixture(t *testing.T) keptFixture {
	f := newClusterFixture(t, 1, nil)
	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, ReplacesClusterID: clusterID.String(),
		Backup: &v1alpha1.BackupSelector{StoreName: f.createStore(mainStore, "volume://backups").Name, At: reachedTime},
	}}
	create(t, r)
	f.settle(t, f.cluster)
	return keptFixture{f, r}
}

// merge runs a pod of a verification Job until its first container has ended.
func (f keptFixture) merge(job string) *corev1.Pod {
	f.t.Helper()
	_, pod := createJobPod(f.t, keyIn(f.cluster, job), corev1.PodRunning, backupformat.Result{})
	if c := f.settle(f.t, f.cluster); c.Status.Record.Restore != nil {
		f.t.Fatal("the restore has begun during the merge")
	}
	result := mergedResult(90, restoredSHA256)
	result.Fetch.Kept = true
	pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(result.Encode())}}
	updateStatus(f.t, pod)
	return pod
}

// endSender ends the second container of such a pod.
func (f keptFixture) endSender(pod *corev1.Pod, phase corev1.PodPhase, exitCode int32) {
	get(f.t, client.ObjectKeyFromObject(pod), pod)
	pod.Status.Phase, pod.Status.ContainerStatuses[1].State = phase, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: exitCode}}
	updateStatus(f.t, pod)
}

// replaceMember stops the member, and starts it on a new volume.
func (f keptFixture) replaceMember() {
	f.t.Helper()
	if r := f.settle(f.t, f.cluster).Status.Record.Restore; r == nil || r.SHA256 != restoredSHA256 {
		f.t.Fatalf("the record of the restore is %+v", r)
	}
	remove(f.t, f.getPod(0), client.GracePeriodSeconds(0))
	f.settle(f.t, f.cluster)
	f.finishStatefulSetRecreation()
	old := f.getPVC(0)
	create(f.t, &corev1.PersistentVolumeClaim{
		Namespace: old.Namespace, Name: builders.PVCName(2, names.Pod("demo", 0)), Labels: old.Labels, Spec: old.Spec,
	})
	f.addPod(0, simcluster.WaitingReport(f.memberName(0), "new-volume"))
	f.settle(f.t, f.cluster)
}

func (f keptFixture) wantOrder(pod *corev1.Pod) {
	f.t.Helper()
	get(f.t, client.ObjectKeyFromObject(pod), pod)
	if order := pod.Annotations[backupformat.AnnotationSendOrder]; !strings.HasSuffix(order, `:"new-volume"},"sha256":"`+restoredSHA256+`"}`) {
		f.t.Fatalf("the order is %q: %+v", order, getCluster(f.t, f.cluster).Status.Conditions)
	}
	wantNotFound[batchv1.Job](f.t, keyIn(f.cluster, builders.SendJobName(f.restore)))
}

// TestRestoreMergesOnce verifies that the pod that has merged before the members stopped also sends, and that the copy shows its progress.
func TestRestoreMergesOnce(t *testing.T) {
	t.Parallel()
	f := newKeptFixture(t)
	pod := f.merge(builders.VerificationJobName("back"))
	f.replaceMember()
	f.wantOrder(pod)
	f.agents[1].UpdateReport(func(r *memberapi.Report) {
		r.Snapshot = &memberapi.Snapshot{State: memberapi.SnapshotReceiving, Size: 1000, Received: 405, BytesPerSecond: 10}
	})
	f.wantRestoreCondition(f.restore, "Restoring", "copies it to the members")
	if p := f.settle(t, f.cluster).Status.Progress; p == nil || *p != fortyPercent || f.restore.Status.Progress.Progress != fortyPercent {
		t.Errorf("the cluster shows %+v, and the restore %+v", p, f.restore.Status.Progress)
	}

	f.agents[1].UpdateReport(setSnapshotStaged)
	f.endSender(pod, corev1.PodSucceeded, 0)
	for i := 0; i < 3 && getCluster(t, f.cluster).Status.Record.Bootstrap == nil; i++ {
		f.reconcile(t, f.cluster)
	}
	s := getCluster(t, f.cluster).Status
	if b := s.Record.Bootstrap; b == nil || b.Restore.SHA256 != restoredSHA256 || b.Origin.Parent == nil || s.Progress != nil {
		t.Errorf("the status is %+v", s)
	}
	wantNotFound[batchv1.Job](t, keyIn(f.cluster, builders.SendJobName(f.restore)))
}

// TestKeptMergeIsLost verifies that a Job repeats the recorded merge if the file is lost after the members have stopped.
func TestKeptMergeIsLost(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(keptFixture, *corev1.Pod){
		"deleted":      func(f keptFixture, pod *corev1.Pod) { remove(f.t, pod, client.GracePeriodSeconds(0)) },
		"failed":       func(f keptFixture, pod *corev1.Pod) { f.endSender(pod, corev1.PodFailed, backupformat.ExitRefused) },
		"sent nothing": func(f keptFixture, pod *corev1.Pod) { f.endSender(pod, corev1.PodSucceeded, 0) },
		"merged other data": func(f keptFixture, pod *corev1.Pod) {
			ended := pod.Status.ContainerStatuses[0].State.Terminated
			ended.Message = strings.Replace(ended.Message, restoredSHA256, "later", 1)
			updateStatus(f.t, pod)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, verification := newKeptFixture(t), builders.VerificationJobName("back")
			pod := f.merge(verification)
			f.replaceMember()
			f.wantOrder(pod)
			lose(f, pod)
			f.settle(t, f.cluster)
			wantJobArgs(t, getAs[batchv1.Job](t, keyIn(f.cluster, builders.SendJobName(f.restore))), `"point":{"revision":90,`, `"sha256":"`+restoredSHA256)
			wantNotFound[batchv1.Job](t, keyIn(f.cluster, verification))
		})
	}
}

// TestKeptMergeExpires verifies that a restore whose file is gone before it has begun merges again, while the cluster serves.
func TestKeptMergeExpires(t *testing.T) {
	t.Parallel()
	f, second := newKeptFixture(t), builders.SecondVerificationJobName("back")
	f.endSender(f.merge(builders.VerificationJobName("back")), corev1.PodSucceeded, 0)
	f.settle(t, f.cluster)
	wantJobArgs(t, getAs[batchv1.Job](t, keyIn(f.cluster, second)), `"point":{"revision":90,`, `"sha256":"`+restoredSHA256)
	pod := f.merge(second)
	f.replaceMember()
	f.wantOrder(pod)
}
