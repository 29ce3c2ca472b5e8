//go:build envtest

package controllers

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestWaitingRestoreExpires verifies that a restore never begins once it was blocked for ten minutes while the cluster served.
func TestWaitingRestoreExpires(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*clusterFixture, *v1alpha1.EtcdRestore){
		"repaired too late": testRepairAfterExpiry,
		"repaired in time":  testRepairBeforeExpiry,
		"cluster is down":   testExpiryDuringOutage,
		"other restores":    testExpiryOfOtherRestores,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newClusterFixture(t, 3, nil)
			r := f.createRestore("back", v1alpha1.RestoreSourceBackup, clusterID.String())
			f.wantRestoreCondition(r, "BackupMissing", "this EtcdRestore expires")
			f.wantExpiryIn(r, 10*time.Minute)
			test(f, r)
		})
	}
}

func testRepairAfterExpiry(f *clusterFixture, r *v1alpha1.EtcdRestore) {
	f.advanceClock(9 * time.Minute)
	f.wantRestoreCondition(r, "BackupMissing", "")
	f.wantExpiryIn(r, time.Minute)
	wantCondition(f.t, f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady", `EtcdRestore "back" is waiting`)

	// The status of the EtcdRestore is not updated meanwhile, as if the operator was away.
	f.advanceClock(time.Minute)
	f.createBackupToRestore(metav1.ConditionTrue)
	f.wantNextRestore("")
	f.wantRejected(action.BeginRestore{Name: r.Name, UID: string(r.UID), Epoch: 2}, "has expired")
	f.settle(f.t, f.cluster)
	wantNotFound[batchv1.Job](f.t, keyIn(f.cluster, builders.VerificationJobName(r.Name)))

	f.loseQuorum()
	f.wantRestoreCondition(r, "RestoreExpired", "with the reason BackupMissing")
	wantCondition(f.t, r.Status.Conditions, v1alpha1.ConditionFailed, metav1.ConditionTrue, "RestoreExpired")
}

func testRepairBeforeExpiry(f *clusterFixture, r *v1alpha1.EtcdRestore) {
	b := f.createBackupToRestore(metav1.ConditionFalse)
	f.wantRestoreCondition(r, "BackupMissing", "is not complete")
	f.wantExpiryIn(r, 0)

	b.Status.Conditions[0].Status = metav1.ConditionTrue
	updateStatus(f.t, b)
	f.settle(f.t, f.cluster)
	f.wantRestoreCondition(r, "VerifyingBackup", "")
	f.wantExpiryIn(r, 0)
	f.advanceClock(11 * time.Minute)
	f.wantNextRestore(r.Name)
}

func testExpiryDuringOutage(f *clusterFixture, r *v1alpha1.EtcdRestore) {
	f.loseQuorum()
	f.settle(f.t, f.cluster)
	f.wantRestoreCondition(r, "BackupMissing", "")
	f.wantExpiryIn(r, 10*time.Minute) // It may be only an election.

	f.advanceClock(time.Minute)
	f.wantRestoreCondition(r, "BackupMissing", "")
	f.wantExpiryIn(r, 0)
	f.advanceClock(time.Hour)
	f.wantNextRestore(r.Name)
}

func testExpiryOfOtherRestores(f *clusterFixture, _ *v1alpha1.EtcdRestore) {
	unconfirmed := f.createRestore("unconfirmed", v1alpha1.RestoreSourceBackup, "")
	f.wantRestoreCondition(unconfirmed, "ClusterIDRequired", "")
	f.wantExpiryIn(unconfirmed, 0)

	queued := f.createRestore("later", v1alpha1.RestoreSourceBackup, clusterID.String())
	f.wantRestoreCondition(queued, "WaitingForOtherRestore", "It is blocked")
	f.wantExpiryIn(queued, 10*time.Minute)

	f.createBackupToRestore(metav1.ConditionTrue)
	f.wantRestoreCondition(queued, "WaitingForOtherRestore", "")
	f.wantExpiryIn(queued, 0)
}

// createBackupToRestore creates the EtcdBackup that newRestore names.
func (f *clusterFixture) createBackupToRestore(complete metav1.ConditionStatus) *v1alpha1.EtcdBackup {
	f.t.Helper()
	b := &v1alpha1.EtcdBackup{Namespace: f.cluster.Namespace, Name: "first"}
	b.Spec.ClusterName, b.Spec.StoreName = "other", f.createStore(mainStore, "volume://backups").Name
	create(f.t, b)
	b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: complete, Reason: "Running", LastTransitionTime: metav1.Now()}}
	updateStatus(f.t, b)
	return b
}

// wantExpiryIn checks status.expiryTime. Zero means that it is absent.
func (f *clusterFixture) wantExpiryIn(r *v1alpha1.EtcdRestore, want time.Duration) {
	f.t.Helper()
	expiry := r.Status.ExpiryTime
	if (expiry == nil) != (want == 0) || expiry != nil && (expiry.Sub(f.Observer.Now())-want).Abs() > 45*time.Second {
		f.t.Fatalf("EtcdRestore %s expires at %v, want %s after %s", r.Name, expiry, want, f.Observer.Now())
	}
}
