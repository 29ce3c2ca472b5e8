//go:build envtest

package controllers

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/simcluster"
)

// TestRewindIsRecorded verifies that client writes cause no writes to Kubernetes, and that a rewind which was visible
// only once outlasts a failed status write and a restart of the operator.
func TestRewindIsRecorded(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	moveTo := func(index uint64, agents []*simcluster.Member) {
		for _, a := range agents {
			a.UpdateReport(func(r *memberapi.Report) {
				r.Etcd.Position = &memberapi.Position{Term: 2, TermStart: 4, Index: index, Revision: int64(index), Joined: true}
			})
		}
	}
	wantNoWrites := func() {
		t.Helper()
		before := f.writes.Load()
		if f.reconcile(t, f.cluster); f.writes.Load() != before {
			t.Errorf("the operator wrote to Kubernetes; the status is %+v", getCluster(t, f.cluster).Status)
		}
	}
	moveTo(300, f.agents)
	wantNoWrites()
	moveTo(100, f.agents[2:]) // One pod may be lying.
	wantNoWrites()

	moveTo(100, f.agents[1:])
	f.beforeWrite = func(string, runtime.Object) error { return errInjected }
	if _, err := f.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(f.cluster)}); err == nil {
		t.Fatal("the operator did not try to write the status")
	}
	f.beforeWrite = nil
	moveTo(400, f.agents[1:])
	f.wantStalled("WentBackInTime", "revision 300", "does not replace demo-0,")

	f.testOperator = f.newOperatorReplica()
	moveTo(500, f.agents[1:])
	wantNoWrites()
	wantCondition(t, getCluster(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, "WentBackInTime")
}
