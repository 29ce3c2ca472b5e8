//go:build envtest

package controllers

import (
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestStuckMember verifies that a stuck member leaves the count of healthy voters but not the quorum that the budget
// protects, and that the operator writes nothing while the member falls further behind.
func TestStuckMember(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.agents[1].UpdateReport(func(r *memberapi.Report) { r.Etcd.NoProgress, r.Etcd.Ready = memberapi.NotReceiving, false })
	f.wantStalled("MemberStuck", "kubectl -n "+f.cluster.Namespace+" delete pod demo-1")
	wantCondition(t, getCluster(t, f.cluster).Status.Conditions, v1alpha1.ConditionQuorumAvailable, metav1.ConditionTrue, "QuorumHealthy", "2/3")
	if got := getAs[policyv1.PodDisruptionBudget](t, keyIn(f.cluster, "demo")).Spec.MinAvailable.IntValue(); got != 2 {
		t.Errorf("minAvailable is %d, want 2", got)
	}

	before := f.writes.Load()
	for _, n := range []int{0, 2} {
		f.agents[n].UpdateReport(func(r *memberapi.Report) {
			r.Etcd.Index, r.Etcd.AppliedIndex, r.Etcd.SyncLatency = 5000, 5000, &memberapi.SyncLatency{Low: time.Millisecond, High: time.Second}
		})
	}
	f.settle(t, f.cluster)
	if writes := f.writes.Load() - before; writes > 0 || len(f.etcd.Calls()) > 0 {
		t.Errorf("%d writes to Kubernetes, and the etcd calls %v", writes, f.etcd.Calls())
	}

	f.agents[1].UpdateReport(func(r *memberapi.Report) { r.Etcd.NoProgress, r.Etcd.Ready = "", true })
	wantCondition(t, f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady")
}
