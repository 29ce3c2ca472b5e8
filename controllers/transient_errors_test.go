//go:build envtest

package controllers

import (
	"context"
	"errors"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/test/simcluster"
)

// newScaleUpFixture returns a cluster that is scaling from three members to five. Both new pods exist with empty
// volumes, although the operator would start only one at a time.
func newScaleUpFixture(t *testing.T) *clusterFixture {
	t.Helper()
	f := newClusterFixture(t, 3, nil)
	f.scale(5)
	sts := &appsv1.StatefulSet{}
	for range 5 {
		f.reconcile(t, f.cluster)
		if get(t, client.ObjectKeyFromObject(f.cluster), sts); *sts.Spec.Replicas == 4 {
			break
		}
	}
	if *sts.Spec.Replicas != 4 {
		t.Fatalf("the StatefulSet runs %d pods: %+v", *sts.Spec.Replicas, getCluster(t, f.cluster).Status)
	}
	sts.Spec.Replicas = new(int32(5))
	update(t, sts)
	f.reconcile(t, f.cluster) // The operator reapplies its objects for the new replica count.
	for n := 3; n < 5; n++ {
		f.addPVC(n, nil)
		f.addPod(n, simcluster.WaitingReport(f.memberName(n), "new-"+string(f.memberName(n))))
	}
	return f
}

// TestTransientErrorIsRetried verifies that a temporary rejection by etcd counts as progress. The cluster is not
// Stalled, the message gives the cause, and the action is retried soon.
func TestTransientErrorIsRetried(t *testing.T) {
	t.Parallel()
	f := newScaleUpFixture(t)
	for _, m := range f.etcd.Members() {
		f.etcd.SetRecentlyConnected(m.ID, true)
	}
	for range 3 {
		result, err := f.Reconcile(t.Context(), requestFor(f.cluster))
		if err != nil || result.RequeueAfter != transientRetryDelay {
			t.Fatalf("got %+v, %v", result, err)
		}
	}
	c := getCluster(t, f.cluster)
	conditions := c.Status.Conditions
	if meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionStalled) || !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionProgressing) {
		t.Errorf("the conditions are %+v", conditions)
	}
	if message := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady).Message; !strings.Contains(message, "unhealthy cluster") {
		t.Errorf("the message is %q", message)
	}
	for _, m := range f.etcd.Members() {
		f.etcd.SetRecentlyConnected(m.ID, false)
	}
	f.reconcile(t, f.cluster)
	if _, ok := f.etcd.Members().ByPeerURL(f.peerURL(3)); !ok {
		t.Errorf("after %v the members are %+v", f.etcd.Calls(), f.etcd.Members())
	}
}

// TestLostReplyOfAdd verifies that, after a lost AddLearner response, the operator finds the learner in the member
// list, authorizes it, and adds no second one.
func TestLostReplyOfAdd(t *testing.T) {
	t.Parallel()
	f := newScaleUpFixture(t)
	f.etcd.Fail("AddLearner", fake.After, context.DeadlineExceeded)
	f.reconcile(t, f.cluster)
	m, ok := f.etcd.Members().ByPeerURL(f.peerURL(3))
	if !ok {
		t.Fatal("invalid test setup: no learner was added")
	}
	f.newOperatorReplica().reconcile(t, f.cluster) // The operator that lost the response may have crashed.
	if calls := f.etcd.Calls(); len(calls) != 1 {
		t.Errorf("the etcd calls are %v, want one", calls)
	}
	joins := f.agents[3].JoinRequests()
	if len(joins) != 1 || joins[0].MemberID != m.ID || joins[0].ClusterID != clusterID || joins[0].VolumeID != "new-demo-3" || len(joins[0].Members) != 4 {
		t.Fatalf("the agent received the join requests %+v", joins)
	}
	for _, p := range joins[0].Members {
		if p.Name == "" || p.PeerURL == "" {
			t.Errorf("the agent received the incomplete peer %+v", p)
		}
	}
	if j := getCluster(t, f.cluster).Status.Record.Joining; j == nil || j.ID != m.ID.String() || j.VolumeID != "new-demo-3" || j.Name != "demo-3" {
		t.Errorf("status.record.joining is %+v", j)
	}
}

// TestJoiningIsRecordedFirst verifies that the status binds a member ID to a volume before the agent receives the ID,
// and that no other volume can get it.
func TestJoiningIsRecordedFirst(t *testing.T) {
	t.Parallel()
	f := newScaleUpFixture(t)
	f.reconcile(t, f.cluster) // adds the learner
	m, _ := f.etcd.Members().ByPeerURL(f.peerURL(3))
	var recorded *v1alpha1.Joining
	f.agents[3].OnJoin = func(memberapi.JoinRequest) error {
		recorded = getCluster(t, f.cluster).Status.Record.Joining
		return errors.New("the disk is full")
	}
	_, err := f.Reconcile(t.Context(), requestFor(f.cluster))
	if err == nil || errors.Is(err, act.ErrNotYet) || !strings.Contains(err.Error(), "the disk is full") {
		t.Errorf("a rejection by the agent returned %v", err)
	}
	if recorded == nil || recorded.ID != m.ID.String() {
		t.Errorf("when the agent received the request, status.record.joining was %+v", recorded)
	}
	f.agents[3].UpdateReport(func(r *memberapi.Report) { r.Volume.ID = "emptied-again" })
	f.wantRejected(authorizeAction(f, 3, m.ID, "emptied-again"), "was given to volume new-demo-3")
}
