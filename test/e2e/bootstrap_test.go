//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestLateMember verifies the bootstrap when one pod starts late. Before status.record.bootstrap is recorded, all members
// wait for that pod. Afterwards, the other members form the cluster and the late member joins it.
func TestLateMember(t *testing.T) {
	tier.Declare(t, 37*tier.Seconds)
	t.Parallel()
	t.Run("before the bootstrap is recorded", testLateBeforeBootstrap)
	t.Run("after the bootstrap is recorded", testLateDuringBootstrap)
}

func testLateBeforeBootstrap(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	quota := ns.createMemberQuota(2)
	c := ns.createCluster("demo", 3, withSmallRequests)
	stalledCluster := c.waitForStalled(string(reason.QuotaExceeded),
		"2 of 3 pods are up", "exceeded quota", "ResourceQuota", "annotate --overwrite statefulset.apps demo retry=")
	if stalledCluster.Status.Record.Bootstrap != nil || stalledCluster.Status.ClusterID != "" {
		t.Errorf("with a member missing there is a bootstrap %+v of cluster %q", stalledCluster.Status.Record.Bootstrap, stalledCluster.Status.ClusterID)
	}
	ns.remove(quota)
	ns.requeueStatefulSet()
	c.waitForReady()
	c.assertSingleCluster()
}

func testLateDuringBootstrap(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withCrashAt("before:AuthorizeVolumes"))
	c := ns.createCluster("demo", 3, withSmallRequests, withOperator(op.identity()))
	op.waitForCrash()
	before := c.waitFor("has a bootstrap record", checkBootstrapRecorded)
	op.stop()
	quota := ns.createMemberQuota(2)
	ns.remove(&corev1.Pod{Name: c.memberName(2)}, client.GracePeriodSeconds(0))
	op.restartWithoutCrash()
	c.waitFor("has formed without its last member", func(o *v1alpha1.EtcdCluster) error {
		if o.Status.ClusterID == "" || o.Status.Quorum != "2/3" {
			return fmt.Errorf("cluster %q, quorum %q", o.Status.ClusterID, o.Status.Quorum)
		}
		return nil
	})
	keys := c.writeKeysWith(c.dial(c.memberName(0)), "early", 10)
	ns.remove(quota)
	ns.requeueStatefulSet()
	after := c.waitForReady()
	if bootstrap := after.Status.Record.Bootstrap; bootstrap != nil && bootstrap.Token != before.Status.Record.Bootstrap.Token {
		promise.Broken(t, "the bootstrap's token is %s, it was %s", bootstrap.Token, before.Status.Record.Bootstrap.Token)
	}
	keys.verifyWith(c.dial(c.memberName(2)))
	c.assertSingleCluster()
}

// withSmallRequests sets resource requests on the members, so that a memory quota can limit their number.
func withSmallRequests(c *v1alpha1.EtcdCluster) {
	c.Spec.PodTemplate.Resources.Requests = corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("256Mi"),
	}
}

// createMemberQuota creates a memory quota that allows the given number of members with withSmallRequests, and one
// operator, which requests less.
func (ns *namespace) createMemberQuota(members int64) *corev1.ResourceQuota {
	ns.t.Helper()
	return ns.createQuota("members", memoryForMembers(members))
}

// createQuota creates a ResourceQuota and waits until it is enforced.
func (ns *namespace) createQuota(name string, hard corev1.ResourceList) *corev1.ResourceQuota {
	ns.t.Helper()
	return ns.enforceQuota(&corev1.ResourceQuota{Name: name, Spec: corev1.ResourceQuotaSpec{Hard: hard}})
}

func (ns *namespace) enforceQuota(quota *corev1.ResourceQuota) *corev1.ResourceQuota {
	ns.t.Helper()
	ns.create(quota)
	eventually(ns.t, shortTimeout, "the quota is in force", func(ctx context.Context) error {
		if err := testEnv.Get(ctx, ns.key(quota.Name), quota); err != nil {
			return err
		}
		if len(quota.Status.Hard) == 0 {
			return errors.New("it has no status yet")
		}
		return nil
	})
	return quota
}

// requeueStatefulSet annotates the StatefulSet "demo" so that its controller retries at once instead of backing off.
// The QuotaExceeded message recommends the same command.
func (ns *namespace) requeueStatefulSet() {
	ns.t.Helper()
	updateObject(ns, "demo", &appsv1.StatefulSet{}, func(sts *appsv1.StatefulSet) {
		metav1.SetMetaDataAnnotation(&sts.ObjectMeta, "retry", rand.String(6))
	})
}

