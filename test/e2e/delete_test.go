//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestDelete verifies that volumes outlive the EtcdCluster by default, and that the same manifest finds its data
// again. With whenDeleted: Delete, the volumes are deleted.
func TestDelete(t *testing.T) {
	tier.Declare(t, 37*tier.Seconds)
	t.Parallel()
	t.Run("retain", testDeleteRetainsVolumes)
	t.Run("delete", testDeleteRemovesVolumes)
	t.Run("applied again at once", testRecreateImmediately)
}

// testRecreateImmediately re-creates an EtcdCluster while its old pod is terminating. The new StatefulSet cannot
// create its pod yet, and each failure doubles its backoff.
func testRecreateImmediately(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 1)
	keys := c.writeKeys("before", 5)
	setFinalizers := func(finalizers string) {
		kubectl(t, "-n", ns.name, "patch", "pod", c.memberName(0), "--type=merge", "-p", `{"metadata":{"finalizers":`+finalizers+`}}`)
	}
	setFinalizers(`["quorate.dev/test"]`)
	kubectl(t, "-n", ns.name, "delete", "etcd", c.name)
	sts := &appsv1.StatefulSet{Namespace: ns.name, Name: c.name}
	ns.waitForDeletion(sts)
	c = ns.createCluster("demo", 1)
	for n := range 40 {
		eventually(t, mediumTimeout, "the new StatefulSet is requeued", func(ctx context.Context) error {
			return testEnv.Patch(ctx, sts, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{"try":"%d"}}}`, n)))
		})
	}
	setFinalizers("null")
	c.waitForReady()
	keys.verify()
}

func testDeleteRetainsVolumes(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	before := c.waitForReady()
	c.waitForPVCsMarked(before)
	volumes, keys, oldTLS := c.volumeNames(), c.writeKeys("before", 10), c.clientTLS()
	c.delete()
	for pvc, volume := range volumes {
		live := &corev1.PersistentVolumeClaim{}
		ns.read(pvc, live)
		if live.Spec.VolumeName != volume || live.DeletionTimestamp != nil {
			t.Errorf("PVC %s is bound to %s, was to %s, deletion %v", pvc, live.Spec.VolumeName, volume, live.DeletionTimestamp)
		}
	}
	for _, name := range []string{"demo-member-tls", "demo-operator-tls", "demo-client-tls", "demo-wal-tls"} {
		ns.waitForDeletion(&corev1.Secret{Name: name})
	}
	after := ns.createReadyCluster("demo", 3).waitForReady()
	if after.Status.ClusterID != before.Status.ClusterID {
		promise.Broken(t, "the cluster is %s, it was %s", after.Status.ClusterID, before.Status.ClusterID)
	}
	keys.verify()
	c.waitForClientAccepted(c.portForward(c.memberName(0), clientPort), oldTLS) // a client certificate from before the deletion is still valid
	c.assertSingleCluster()
}

func testDeleteRemovesVolumes(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 1, withWhenDeleted(v1alpha1.RetentionDelete))
	c.waitForPVCsMarked(c.waitForReady())
	volumes := c.volumeNames()
	c.delete()
	eventually(t, mediumTimeout, "PVCs, volumes and Secrets are gone", func(ctx context.Context) error {
		for pvc, volume := range volumes {
			if err := testEnv.Get(ctx, ns.key(pvc), &corev1.PersistentVolumeClaim{}); !apierrors.IsNotFound(err) {
				return fmt.Errorf("PVC %s: %w", pvc, err)
			}
			if err := testEnv.Get(ctx, client.ObjectKey{Name: volume}, &corev1.PersistentVolume{}); !apierrors.IsNotFound(err) {
				return fmt.Errorf("volume %s: %w", volume, err)
			}
		}
		return ns.checkNoSecrets(ctx, "demo")
	})
}

// checkNoSecrets returns an error while there are Secrets of the cluster.
func (ns *namespace) checkNoSecrets(ctx context.Context, cluster string) error {
	list := &corev1.SecretList{}
	if err := testEnv.List(ctx, list, client.InNamespace(ns.name), client.MatchingLabels{v1alpha1.LabelCluster: cluster}); err != nil {
		return err
	}
	if len(list.Items) > 0 {
		return fmt.Errorf("Secret %s still exists", list.Items[0].Name)
	}
	return nil
}

// TestUninstall verifies that clusters keep serving after the operator and its RBAC objects are removed, and that they
// and their namespace can still be deleted.
func TestUninstall(t *testing.T) {
	tier.Declare(t, 39*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator()
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	other := ns.createReadyCluster("other", 1, withOperator(op.identity()))
	op.uninstall()
	c.writeKeysWith(c.dial(c.memberName(0)), "alone", 5).verify()
	c.deletePod(c.memberName(1))
	c.assertHashesEqual()
	c.delete()
	ns.waitForDeletion(&corev1.Service{Name: "demo-client"})
	// The second cluster still exists when its namespace is deleted.
	other.object()
	nsObject := &corev1.Namespace{Name: ns.name}
	if err := testEnv.Delete(callContext(t), nsObject); err != nil {
		t.Fatal(err)
	}
	eventually(t, longTimeout, "the namespace is gone", func(ctx context.Context) error {
		err := testEnv.Get(ctx, client.ObjectKeyFromObject(nsObject), nsObject)
		switch {
		case apierrors.IsNotFound(err):
			return nil
		case err != nil:
			return err
		}
		return fmt.Errorf("it is %s: %+v", nsObject.Status.Phase, nsObject.Status.Conditions)
	})
}
