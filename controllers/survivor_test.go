//go:build envtest

package controllers

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/test/simcluster"
	"github.com/quorate/quorate/test/tier"
)

// newSurvivorFixture returns a healthy cluster of three members, and an EtcdRestore with the source Survivor.
func newSurvivorFixture(t *testing.T) (*clusterFixture, *v1alpha1.EtcdRestore) {
	t.Helper()
	f := newClusterFixture(t, 3, nil)
	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: "back"}
	r.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: "demo", ReplacesClusterID: clusterID.String(), Source: v1alpha1.RestoreSourceSurvivor}
	create(t, r)
	return f, r
}

// loseQuorum stops all etcd members except the first.
func (f *clusterFixture) loseQuorum() {
	for n := 1; n < 3; n++ {
		f.etcd.SetDown(etcd.MemberID(0xa0+n), true)
	}
	f.agents[0].UpdateReport(func(r *memberapi.Report) {
		e := *r.Etcd
		e.Leader, e.Ready = 0, false
		r.Etcd, r.LocalMembers = &e, f.etcd.Members()
	})
}

// TestNoSurvivorWithQuorum verifies that no member is halted, deleted or forced into a new cluster while a quorum
// responds, or while no restore is recorded.
func TestNoSurvivorWithQuorum(t *testing.T) {
	t.Parallel()
	f, r := newSurvivorFixture(t)
	grant := string(r.UID)
	halt, deleteLost := action.HaltEtcd{Members: []etcd.MemberName{"demo-0"}, RestoreUID: grant}, action.DeleteLostMember{Name: "demo-1"}
	forceNew := action.ForceNewCluster{Name: "demo-0", ID: 0xa0, RestoreUID: grant, Log: memberapi.LogPosition{Term: 2, Index: 10}}
	for _, action := range []action.Action{halt, forceNew} {
		f.wantRejected(action, "no such restore")
	}
	f.wantRejected(deleteLost, "no restore from a survivor")
	f.mustRunAction(action.BeginRestore{Name: "back", UID: grant, Epoch: 1})
	for _, action := range []action.Action{halt, deleteLost, forceNew} {
		f.wantRejected(action, "a quorum of cluster")
	}
	f.wantNotDeleted(1)
	if got := getCluster(t, f.cluster).Status.Record.Restore; got.Source != v1alpha1.RestoreSourceSurvivor || got.Survivor != "" {
		t.Errorf("status.record.restore is %+v", got)
	}
	f.mustRunAction(action.CancelRestore{Name: "back"})
	if got := getCluster(t, f.cluster).Status.Record.Restore; got != nil {
		t.Errorf("the cancelled restore is still recorded: %+v", got)
	}
	f.wantRejected(action.CreateRestore{}, "is not Survivor")
}

// TestSurvivorSteps verifies that each step rechecks its preconditions, and that the survivor is recorded before its
// agent receives the request.
func TestSurvivorSteps(t *testing.T) {
	tier.Declare(t, 6*tier.Seconds, tier.MainPath)
	t.Parallel()
	f, r := newSurvivorFixture(t)
	f.loseQuorum()
	grant := string(r.UID)
	f.mustRunAction(action.BeginRestore{Name: "back", UID: grant, Epoch: 1})
	forceNew := action.ForceNewCluster{Name: "demo-0", ID: 0xa0, RestoreUID: grant, Log: memberapi.LogPosition{Term: 2, Index: 10}}
	f.wantRejected(forceNew, "is not halted where it was seen")
	f.mustRunAction(action.HaltEtcd{Members: []etcd.MemberName{"demo-0"}, RestoreUID: grant})

	f.wantRejected(action.DeleteLostMember{Name: "demo-1"}, "answers and holds data")
	f.wantNotDeleted(1)
	f.agents[1].Stop()
	f.annotatePVC(1, v1alpha1.AnnotationFormed, "c2")
	f.wantRejected(action.DeleteLostMember{Name: "demo-1"}, "belongs to cluster c2")
	f.wantNotDeleted(1)
	f.annotatePVC(1, v1alpha1.AnnotationFormed, clusterID.String())
	f.mustRunAction(action.MarkUniqueWrites{Members: []etcd.MemberName{"demo-1"}})
	f.wantRejected(action.DeleteLostMember{Name: "demo-1"}, "acknowledged writes that no other member has")
	f.wantNotDeleted(1)
	pvc := f.getPVC(1)
	delete(pvc.Annotations, v1alpha1.AnnotationUniqueWrites)
	update(t, pvc)
	f.mustRunAction(action.DeleteLostMember{Name: "demo-1"})
	if err := apiServer.Get(t.Context(), client.ObjectKeyFromObject(pvc), pvc); err == nil && pvc.DeletionTimestamp == nil {
		t.Error("the PVC was not deleted")
	}
	pod := &corev1.Pod{}
	if err := apiServer.Get(t.Context(), keyIn(f.cluster, "demo-1"), pod); err == nil && pod.DeletionTimestamp == nil {
		t.Error("the pod was not deleted")
	}
	f.wantNotDeleted(2)

	withWrongIndex := forceNew
	withWrongIndex.Log.Index--
	f.wantRejected(withWrongIndex, "is not halted where it was seen")
	withWrongID := forceNew
	withWrongID.ID++
	f.wantRejected(withWrongID, "is not member")
	if got := getCluster(t, f.cluster).Status.Record.Restore.Survivor; got != "" {
		t.Errorf("%s is recorded as the survivor", got)
	}
	f.mustRunAction(forceNew)
	if got := getCluster(t, f.cluster).Status.Record.Restore.Survivor; got != "a0" {
		t.Errorf("%q is recorded as the survivor", got)
	}
	if _, observed := f.observeCluster(); observed.Observation.Record.Restore.ChosenSurvivor != 0xa0 {
		t.Errorf("the observed restore record is %+v", observed.Observation.Record.Restore)
	}
}

