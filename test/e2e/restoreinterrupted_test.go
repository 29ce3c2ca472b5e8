//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestRestoreInterrupted verifies that an in-place restore completes once, with the backup's data, when the operator
// crashes between its steps or when the Job's pod and a member's pod are killed. Deleting the EtcdRestore just before
// the new volumes are authorized rolls it back. TestCrashSweep covers a crash at each write.
func TestRestoreInterrupted(t *testing.T) {
	tier.Declare(t, 322*tier.Seconds, tier.FaultyOperator)
	t.Parallel()
	for _, point := range []string{"after:BeginRestore", "after:SupersedeVolumes", "after:SwitchEpoch", "after:RecreateStatefulSet", "before:CompleteRestore"} {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			ns := newNamespace(t)
			op := ns.installOperator()
			c, keys, lastRevision := ns.createBackedUpCluster(op)
			op.stop()
			op.configure(withCrashAt(point))
			op.start()
			r := c.createRestore("first", "back")
			op.waitForCrash()
			op.restartWithoutCrash()
			r.waitForComplete()
			c.assertRestored(keys, lastRevision)
		})
	}
	t.Run("pods", func(t *testing.T) {
		t.Parallel()
		ns := newNamespace(t)
		c, keys, lastRevision := ns.createBackedUpCluster(ns.installOperator())
		r := c.createRestore("first", "back")
		// The pod that has verified a small backup keeps it, to send it to the new members.
		c.killPodWhen("the Job's", client.MatchingLabels{batchv1.JobNameLabel: "back-proof"},
			func(o *v1alpha1.EtcdCluster) bool { return o.Status.Record.Restore != nil })
		c.killPodWhen("the member's", client.MatchingLabels{v1alpha1.LabelCluster: c.name, "app.kubernetes.io/component": "member"},
			func(o *v1alpha1.EtcdCluster) bool {
				return o.Status.Record.Epoch == 2 && o.Status.Record.Bootstrap != nil
			})
		r.waitForComplete()
		c.assertRestored(keys, lastRevision)
	})
	t.Run("rolled back", func(t *testing.T) {
		t.Parallel()
		ns := newNamespace(t)
		op := ns.installOperator()
		c, keys, _ := ns.createBackedUpCluster(op)
		id := c.object().Status.ClusterID
		op.stop()
		op.configure(withCrashAt("before:AuthorizeVolumes")) // crash at every start, so that the restore cannot complete before the rollback
		op.start()
		c.createRestore("first", "back")
		op.waitForCrash()
		kubectl(t, "-n", ns.name, "delete", "etcdrestore", "back")
		op.restartWithoutCrash()
		c.waitFor("is rolled back", func(o *v1alpha1.EtcdCluster) error {
			if o.Status.ClusterID != id || o.Status.Record.Restore != nil {
				return fmt.Errorf("it is %s with %+v", o.Status.ClusterID, o.Status.Record.Restore)
			}
			return nil
		})
		c.waitForReady()
		keys.verify()
		eventually(t, longTimeout, "only the volume from before is left", func(context.Context) error {
			if pvcs := c.pvcAnnotations(); len(pvcs) != 1 || pvcs["data-demo-0"] == nil || pvcs["data-demo-0"][v1alpha1.AnnotationSuperseded] != "" {
				return fmt.Errorf("the PVCs are %v", pvcs)
			}
			return nil
		})
	})
}

// createBackedUpCluster creates a single-member cluster, backs it up, and then writes more keys. It returns the keys
// in the backup.
func (ns *namespace) createBackedUpCluster(op *operator) (c *cluster, keys *keySet, lastRevision int64) {
	ns.t.Helper()
	ns.create(newBackupPVC(), newPVCStore())
	c = ns.createReadyCluster("demo", 1, withOperator(op.identity()))
	keys = c.writeKeys("before", 10)
	c.createBackup("first", pvcStore).waitForComplete()
	c.writeKeys("later", 5)
	return c, keys, c.revision()
}

// killPodWhen force-deletes one pod with the labels, as soon as it exists and the predicate holds.
func (c *cluster) killPodWhen(description string, labels client.MatchingLabels, predicate func(*v1alpha1.EtcdCluster) bool) {
	c.t.Helper()
	eventually(c.t, longTimeout, description+" pod is killed", func(ctx context.Context) error {
		pods := &corev1.PodList{}
		if err := testEnv.List(ctx, pods, client.InNamespace(c.namespace.name), labels); err != nil {
			return err
		}
		if len(pods.Items) == 0 || !predicate(c.object()) {
			return fmt.Errorf("there are %d pods, and the status is %+v", len(pods.Items), c.object().Status.Record.Intent)
		}
		return client.IgnoreNotFound(testEnv.Delete(ctx, &pods.Items[0], client.GracePeriodSeconds(0)))
	})
}