// memoryForMembers returns the memory that the given number of members with withSmallRequests and one operator request.
func memoryForMembers(members int64) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceRequestsMemory: *resource.NewQuantity((members*256+128)<<20, resource.BinarySI)}
}

func checkBootstrapRecorded(o *v1alpha1.EtcdCluster) error {
	if o.Status.Record.Bootstrap == nil {
		return errors.New("status.record.bootstrap is not set")
	}
	return nil
}

// assertSingleCluster checks that all members, the status and all PVCs have the same cluster ID, and that all members
// have the same data.
func (c *cluster) assertSingleCluster() {
	c.t.Helper()
	o := c.waitForReady()
	for _, m := range c.memberNames() {
		client := c.dial(m)
		if id := c.clusterID(client); id != o.Status.ClusterID {
			promise.Broken(c.t, "%s is a member of cluster %s, the status has %s", m, id, o.Status.ClusterID)
		}
		if n := len(c.voters(client)); n != int(o.Spec.Replicas) {
			c.t.Errorf("%s knows %d voters, not %d", m, n, o.Spec.Replicas)
		}
	}
	c.waitForPVCsMarked(o)
	c.writeKeysWith(c.client(), "one", 5).verify()
	c.assertHashesEqual()
}

// TestDiskLostAtBootstrap verifies recovery when volumes are lost after the bootstrap is recorded and one member has
// started, but before the first quorum. All volumes are wiped, even if the operator crashes meanwhile, and the cluster
// is bootstrapped with a new token.
func TestDiskLostAtBootstrap(t *testing.T) {
	tier.Declare(t, 38*tier.Seconds, tier.FaultyOperator)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withCrashAt("before:AuthorizeVolumes"))
	c := ns.createCluster("demo", 3, withSmallRequests, withOperator(op.identity()))
	op.waitForCrash()
	firstBootstrap := c.waitFor("has a bootstrap record", checkBootstrapRecorded).Status.Record.Bootstrap
	op.stop()

	quota := ns.createMemberQuota(1)
	c.deleteVolume(1)
	c.deleteVolume(2)
	op.configure(withCrashAt("before:DiscardBootstrap"))
	op.start()
	c.waitFor("has one member started, and no quorum", checkFirstMemberStarted)
	ns.remove(quota)
	ns.requeueStatefulSet()
	op.waitForCrash()
	op.stop()
	op.configure(withCrashAt("before:ForgetBootstrap"))
	op.start()
	op.waitForCrash()
	op.restartWithoutCrash()

	after := c.waitForReady()
	if bootstrap := after.Status.Record.Bootstrap; bootstrap != nil && bootstrap.Token == firstBootstrap.Token {
		promise.Broken(t, "the cluster was bootstrapped under the token %s, which was granted to a lost volume", firstBootstrap.Token)
	}
	c.assertSingleCluster()
}

// checkFirstMemberStarted returns an error unless member 0 was authorized and has started.
func checkFirstMemberStarted(o *v1alpha1.EtcdCluster) error {
	for _, m := range o.Status.Members {
		if m.Name == "demo-0" && m.ID != "" && o.Status.ClusterID == "" {
			return nil
		}
	}
	return fmt.Errorf("cluster %q, members %+v", o.Status.ClusterID, o.Status.Members)
}

// deleteVolume deletes a member's PVC and pod, and waits until the PersistentVolume is deleted.
func (c *cluster) deleteVolume(ordinal int) {
	c.t.Helper()
	pvc := &corev1.PersistentVolumeClaim{}
	c.read(c.pvcName(ordinal), pvc)
	pod := c.pod(c.memberName(ordinal))
	c.deletePVC(pvc.Name)
	c.remove(pod, client.GracePeriodSeconds(0))
	c.waitForDeletion(pvc)
	eventually(c.t, mediumTimeout, "the volume "+pvc.Spec.VolumeName+" is gone", func(ctx context.Context) error {
		err := testEnv.Get(ctx, client.ObjectKey{Name: pvc.Spec.VolumeName}, &corev1.PersistentVolume{})
		if apierrors.IsNotFound(err) {
			return nil
		}
		return fmt.Errorf("it still exists (%w)", err)
	})
}
