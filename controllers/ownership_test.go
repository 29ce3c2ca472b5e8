//go:build envtest

package controllers

import (
	"context"
	"maps"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestFormerOperatorChangesNothing verifies that after a handover the former operator does none of the pending work, even if its
// cache does not show the handover yet.
func TestFormerOperatorChangesNothing(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, nil)
	s.settleSchedule()
	s.advanceToNextRun()
	backup := builders.ScheduledBackup(s.schedule, s.getStore(), "manual")
	backup.Labels = nil
	create(t, backup)
	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Annotations = map[string]string{v1alpha1.AnnotationOperator: "other/b"}
	})
	stale, next := getCluster(t, s.cluster), newTestOperator("other/b")
	next.Observer.Etcd = s.newEtcdPool()
	next.settle(t, s.cluster)

	if _, err := s.applyStatus(t.Context(), v1alpha1.KindEtcdCluster, stale, withoutRecord(stale.Status)); !apierrors.IsConflict(err) {
		t.Errorf("a reconcile that began before the handover wrote the status: %v", err)
	}
	cached := s.Observer.Cached
	s.Observer.Cached = interceptor.NewClient(apiServer, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if cluster, ok := obj.(*v1alpha1.EtcdCluster); ok && key.Name == stale.Name {
				stale.DeepCopyInto(cluster)
				return nil
			}
			return c.Get(ctx, key, obj, opts...)
		},
	})
	s.wantWrites(t, 0, "the former operator with a stale cache", func() {
		reconcileOnce(t, &EtcdBackupReconciler{s.Operator}, backup)
		reconcileOnce(t, s.controller, s.schedule)
	})
	s.Observer.Cached = cached

	restore := &v1alpha1.EtcdRestore{Namespace: backup.Namespace, Name: "dry"}
	restore.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: "demo", Source: v1alpha1.RestoreSourceSurvivor, DryRun: true}
	create(t, restore)
	s.wantWrites(t, 0, "the former operator", func() {
		s.reconcile(t, s.cluster)
		reconcileOnce(t, s.NewRestoreReconciler(), restore)
	})
	reconcileOnce(t, &EtcdBackupReconciler{next.Operator}, backup)
	getAs[batchv1.Job](t, keyIn(backup, builders.SaveJobName(backup.Name)))
}

// TestOneOperatorGetsAnExternalEtcd verifies that only one of two operators acts if both see a new schedule or backup at once.
func TestOneOperatorGetsAnExternalEtcd(t *testing.T) {
	t.Parallel()
	s := newExternalScheduleFixture(t)
	name := timetable.Name("often", s.advanceToNextRun())
	slower := newTestOperator("other/b")
	slower.Observer.Now = s.Observer.Now
	race := func(obj client.Object, loser reconcile.Reconciler, win func()) {
		slower.beforeWrite = func(string, runtime.Object) error { win(); return nil }
		slower.afterWrite = func(verb string, o runtime.Object) error {
			t.Errorf("the slower operator succeeded with %s %T", verb, o)
			return nil
		}
		slower.wantWrites(t, 1, "the slower operator", func() {
			reconcileOnce(t, loser, obj)
			reconcileOnce(t, loser, obj)
		})
	}
	race(s.schedule, &EtcdBackupScheduleReconciler{slower.Operator}, func() { s.settleSchedule() })
	backup := s.backupFixtureFor(name)
	race(backup.backup, &EtcdBackupReconciler{slower.Operator}, func() { backup.settleBackup() })
}

func newExternalScheduleFixture(t *testing.T) *scheduleFixture {
	t.Helper()
	const endpoint = "https://10.0.0.1:2379"
	s := newScheduleFixture(t, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.ClusterName, o.Spec.External = "", &v1alpha1.ExternalEtcd{Endpoints: []string{endpoint}, SecretName: "kube", VerifyWith: "3.6"}
	})
	s.createExternalSecret(endpoint)
	return s
}

func assignTo(obj client.Object, operator string) {
	annotations := map[string]string{}
	maps.Copy(annotations, obj.GetAnnotations())
	annotations[v1alpha1.AnnotationOperator] = operator
	obj.SetAnnotations(annotations)
}

// TestHandoverOfExternalEtcd verifies that backups continue until the assigned operator takes over, which it never does if its
// name is mistyped.
func TestHandoverOfExternalEtcd(t *testing.T) {
	t.Parallel()
	s := newExternalScheduleFixture(t)
	s.settleSchedule()
	s.updateSchedule(func(o *v1alpha1.EtcdBackupSchedule) { assignTo(o, "other/b") })
	name := timetable.Name("often", s.advanceToNextRun())
	s.settleSchedule()
	run := s.backupFixtureFor(name)
	run.settleBackup()
	run.finishJob(builders.SaveJobName(name), true, successfulResult())
	backup := run.settleBackup()

	next := newTestOperator("other/b")
	next.Observer.Now = s.Observer.Now
	assignTo(backup, "other/b")
	update(t, backup)
	reconcileOnce(t, &EtcdBackupReconciler{next.Operator}, backup)
	reconcileOnce(t, &EtcdBackupScheduleReconciler{next.Operator}, s.schedule)

	backup = s.getBackup(backup.Name)
	backup.Annotations[v1alpha1.AnnotationDeleteData] = "true"
	update(t, backup)
	s.advanceToNextRun()
	s.wantWrites(t, 0, "the former operator", func() {
		reconcileOnce(t, &EtcdBackupReconciler{s.Operator}, backup)
		reconcileOnce(t, s.controller, s.schedule)
	})
}

// TestHandoverBehindNetworkPolicy verifies that a cluster stays Ready although its new operator cannot reach the agents at first.
func TestHandoverBehindNetworkPolicy(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits for timeouts")
	}
	t.Parallel()
	f, next := newClusterFixture(t, 1, nil), newTestOperator("other/b")
	next.Observer.Etcd, next.Observer.Renderer.OperatorNamespace = f.newEtcdPool(), "other"
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { assignTo(c, "other/b") })
	f.agents[0].Delay.Store(int64(time.Hour))
	next.afterWrite = func(string, runtime.Object) error {
		if getAs[networkingv1.NetworkPolicy](t, client.ObjectKeyFromObject(f.cluster)).Generation > 1 {
			f.agents[0].Delay.Store(0)
		}
		if c := getCluster(t, f.cluster); !isReportedHealthy(c) {
			t.Fatalf("the cluster is not Ready: %+v", c.Status)
		}
		return nil
	}
	if c := next.settle(t, f.cluster); c.Status.Operator != "other/b" {
		t.Errorf("the operator is %q", c.Status.Operator)
	}
}
