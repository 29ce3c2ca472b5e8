//go:build e2e

package e2e

import (
	"context"
	"errors"
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestRevisionsNeverRepeat verifies promise 12 for each of the three forks. Each one loses writes that a client has
// seen. That client's watch must fail, and its lock must not match that of a later owner.
func TestRevisionsNeverRepeat(t *testing.T) {
	tier.Declare(t, 90*tier.Seconds, tier.Kubelets)
	t.Parallel()
	t.Run("backup", func(t *testing.T) {
		t.Parallel()
		ns := newNamespace(t)
		ns.create(newBackupPVC(), newPVCStore())
		c := ns.createReadyCluster("demo", 1)
		c.writeKeys("before", 5)
		original := c.object().Status.ClusterID
		c.createBackup("first", pvcStore).waitForComplete()

		lock := c.takeLock(0)
		c.createRestore("first", "back").waitForComplete()
		c.assertForked(original, "back", lock)

		// This cluster has only the backup, which knows nothing of the restore or of its revisions.
		lock = c.takeLock(0)
		ns.createReadyCluster("again", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "first"})).assertForked(original, "again", lock)
	})
	t.Run("survivor", testRevisionsAcrossSurvivor)
}

// testRevisionsAcrossSurvivor recovers from a member that lags, below a kube-apiserver that keeps running.
func testRevisionsAcrossSurvivor(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("store", 3)
	original, ids := c.object().Status.ClusterID, memberIDs(c.object())
	ns.create(ns.newAPIServerSecret(), c.newAPIServerPod())
	clientset := clientsetFor(t, ns.waitForAPIServer())
	informer := startInformer(t, informers.NewSharedInformerFactory(clientset, 0).Core().V1().ConfigMaps().Informer())
	createAndExpect := func(name string, want map[string]string) {
		t.Helper()
		createConfigMapIn(t, clientset, name)
		eventually(t, longTimeout, "the informer is current after "+name, func(context.Context) error { return informer.checkConfigMaps(want) })
	}
	createAndExpect("kept", map[string]string{"kept": ""})
	c.takeLock(0) // The survivor now has all earlier writes.

	releaseSurvivor := c.stopMember(0)
	createAndExpect("lost", map[string]string{"kept": "", "lost": ""})
	lock := c.takeLock(1)
	releaseFirst, releaseSecond := c.stopMember(1), c.stopMember(2)
	releaseSurvivor()
	c.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, "QuorumLost")
	recovery := c.createSurvivorRestore("back", func(r *v1alpha1.EtcdRestore) {
		r.Spec.LostMembers = []string{ids[c.memberName(1)], ids[c.memberName(2)]}
	})
	c.waitForRestoreReason(recovery, "RecoveringFromSurvivor", "have stopped")
	releaseFirst()
	releaseSecond()
	c.waitForRestoreReason(recovery, "Complete")

	c.assertForked(original, "back", lock)
	createAndExpect("new", map[string]string{"kept": "", "new": ""})
}

// takeLock writes the key "lock" through one member, and returns the revision by which the owner recognizes it.
func (c *cluster) takeLock(ordinal int) int64 {
	c.t.Helper()
	put, err := c.dial(c.memberName(ordinal)).Put(callContext(c.t), "lock", "")
	must(c.t, err)
	return put.Header.Revision
}

// assertForked checks the cluster's new timeline, and that the lost revision oldLock means nothing in it.
func (c *cluster) assertForked(parent, requester string, oldLock int64) {
	c.t.Helper()
	got, etcd := c.waitForReady().Status.Timeline, c.client()
	if got == nil || got.ID != c.clusterID(etcd) || got.ID == parent || got.Lineage != parent || !slices.Equal(got.Ancestors, []string{parent}) ||
		got.Request.Name != requester || got.ForkRevision >= oldLock {
		c.t.Errorf("%s forked timeline %s before revision %d, but status.timeline is %+v", requester, parent, oldLock, got)
	}
	if newLock := c.takeLock(0); newLock <= oldLock {
		promise.Broken(c.t, "%s: the revision went back from %d to %d", requester, oldLock, newLock)
	}
	if resp := <-etcd.Watch(callContext(c.t), "lock", clientv3.WithRev(oldLock+1)); !errors.Is(resp.Err(), rpctypes.ErrCompacted) {
		promise.Broken(c.t, "%s: a watch that resumes after revision %d gets %d events and the error %v", requester, oldLock, len(resp.Events), resp.Err())
	}
	swap, err := etcd.Txn(callContext(c.t)).If(clientv3.Compare(clientv3.ModRevision("lock"), "=", oldLock)).Then(clientv3.OpDelete("lock")).Commit()
	must(c.t, err)
	if swap.Succeeded {
		promise.Broken(c.t, "%s: the former owner released the lock of a later one", requester)
	}
}
