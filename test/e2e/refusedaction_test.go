//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestRefusedActionStopsNothing verifies that a lost member is still replaced while a ResourceQuota rejects the Job of
// a restore or the extra pod of a spec change. The conditions report the quota, and the change is applied once the
// quota is removed. When a quota rejects larger volumes, a lost member gets a volume of the previous size.
func TestRefusedActionStopsNothing(t *testing.T) {
	tier.Declare(t, 125*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	w := c.startWriter("")
	quota := &corev1.ResourceQuota{
		Name: "pods",
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{
			corev1.ResourcePods: resource.MustParse("4"), // members and writer
			"count/jobs.batch":  resource.MustParse("0"),
		}},
	}
	ns.enforceQuota(quota)
	ns.create(&corev1.ResourceQuota{ // created early, because it is enforced only once Kubernetes has written its status
		Name: "storage",
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourceRequestsStorage: resource.MustParse("50Gi")}},
	})
	ns.waitForDryRun(ns.newGatedPod("any", admissionCase{}), "exceeded quota")
	blockedRestore := c.createRestore("", "back", func(r *v1alpha1.EtcdRestore) {
		r.Spec.Backup = &v1alpha1.BackupSelector{ClaimName: "data-demo-0", File: "data/member/snap/db"}
	}).waitForReason("QuotaExceeded", "The Job that verifies the backup", "count/jobs.batch")
	c.deleteVolumeAndWait(0)
	count := int64(5000)
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Etcd.SnapshotCount = &count })
	c.waitForStalled("QuotaExceeded", "exceeded quota: pods", "is still replaced")
	c.deleteVolumeAndWait(1)
	w.waitForWrites(50)
	ns.remove(blockedRestore)
	ns.waitForDeletion(blockedRestore)
	ns.remove(quota)
	c.assertConverged(c.waitForReady())

	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Storage.Size = resource.MustParse("100Gi") })
	c.waitForStalled("QuotaExceeded", "cannot be expanded to 100Gi", "exceeded quota: storage")
	c.deleteVolumeAndWait(2)
	w.waitForWrites(50)
	w.verify(c.client())
}

// deleteVolumeAndWait deletes the volume of one of three members, and waits until its replacement is a voter.
func (c *cluster) deleteVolumeAndWait(ordinal int) {
	c.t.Helper()
	name := c.memberName(ordinal)
	oldID := memberIDs(c.object())[name]
	c.deleteVolume(ordinal)
	c.waitForNewMemberID(name, oldID)
}

// waitForNewMemberID waits until one of three members votes under a new ID.
func (c *cluster) waitForNewMemberID(name, oldID string) {
	c.t.Helper()
	c.waitFor("has another member in place of "+name, func(o *v1alpha1.EtcdCluster) error {
		if id := memberIDs(o)[name]; id == "" || id == oldID || o.Status.Quorum != "3/3" {
			return fmt.Errorf("it is %q, quorum %s", id, o.Status.Quorum)
		}
		return nil
	})
}
