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
)

// TestRestoreInterrupted: the operator dies between the steps of a restore in place (at
// each write: the crash sweep's scenario), the Job's pod and a member's pod are killed on the way; the cluster comes
// back once, with the backup's data. Deleted at the worst moment, the restore takes
// everything back.
func TestRestoreInterrupted(t *testing.T) {
	t.Parallel()
	for _, point := range []string{"after:BeginRestore", "after:SupersedeVolumes", "after:SwitchEpoch", "after:RecreateStatefulSet", "before:CompleteRestore"} {
		t.Run(point, func(t *testing.T) {
			t.Parallel()
			s := newSpace(t)
			op := s.operator()
			c, keys, seen := s.restorable(op)
			op.stop()
			op.change(diesAt(point))
			op.start()
			r := c.restoreFrom("first", "back")
			op.awaitDeath()
			op.heal()
			r.complete()
			c.beganWith(keys, seen)
		})
	}
	t.Run("pods", func(t *testing.T) {
		t.Parallel()
		s := newSpace(t)
		c, keys, seen := s.restorable(s.operator())
		r := c.restoreFrom("first", "back")
		c.killOnce("the Job's", client.MatchingLabels{batchv1.JobNameLabel: "back-send"}, func(*v1alpha1.EtcdCluster) bool { return true })
		c.killOnce("the member's", client.MatchingLabels{v1alpha1.LabelCluster: c.name, "app.kubernetes.io/component": "member"}, func(o *v1alpha1.EtcdCluster) bool { return o.Status.Epoch == 2 && o.Status.Bootstrap != nil })
		r.complete()
		c.beganWith(keys, seen)
	})
	t.Run("taken back", func(t *testing.T) {
		t.Parallel()
		s := newSpace(t)
		op := s.operator()
		c, keys, _ := s.restorable(op)
		id := c.object().Status.ClusterID
		op.stop()
		op.change(diesAt("before:AuthorizeVolumes")) // as often as it starts, so that the restore cannot end before it is taken back
		op.start()
		c.restoreFrom("first", "back")
		op.awaitDeath()
		kubectl(t, "-n", s.name, "delete", "etcdrestore", "back")
		op.heal()
		c.await("is what it was", func(o *v1alpha1.EtcdCluster) error {
			if o.Status.ClusterID != id || o.Status.Restore != nil {
				return fmt.Errorf("it is %s with %+v", o.Status.ClusterID, o.Status.Restore)
			}
			return nil
		})
		c.waitReady()
		keys.verify()
		eventually(t, long, "only the volume from before is left", func(context.Context) error {
			if claims := c.claimAnnotations(); len(claims) != 1 || claims["data-demo-0"] == nil || claims["data-demo-0"][v1alpha1.AnnotationSuperseded] != "" {
				return fmt.Errorf("the claims are %v", claims)
			}
			return nil
		})
	})
}

// restorable is a cluster of one that was backed up, and has gone on since.
func (s *space) restorable(op *operator) (c *cluster, keys *keyspace, seen int64) {
	s.t.Helper()
	s.create(volumeStore())
	c = s.readyEtcd("demo", 1, operatedBy(op.identity()))
	keys = c.write("before", 10)
	c.backup("first", intoVolume).complete()
	c.write("later", 5)
	return c, keys, c.revision()
}

// killOnce kills a pod as soon as there is one, while something holds.
func (c *cluster) killOnce(whose string, labels client.MatchingLabels, when func(*v1alpha1.EtcdCluster) bool) {
	c.t.Helper()
	eventually(c.t, long, whose+" pod is killed", func(ctx context.Context) error {
		pods := &corev1.PodList{}
		if err := world.List(ctx, pods, client.InNamespace(c.space.name), labels); err != nil {
			return err
		}
		if len(pods.Items) == 0 || !when(c.object()) {
			return fmt.Errorf("there are %d pods, and the status is %+v", len(pods.Items), c.object().Status.Intent)
		}
		return client.IgnoreNotFound(world.Delete(ctx, &pods.Items[0], client.GracePeriodSeconds(0)))
	})
}
