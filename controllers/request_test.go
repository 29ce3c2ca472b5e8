//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// requestRun adds validation pods, evictions and defragmentations to a sweepRun.
type requestRun struct {
	*sweepRun
	// disrupted lists the members that were evicted or defragmented since the last check.
	disrupted []string
}

func newRequestRun(t *testing.T) *requestRun {
	if testing.Short() {
		t.Skip("takes hundreds of reconciles")
	}
	t.Parallel()
	return &requestRun{sweepRun: newSweepRun(t, 3, 0, faultNone)}
}

// runUntil reconciles until isDone, each time with a new operator, because a request must not depend on its memory.
func (r *requestRun) runUntil(isDone func() bool) {
	r.t.Helper()
	for range 100 {
		r.step()
		r.startOperator()
		r.op.reconcile(r.t, r.cluster)
		r.op.forgetCluster(client.ObjectKeyFromObject(r.cluster))
		r.completeDisruptions()
		if isDone() {
			return
		}
	}
	r.t.Fatalf("no end after disrupting %v: %+v", r.disrupted, getCluster(r.t, r.cluster).Status)
}

func (r *requestRun) completeDisruptions() {
	r.allowRollout()
	pods, _ := r.listPodsAndPVCs()
	for _, pod := range pods.Items {
		r.runningPods[pod.UID].agent.UpdateReport(func(report *memberapi.Report) {
			e := report.Etcd
			if e.Defragmenting || pod.DeletionTimestamp != nil {
				r.disrupted = append(r.disrupted, pod.Name)
			}
			if e.Defragmenting {
				e.DBSize /= 2
				e.Defragmenting, e.Defragmented = false, &memberapi.Defragmentation{Number: e.Defragmented.Number + 1, Bytes: e.DBSize}
			}
		})
	}
}

// wantDisrupted runs until the cluster is steady and nothing is written, and checks which members were disrupted.
func (r *requestRun) wantDisrupted(want ...string) {
	r.t.Helper()
	r.runUntil(func() bool { return r.op.writes.Load() == 0 && r.isSteady() })
	if !slices.Equal(r.disrupted, want) {
		r.t.Fatalf("disrupted %v, want %v", r.disrupted, want)
	}
	r.disrupted = nil
}

func restartAfter(year int) func(*v1alpha1.EtcdCluster) {
	return func(c *v1alpha1.EtcdCluster) {
		c.Spec.Update.RestartAfter = new(metav1.Date(year, 1, 1, 0, 0, 0, 0, time.UTC))
	}
}

// TestRestartAfter verifies that each new value restarts each pod once, the leader last, whatever its time is.
func TestRestartAfter(t *testing.T) {
	r := newRequestRun(t)
	r.updateCluster(restartAfter(2999))
	r.runUntil(func() bool { return true })
	wantCondition(t, getCluster(t, r.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, "RollingOut", "restartAfter")
	r.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Update.RestartAfter = nil })
	r.wantDisrupted("demo-2", "demo-1", "demo-0")

	r.updateCluster(restartAfter(2001))
	r.wantDisrupted("demo-2", "demo-0", "demo-1")
	r.updateCluster(restartAfter(2999)) // GitOps restores its value.
	r.wantDisrupted()

	c := getCluster(t, r.cluster)
	c.Status = v1alpha1.EtcdClusterStatus{}
	updateStatus(t, c)
	r.wantDisrupted()
}

// TestRestartOutlivesStatefulSet verifies that `kubectl rollout restart` restarts each pod once, even if the
// StatefulSet is recreated without the annotation.
func TestRestartOutlivesStatefulSet(t *testing.T) {
	r := newRequestRun(t)
	key := client.ObjectKeyFromObject(r.cluster)
	recreate := func() {
		remove(t, getAs[appsv1.StatefulSet](t, key))
		r.syncOwners()
		r.op.reconcile(t, r.cluster)
		if !r.syncOwners() {
			t.Fatal("the StatefulSet is not recreated")
		}
	}
	sts := getAs[appsv1.StatefulSet](t, key)
	sts.Spec.Template.Annotations["kubectl.kubernetes.io/restartedAt"] = "2999-01-01T00:00:00Z"
	update(t, sts)
	r.runUntil(func() bool { return len(r.disrupted) == 1 })
	r.step()
	recreate()
	r.wantDisrupted("demo-2", "demo-1", "demo-0")
	recreate()
	r.wantDisrupted()
}

// TestNewClusterDoesNotRestart verifies that the value that a cluster is created with is recorded without a rollout.
func TestNewClusterDoesNotRestart(t *testing.T) {
	t.Parallel()
	c := newClusterFixture(t, 1, restartAfter(2999)).cluster
	if r := c.Status.Record.Restart; !r.Has(v1alpha1.NewRestartRequest(*c.Spec.Update.RestartAfter)) || r.Number != 0 {
		t.Errorf("status.record.restart is %+v", r)
	}
}

// TestMaintenanceRequests verifies that each value of the annotation is answered once, with a result in the status.
func TestMaintenanceRequests(t *testing.T) {
	r := newRequestRun(t)
	r.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Maintenance.Defragmentation.Policy = v1alpha1.DefragmentWhenFull })
	for _, a := range r.agents {
		a.UpdateReport(func(r *memberapi.Report) {
			r.Etcd.DBSize, r.Etcd.Defragmented = 8000, &memberapi.Defragmentation{Number: 4}
		})
	}
	annotate := func(value string) {
		r.updateCluster(func(c *v1alpha1.EtcdCluster) {
			metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationRequest, value)
		})
	}
	wantResult := func(phase v1alpha1.RequestPhase, message string, disrupted ...string) v1alpha1.EtcdClusterStatus {
		t.Helper()
		r.wantDisrupted(disrupted...)
		s := getCluster(t, r.cluster).Status
		if s.Request.Phase != phase || !strings.Contains(s.Request.Message, message) || !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) {
			t.Fatalf("want %s with %q, got %+v in %+v", phase, message, s.Request, s.Conditions)
		}
		return s
	}
	annotate(v1alpha1.FormatRequest(v1alpha1.OperationMoveLeader, "demo-2", r.clock))
	if s := wantResult(v1alpha1.RequestCompleted, "is the leader"); s.Leader != "demo-2" || s.Request.Leader != "demo-2" {
		t.Errorf("%s leads after %+v", s.Leader, s.Request)
	}
	annotate(v1alpha1.FormatRequest(v1alpha1.OperationDefragment, "", r.clock))
	got := wantResult(v1alpha1.RequestCompleted, "is defragmented", "demo-1", "demo-0", "demo-2").Request.Defragmentations
	if len(got) != 3 || got[1].SizeBeforeBytes != 8000 || got[1].SizeAfterBytes != 4000 {
		t.Errorf("the result is %+v", got)
	}
	annotate(v1alpha1.FormatRequest(v1alpha1.OperationDefragment, "", r.clock.Add(-time.Hour)))
	r.reconcile(t, r.cluster) // An answer must not replace the conditions, which may report a lost quorum.
	wantCondition(t, getCluster(t, r.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady")
	wantResult(v1alpha1.RequestFailed, "clock")
	annotate(strings.Repeat("é\x01", 5000))
	wantResult(v1alpha1.RequestFailed, "is invalid")

	annotate(v1alpha1.FormatRequest(v1alpha1.OperationDefragment, "demo-1", r.clock))
	r.runUntil(func() bool { return getCluster(t, r.cluster).Status.Request.Phase == v1alpha1.RequestRunning })
	r.clock = r.clock.Add(time.Hour) // The operator is down.
	wantResult(v1alpha1.RequestFailed, "no progress")
}
