//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestReplaceLostVolume verifies that a member is replaced automatically, under the same name and a new ID, without
// affecting other members. The cases are a PVC deleted with its pod, a wiped volume, and a PVC deleted while another
// member is down and its DNS name does not resolve.
func TestReplaceLostVolume(t *testing.T) {
	tier.Declare(t, 97*tier.Seconds, tier.MainPath, tier.Replace)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 5, withSoftSpread)
	keys := c.writeKeys("before", 20)

	c.measureReplacement("PVC and pod deleted", 1, c.identities(), func() { c.deleteVolume(1) })

	before := c.identities()
	release := c.stopMember(2)
	if err := wipeVolume(c.volumeDir(2)); err != nil {
		t.Fatal(err)
	}
	c.measureReplacement("volume emptied", 2, before, release)

	beforeOutage := c.identities()
	release = c.stopMember(4)
	c.deleteVolume(3)
	start := time.Now()
	c.waitFor("is healthy except for the absent member", func(o *v1alpha1.EtcdCluster) error {
		if id := memberIDs(o)[c.memberName(3)]; id == "" || id == beforeOutage.memberIDs[c.memberName(3)] || o.Status.Quorum != "4/5" {
			return fmt.Errorf("%s is %q, quorum %s", c.memberName(3), id, o.Status.Quorum)
		}
		return nil
	})
	t.Logf("PVC and pod deleted beside an absent member: back after %.1f s", time.Since(start).Seconds())
	release()
	o := c.waitForReady()
	if id := memberIDs(o)[c.memberName(4)]; id != beforeOutage.memberIDs[c.memberName(4)] {
		promise.Broken(t, "%s, which was only absent, is %s and was %s", c.memberName(4), id, beforeOutage.memberIDs[c.memberName(4)])
	}
	c.assertConverged(o)
	keys.verify()
}

// withSoftSpread lets members run on any node. Five members on three nodes cannot always return to an even spread,
// because each is bound to its volume's node.
func withSoftSpread(c *v1alpha1.EtcdCluster) {
	c.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		MaxSkew: 1, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.ScheduleAnyway,
		LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{v1alpha1.LabelCluster: c.Name}},
	}}
}

// measureReplacement calls disrupt, waits until the member is replaced, and logs the elapsed time.
func (c *cluster) measureReplacement(description string, ordinal int, before identities, disrupt func()) {
	c.t.Helper()
	disrupt()
	start := time.Now()
	c.waitForReplacement(ordinal, before)
	c.t.Logf("%s: all voters back after %.1f s", description, time.Since(start).Seconds())
}

