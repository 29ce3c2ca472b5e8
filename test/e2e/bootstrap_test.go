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

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// TestLateMember: one pod starts long after the others. Before the grant all
// wait for it; after the grant the others form the cluster and it joins.
func TestLateMember(t *testing.T) {
	t.Parallel()
	t.Run("before the grant", lateBeforeGrant)
	t.Run("after the grant", lateAfterGrant)
}

func lateBeforeGrant(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	quota := s.limitMembers(2)
	c := s.etcd("demo", 3, modest)
	late := c.waitStalled(v1alpha1.ReasonQuotaExceeded, "2 of 3 pods are up", "exceeded quota", "ResourceQuota", "annotate --overwrite statefulset demo retry=")
	if late.Status.Bootstrap != nil || late.Status.ClusterID != "" {
		t.Errorf("with a member missing there is a bootstrap %+v of cluster %q", late.Status.Bootstrap, late.Status.ClusterID)
	}
	s.remove(quota)
	s.wakeStatefulSets()
	c.waitReady()
	c.oneCluster()
}

func lateAfterGrant(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	op := s.operator(diesAt("before:AuthorizeVolumes"))
	c := s.etcd("demo", 3, modest, operatedBy(op.identity()))
	op.awaitDeath()
	granted := c.await("is granted", hasBootstrap)
	op.stop()
	quota := s.limitMembers(2)
	s.remove(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: c.member(2)}}, client.GracePeriodSeconds(0))
	op.heal()
	c.await("has formed without its last member", func(o *v1alpha1.EtcdCluster) error {
		if o.Status.ClusterID == "" || o.Status.Quorum != "2/3" {
			return fmt.Errorf("cluster %q, quorum %q", o.Status.ClusterID, o.Status.Quorum)
		}
		return nil
	})
	keys := c.writeWith(c.dial(c.member(0)), "early", 10)
	s.remove(quota)
	s.wakeStatefulSets()
	done := c.waitReady()
	if bootstrap := done.Status.Bootstrap; bootstrap != nil && bootstrap.Token != granted.Status.Bootstrap.Token {
		promise.Broken(t, "the bootstrap's token is %s, it was %s", bootstrap.Token, granted.Status.Bootstrap.Token)
	}
	keys.verifyWith(c.dial(c.member(2)))
	c.oneCluster()
}

// modest makes members ask for an amount of memory that a quota can count.
func modest(c *v1alpha1.EtcdCluster) {
	c.Spec.PodTemplate.Resources.Requests = corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("256Mi"),
	}
}

// limitMembers authorizes that many modest members, and beside them an operator,
// which asks for less.
func (s *space) limitMembers(members int64) *corev1.ResourceQuota {
	s.t.Helper()
	return s.limit("members", memoryFor(members))
}

// limit makes a ResourceQuota, and waits until it is in force.
func (s *space) limit(name string, hard corev1.ResourceList) *corev1.ResourceQuota {
	s.t.Helper()
	return s.enforce(&corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.ResourceQuotaSpec{Hard: hard}})
}

func (s *space) enforce(quota *corev1.ResourceQuota) *corev1.ResourceQuota {
	s.t.Helper()
	s.create(quota)
	eventually(s.t, short, "the quota is in force", func(ctx context.Context) error {
		if err := world.Get(ctx, s.key(quota.Name), quota); err != nil {
			return err
		}
		if len(quota.Status.Hard) == 0 {
			return errors.New("it has no status yet")
		}
		return nil
	})
	return quota
}

// wakeStatefulSets makes their controller, which tries less and less often,
// look again at once, in the way that the message of QuotaExceeded advises.
func (s *space) wakeStatefulSets() {
	s.t.Helper()
	modify(s, "demo", &appsv1.StatefulSet{}, func(set *appsv1.StatefulSet) {
		metav1.SetMetaDataAnnotation(&set.ObjectMeta, "retry", rand.String(6))
	})
}

// memoryFor is what that many modest members and an operator request.
func memoryFor(members int64) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceRequestsMemory: *resource.NewQuantity((members*256+128)<<20, resource.BinarySI)}
}

func hasBootstrap(o *v1alpha1.EtcdCluster) error {
	if o.Status.Bootstrap == nil {
		return errors.New("there is no grant")
	}
	return nil
}

// oneCluster checks that every member answers as the same cluster, that the
// record and all claims say so too, and that all hold the same keys.
func (c *cluster) oneCluster() {
	c.t.Helper()
	o := c.waitReady()
	for _, m := range c.members() {
		client := c.dial(m)
		if id := c.clusterID(client); id != o.Status.ClusterID {
			promise.Broken(c.t, "%s is a member of cluster %s, the record says %s", m, id, o.Status.ClusterID)
		}
		if n := len(c.voters(client)); n != int(o.Spec.Replicas) {
			c.t.Errorf("%s knows %d voters, not %d", m, n, o.Spec.Replicas)
		}
	}
	c.volumesMarked(o)
	c.writeWith(c.client(), "one", 5).verify()
	c.sameEverywhere()
}

// TestDiskLostAtBootstrap: volumes are lost after the grant and before any quorum
// existed, while one member has started on its own. All are wiped, whoever dies
// in the midst of it, and the cluster is bootstrapped under a fresh token.
func TestDiskLostAtBootstrap(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	op := s.operator(diesAt("before:AuthorizeVolumes"))
	c := s.etcd("demo", 3, modest, operatedBy(op.identity()))
	op.awaitDeath()
	first := c.await("is granted", hasBootstrap).Status.Bootstrap
	op.stop()

	quota := s.limitMembers(1)
	c.loseVolume(1)
	c.loseVolume(2)
	op.change(diesAt("before:DiscardBootstrap"))
	op.start()
	c.await("has one member started, and no quorum", startedAlone)
	s.remove(quota)
	s.wakeStatefulSets()
	op.awaitDeath()
	op.stop()
	op.change(diesAt("before:ForgetBootstrap"))
	op.start()
	op.awaitDeath()
	op.heal()

	done := c.waitReady()
	if bootstrap := done.Status.Bootstrap; bootstrap != nil && bootstrap.Token == first.Token {
		promise.Broken(t, "the cluster was bootstrapped under the token %s, which was granted to a lost volume", first.Token)
	}
	c.oneCluster()
}

// startedAlone returns an error unless member 0 was authorized and has started.
func startedAlone(o *v1alpha1.EtcdCluster) error {
	for _, m := range o.Status.Members {
		if m.Name == "demo-0" && m.ID != "" && o.Status.ClusterID == "" {
			return nil
		}
	}
	return fmt.Errorf("cluster %q, members %+v", o.Status.ClusterID, o.Status.Members)
}

// loseVolume deletes a member's claim, with its volume, and its pod.
func (c *cluster) loseVolume(ordinal int) {
	c.t.Helper()
	claim := &corev1.PersistentVolumeClaim{}
	c.read(c.claim(ordinal), claim)
	pod := c.pod(c.member(ordinal))
	c.remove(claim)
	c.remove(pod, client.GracePeriodSeconds(0))
	c.gone(claim)
	eventually(c.t, medium, "the volume "+claim.Spec.VolumeName+" is gone", func(ctx context.Context) error {
		err := world.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, &corev1.PersistentVolume{})
		if apierrors.IsNotFound(err) {
			return nil
		}
		return fmt.Errorf("it is there (%w)", err)
	})
}