// TestSurvivorTimeline verifies that the status, the PVCs and a new member follow the survivor's timeline, although the
// status is lost just after the fork.
func TestSurvivorTimeline(t *testing.T) {
	t.Parallel()
	f, r := newSurvivorFixture(t)
	f.loseQuorum()
	for n := 1; n < 3; n++ {
		f.agents[n].UpdateReport(func(r *memberapi.Report) { *r = simcluster.WaitingReport(r.Member, "emptied") })
	}
	floor := timeline.MinRevision(time.Now(), 0)
	for range 3 { // BeginRestore, HaltEtcd, ForceNewCluster
		f.reconcile(t, f.cluster)
	}
	f.etcd = fake.New(clusterID+1, etcd.Member{ID: 0xd0, Name: "demo-0", PeerURLs: []string{f.peerURL(0)}, ClientURLs: []string{"https://demo-0"}})
	f.testOperator = f.newOperatorReplica()
	c := getCluster(t, f.cluster)
	c.Status = v1alpha1.EtcdClusterStatus{}
	updateStatus(t, c)
	for range 4 { // AcquireOwnership, RecordFormed, Apply of the PodDisruptionBudget, MarkVolumes
		f.reconcile(t, f.cluster)
	}
	status := getCluster(t, c).Status
	if got := status.Timeline; status.ClusterID != "c2" || got == nil || got.Lineage != "c1" || got.Request.UID != string(r.UID) || got.FirstRevision < floor {
		t.Fatalf("the timeline is %+v in %+v", got, status)
	}
	if got := f.getPVC(0).Annotations; got[v1alpha1.AnnotationFormed] != "c2" || got[v1alpha1.AnnotationMember] != "d0" {
		t.Errorf("the survivor's PVC has the annotations %v", got)
	}
	f.wantRejected(action.RecordFormed{ClusterID: 0xc9}, "is recorded as c2")

	f.mustRunAction(action.AuthorizeLearner{Name: "demo-1", ID: f.addLearner(1), VolumeID: "emptied"})
	if got := f.agents[1].JoinRequests(); len(got) != 1 || !got[0].Timeline.RecoveredFrom(clusterID) {
		t.Errorf("the learner got %+v", got)
	}
	f.agents[2].UpdateReport(func(r *memberapi.Report) {
		r.State, r.Volume = memberapi.StateHalted, runningReport(r.Member, 0xa2).Volume
	})
	f.mustRunAction(action.DeleteStaleClaim{Name: "demo-2"})
}

// TestCreateRestore verifies that spec.quorumLoss.policy: Survivor creates exactly one EtcdRestore for each loss of quorum.
func TestCreateRestore(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) { c.Spec.QuorumLoss.Policy = v1alpha1.QuorumLossSurvivor })
	f.loseQuorum()
	f.mustRunAction(action.CreateRestore{})
	f.mustRunAction(action.CreateRestore{})
	list := &v1alpha1.EtcdRestoreList{}
	listInto(t, list, client.InNamespace(f.cluster.Namespace))
	if len(list.Items) != 1 || !metav1.IsControlledBy(&list.Items[0], f.cluster) || list.Items[0].Spec.ReplacesClusterID != clusterID.String() ||
		list.Items[0].Spec.Source != v1alpha1.RestoreSourceSurvivor || !strings.HasPrefix(list.Items[0].Name, "demo-survivor-") {
		t.Errorf("the EtcdRestores are %+v", list.Items)
	}
}