// TestReplaceCorrupt verifies that a member is replaced under a new ID if its WAL or database is damaged, or if it has
// etcd's CORRUPT alarm. The alarm is cleared with the replacement.
func TestReplaceCorrupt(t *testing.T) {
	tier.Declare(t, 63*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	keys := c.writeKeys("before", 200)
	for ordinal, damage := range []func(string) error{damageWAL, damageDatabase} {
		before := c.identities()
		release := c.stopMember(ordinal)
		if err := damage(c.volumeDir(ordinal)); err != nil {
			t.Fatal(err)
		}
		release()
		c.waitForReplacement(ordinal, before)
	}
	before := c.identities()
	c.raiseCorruptAlarm(2)
	c.waitForReplacement(2, before)
	eventually(t, mediumTimeout, "there is no alarm", func(ctx context.Context) error {
		got, err := c.client().AlarmList(ctx)
		if err == nil && len(got.Alarms) > 0 {
			err = fmt.Errorf("alarms %v", got.Alarms)
		}
		return err
	})
	keys.verify()
	c.writeKeys("after", 5).verify()
	c.assertConverged(c.waitForReady())
}

// raiseCorruptAlarm raises the CORRUPT alarm for one member, as etcd's hash check does.
func (c *cluster) raiseCorruptAlarm(ordinal int) {
	c.t.Helper()
	client := c.client()
	for id, name := range c.voters(client) {
		if name != c.memberName(ordinal) {
			continue
		}
		_, err := etcdserverpb.NewMaintenanceClient(client.ActiveConnection()).Alarm(callContext(c.t), &etcdserverpb.AlarmRequest{
			Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: id, Alarm: etcdserverpb.AlarmType_CORRUPT,
		})
		if err != nil {
			c.t.Fatalf("raise the alarm: %v", err)
		}
		return
	}
	c.t.Fatalf("%s is no voter", c.memberName(ordinal))
}

// TestTerminatingClaim verifies that deleting the PVC of a running pod causes an orderly replacement on a new PVC. The
// only member of a cluster first replicates its data to an additional member.
func TestTerminatingClaim(t *testing.T) {
	tier.Declare(t, 32*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	for name, size := range map[string]int32{"demo": 3, "single": 1} {
		c := ns.createReadyCluster(name, size)
		keys, before, ordinal := c.writeKeys("before", 20), c.identities(), int(size)/2
		c.deletePVC(c.pvcName(ordinal))
		c.waitForReplacement(ordinal, before)
		keys.verify()
		c.assertConverged(c.waitForReady())
	}
}

// TestOldDiskNeverReused verifies that scaling 3 -> 1 -> 3 uses new volumes and new member IDs, even if a user
// retained an old volume and re-created its PVC.
func TestOldDiskNeverReused(t *testing.T) {
	tier.Declare(t, 39*tier.Seconds)
	t.Parallel()
	// The retained volume is bound to its node, which the other new member may occupy.
	c := newNamespace(t).createReadyCluster("demo", 3, withSoftSpread)
	keys := c.writeKeys("before", 20)
	before := c.identities()
	retainedPV := c.retainVolume(2)
	c.scaleTo(1)
	c.assertConverged(c.waitForReady())
	c.update(withPaused(true)) // otherwise the operator would delete the PVC immediately
	c.waitForPaused()
	reboundPVC := c.rebindVolume(2, retainedPV)
	c.update(withPaused(false), withReplicas(3))
	o := c.waitForReady()
	c.assertConverged(o)
	keys.verify()
	current := c.identities()
	for ordinal := 1; ordinal < 3; ordinal++ {
		member, pvc := c.memberName(ordinal), c.pvcName(ordinal)
		if current.memberIDs[member] == before.memberIDs[member] || current.pvcUIDs[pvc] == before.pvcUIDs[pvc] {
			t.Errorf("%s has the ID %s (before: %s) and the PVC %s (before: %s)",
				member, current.memberIDs[member], before.memberIDs[member], current.pvcUIDs[pvc], before.pvcUIDs[pvc])
		}
	}
	if current.pvcUIDs[c.pvcName(2)] == reboundPVC.UID {
		t.Errorf("%s uses the PVC that was put back by hand", c.memberName(2))
	}
}

// retainVolume sets the reclaim policy Retain on a member's volume, so that it outlives its PVC.
func (c *cluster) retainVolume(ordinal int) *corev1.PersistentVolume {
	c.t.Helper()
	pvc, volume := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	c.read(c.pvcName(ordinal), pvc)
	volume.Name = pvc.Spec.VolumeName
	updateClusterScoped(c.t, volume, func() { volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain })
	c.t.Cleanup(func() { // let Kubernetes delete the volume and its data once it is released
		updateClusterScoped(c.t, volume, func() { volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete })
	})
	return volume
}

// rebindVolume creates a PVC with a member's PVC name and binds it to a retained volume.
func (c *cluster) rebindVolume(ordinal int, volume *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	c.t.Helper()
	pvc := &corev1.PersistentVolumeClaim{
		Name: c.pvcName(ordinal), Labels: map[string]string{v1alpha1.LabelCluster: c.name},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: volume.Spec.AccessModes, StorageClassName: &volume.Spec.StorageClassName, VolumeName: volume.Name,
			Resources: corev1.VolumeResourceRequirements{Requests: volume.Spec.Capacity},
		},
	}
	c.waitForDeletion(&corev1.PersistentVolumeClaim{Name: pvc.Name})
	// Reserve the volume by PVC name. Otherwise any other pending PVC could bind it.
	updateClusterScoped(c.t, volume, func() {
		volume.Spec.ClaimRef = &corev1.ObjectReference{Kind: "PersistentVolumeClaim", APIVersion: "v1", Namespace: c.namespace.name, Name: pvc.Name}
	})
	c.create(pvc)
	eventually(c.t, mediumTimeout, "the kept volume is bound again", func(ctx context.Context) error {
		live := &corev1.PersistentVolumeClaim{}
		if err := testEnv.Get(ctx, c.key(pvc.Name), live); err != nil {
			return err
		}
		if live.UID != pvc.UID || live.Status.Phase != corev1.ClaimBound {
			return errors.New("the PVC is not bound")
		}
		return nil
	})
	return pvc
}
