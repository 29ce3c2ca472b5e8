//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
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
		b := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: first.cluster.Namespace, Name: name}, Spec: first.backup.Spec}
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

	create(t, &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: first.cluster.Namespace, Name: "back"}, Spec: v1alpha1.EtcdRestoreSpec{
		ClusterName: "demo", Source: v1alpha1.RestoreFromBackup, Backup: &v1alpha1.RestoreSource{BackupName: "nightly"},
	}})
	want(third, "Running")
}
