//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/fair"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestRolloutLimit verifies that a second rollout is queued, also after a restart, and is enqueued when the first one ends.
func TestRolloutLimit(t *testing.T) {
	t.Parallel()
	first, second := newClusterFixture(t, 1, nil), newClusterFixture(t, 1, nil)
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[ctrl.Request]())
	defer queue.ShutDown()
	restart := func() {
		slots := fair.NewSlots(1)
		first.RolloutSlots, second.RolloutSlots = slots, slots
		r := &EtcdClusterReconciler{Operator: first.Operator}
		r.Client = client.NewNamespacedClient(apiServer, first.cluster.Namespace) // Other tests have rollouts too.
		if err := slotSource(slots, r.adoptRollouts).Start(t.Context(), queue); err != nil {
			t.Fatal(err)
		}
	}
	want := func(f *clusterFixture, reason string, validators int) {
		t.Helper()
		wantCondition(t, f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionFalse, reason)
		if n := len(f.listValidatorPods()); n != validators {
			t.Fatalf("%d validator pods, want %d", n, validators)
		}
		if queued := f.readGauge(t, f.cluster, "quorate_cluster_rollout_queued"); queued != oneIf(reason == "RolloutQueued") {
			t.Errorf("quorate_cluster_rollout_queued is %v with the reason %s", queued, reason)
		}
	}
	restart()
	for _, f := range []*clusterFixture{first, second} {
		f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Etcd.SnapshotCount = new(int64(5000)) })
	}
	want(first, "RollingOut", 1)
	want(second, "RolloutQueued", 0)
	restart()
	want(second, "RolloutQueued", 0)
	want(first, "RollingOut", 1)
	second.Observer.Now = func() time.Time { return time.Now().Add(10 * time.Minute) } // A long wait is no stall.
	want(second, "RolloutQueued", 0)
	second.IdlePollingAbove = new(0)
	if second.reconcile(t, second.cluster); second.clusters.of(second.cluster).idle.Load() == nil {
		t.Error("the queued cluster is not idle")
	}

	first.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = true })
	if first.settle(t, first.cluster); queue.Len() != 1 {
		t.Error("the queued cluster was not enqueued")
	}
	want(second, "RollingOut", 1)
}

// TestBackupLimit verifies that backups are queued, also after a restart, unless a restore waits for them.
func TestBackupLimit(t *testing.T) {
	t.Parallel()
	first := newBackupFixture(t, nil)
	first.createStoreSecret()
	another := func(name string) *backupFixture {
		b := &v1alpha1.EtcdBackup{Namespace: first.cluster.Namespace, Name: name, Spec: first.backup.Spec}
		create(t, b)
		return &backupFixture{first.clusterFixture, first.controller, b}
	}
	want := func(f *backupFixture, reason string) {
		t.Helper()
		f.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, reason, "")
	}
	second, third := another("second"), another("third")
	first.controller.BackupSlots = fair.NewSlots(1)
	failCreation[*batchv1.Job](first.testOperator, errNoLimits)
	want(another("rejected"), "PodNotStarting") // It leaves the slot free.
	first.beforeWrite = nil
	want(first, "Running")
	want(second, "Queued")

	first.controller.BackupSlots = fair.NewSlots(1)
	restarted := *first.controller
	restarted.Client = client.NewNamespacedClient(apiServer, first.cluster.Namespace) // Other tests have backups too.
	if err := restarted.adoptBackups(t.Context()); err != nil {
		t.Fatal(err)
	}
	want(second, "Queued")
	first.finishJob(builders.SaveJobName(first.backup.Name), true, successfulResult())
	first.settleBackup()
	want(third, "Queued")
	want(second, "Running")

	create(t, &v1alpha1.EtcdRestore{Namespace: first.cluster.Namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, Backup: &v1alpha1.BackupSelector{BackupName: "nightly"},
	}})
	want(third, "Running")
}

// isSlotFree reports whether another tenant would get a slot.
func isSlotFree(slots *fair.Slots) bool {
	other := client.ObjectKey{Namespace: "other", Name: "other"}
	defer slots.Release(other)
	return slots.Acquire(other)
}

// TestStalledRolloutFreesItsSlot uses a validator pod that never ends.
func TestStalledRolloutFreesItsSlot(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.RolloutSlots = fair.NewSlots(1)
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Etcd.SnapshotCount = new(int64(5000)) })
	if f.settle(t, f.cluster); isSlotFree(f.RolloutSlots) {
		t.Fatal("the rollout has no slot")
	}
	validator := f.listValidatorPods()[0].DeepCopy()
	validator.Status.Phase = corev1.PodRunning
	updateStatus(t, validator)
	f.Observer.Now = func() time.Time { return time.Now().Add(6 * time.Minute) }
	if f.wantStalled("NoProgress"); !isSlotFree(f.RolloutSlots) {
		t.Error("the stalled rollout keeps its slot")
	}
}

// TestUnschedulableBackupFreesItsSlot verifies that the slot is free after podStartGrace, and not before.
func TestUnschedulableBackupFreesItsSlot(t *testing.T) {
	t.Parallel()
	f := newBackupFixture(t, nil)
	f.createStoreSecret()
	f.controller.BackupSlots = fair.NewSlots(1)
	f.settleBackup()
	job, pod := createJobPod(t, keyIn(f.backup, builders.SaveJobName(f.backup.Name)), corev1.PodPending, successfulResult())
	pod.Status.ContainerStatuses, pod.Status.Conditions = nil, []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "0/3 nodes are available"},
	}
	updateStatus(t, pod)
	for _, age := range []time.Duration{podStartGrace - time.Second, podStartGrace} {
		f.Observer.Now = func() time.Time { return job.CreationTimestamp.Add(age) }
		f.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "PodNotStarting", "")
		if free := isSlotFree(f.controller.BackupSlots); free != (age == podStartGrace) {
			t.Errorf("after %s, the slot is free: %t", age, free)
		}
	}
}

// TestBackupWithoutQuorumIsNotQueued verifies that spec.withoutQuorum skips the queue only if the quorum is lost.
func TestBackupWithoutQuorumIsNotQueued(t *testing.T) {
	t.Parallel()
	f := newBackupFixture(t, func(b *v1alpha1.EtcdBackup) { b.Spec.WithoutQuorum = true })
	f.createStoreSecret()
	f.controller.BackupSlots = fair.NewSlots(1)
	f.controller.BackupSlots.Acquire(keyIn(f.backup, "another"))
	f.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Queued", "")
	c := getCluster(t, f.cluster)
	meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable).Status = metav1.ConditionFalse
	updateStatus(t, c)
	f.wantBackupCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "Running", "")
}
