//go:build envtest

package controllers

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// TestStaleRestore verifies that an EtcdRestore that was left in git, or applied too early, never reaches the planner.
func TestStaleRestore(t *testing.T) {
	t.Parallel()
	for _, source := range []v1alpha1.RestoreSourceType{v1alpha1.RestoreSourceBackup, v1alpha1.RestoreSourceSurvivor} {
		t.Run(string(source), func(t *testing.T) {
			t.Parallel()
			f := newClusterFixture(t, 3, nil)
			early := f.createRestore("early", v1alpha1.RestoreSourceSurvivor, clusterID.String())
			old, unnamed := f.createRestore("old", source, "dead"), f.createRestore("unnamed", source, "")
			f.wantNextRestore("") // No status is needed for that.
			for _, r := range []*v1alpha1.EtcdRestore{old, unnamed} {
				f.wantRejected(action.BeginRestore{Name: r.Name, UID: string(r.UID), Epoch: 2}, "does not name timeline")
			}
			f.wantRestoreCondition(early, "QuorumAvailable", "will not run")
			f.wantRestoreCondition(old, "ClusterIDMismatch", "will not run")
			wantCondition(t, old.Status.Conditions, v1alpha1.ConditionFailed, metav1.ConditionTrue, "ClusterIDMismatch")

			f.loseQuorum()
			f.wantRestoreCondition(early, "QuorumAvailable", "will not run")
			f.wantNextRestore("")
			f.wantRejected(action.BeginRestore{Name: early.Name, UID: string(early.UID), Epoch: 1}, "not asked for")

			f.wantRestoreCondition(unnamed, "ClusterIDRequired", fmt.Sprintf(`"replacesClusterID":"%s"`, clusterID))
			unnamed.Spec.ReplacesClusterID = clusterID.String()
			update(t, unnamed)
			f.wantNextRestore("unnamed")
		})
	}
}

// TestDryRunNeedsNoTimeline verifies that a dry run reports the timeline, and checks it only if one is named.
func TestDryRunNeedsNoTimeline(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	b := &v1alpha1.EtcdBackup{Namespace: f.cluster.Namespace, Name: "first"}
	b.Spec.ClusterName, b.Spec.StoreName = "demo", f.createStore(mainStore, "volume://backups").Name
	create(t, b)
	b.Status.ClusterID, b.Status.Revision = clusterID.String(), 40
	b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: "True", Reason: "Complete", LastTransitionTime: metav1.Now()}}
	updateStatus(t, b)
	f.agents[0].UpdateReport(func(r *memberapi.Report) {
		r.Etcd = new(*r.Etcd)
		r.Etcd.Revision = 100
	})
	r := f.newRestore("dry", v1alpha1.RestoreSourceBackup, "")
	r.Spec.DryRun = true
	create(t, r)
	f.wantRestoreCondition(r, "DryRun", "lost: 60 revisions")
	if r.Status.FormerClusterID != clusterID.String() {
		t.Errorf("the status is %+v", r.Status)
	}
	r.Spec.ReplacesClusterID = "dead"
	update(t, r)
	f.wantRestoreCondition(r, "DryRunBlocked", "is dead, but")
}

func (f *clusterFixture) newRestore(name string, source v1alpha1.RestoreSourceType, replaces string) *v1alpha1.EtcdRestore {
	r := &v1alpha1.EtcdRestore{Namespace: f.cluster.Namespace, Name: name}
	r.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: f.cluster.Name, ReplacesClusterID: replaces, Source: source}
	if source == v1alpha1.RestoreSourceBackup {
		r.Spec.Backup = &v1alpha1.BackupSelector{BackupName: "first"}
	}
	return r
}

func (f *clusterFixture) createRestore(name string, source v1alpha1.RestoreSourceType, replaces string) *v1alpha1.EtcdRestore {
	f.t.Helper()
	r := f.newRestore(name, source, replaces)
	create(f.t, r)
	return r
}

// wantNextRestore checks which EtcdRestore the planner sees. "" means none.
func (f *clusterFixture) wantNextRestore(want string) {
	f.t.Helper()
	got := ""
	if _, observed := f.observeCluster(); observed.Observation.RestoreRequest != nil {
		got = observed.Observation.RestoreRequest.Name
	}
	if got != want {
		f.t.Errorf("the next EtcdRestore is %q, want %q", got, want)
	}
}
