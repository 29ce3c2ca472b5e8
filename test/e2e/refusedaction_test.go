//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestRefusedActionStopsNothing: a change of the spec needs a pod that a ResourceQuota does not
// allow, and a restore a Job. The conditions say so, a member that is lost meanwhile is replaced, and the change is
// made once the quota is raised. Then larger volumes are refused, and a lost member still gets one of the former size.
func TestRefusedActionStopsNothing(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	c := s.readyEtcd("demo", 3)
	w := c.writer("")
	quota := &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Name: "pods"},
		Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{
			corev1.ResourcePods: resource.MustParse("4"), // members and writer
			"count/jobs.batch":  resource.MustParse("0"),
		}},
	}
	s.enforce(quota)
	s.create(&corev1.ResourceQuota{ // early: it counts only once Kubernetes has written its status
		ObjectMeta: metav1.ObjectMeta{Name: "storage"},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourceRequestsStorage: resource.MustParse("50Gi")}},
	})
	s.awaitDryRun(s.gatedPod("any", replacement{}), "exceeded quota")
	refused := c.restoreFrom("", "back", func(r *v1alpha1.EtcdRestore) {
		r.Spec.Backup = &v1alpha1.RestoreSource{Store: &v1alpha1.BackupStore{URL: "volume://data-demo-0"}, File: "data/member/snap/db"}
	}).says("QuotaExceeded", "The Job that verifies the backup", "count/jobs.batch")
	c.loseAndAwaitAnother(0)
	count := int64(5000)
	c.change(func(o *v1alpha1.EtcdCluster) { o.Spec.Etcd.SnapshotCount = &count })
	c.waitStalled("QuotaExceeded", "exceeded quota: pods", "is still replaced")
	c.loseAndAwaitAnother(1)
	w.progress(50)
	s.remove(refused)
	s.gone(refused)
	s.remove(quota)
	c.settled(c.waitReady())

	c.change(func(o *v1alpha1.EtcdCluster) { o.Spec.Storage.Size = new(resource.MustParse("100Gi")) })
	c.waitStalled("QuotaExceeded", "cannot be expanded to 100Gi", "exceeded quota: storage")
	c.loseAndAwaitAnother(2)
	w.progress(50)
	w.verify(c.client())
}

// loseAndAwaitAnother loses the volume of one of three members, and waits until another member votes in its place.
func (c *cluster) loseAndAwaitAnother(ordinal int) {
	c.t.Helper()
	name := c.member(ordinal)
	before := memberIDs(c.object())[name]
	c.loseVolume(ordinal)
	c.awaitAnother(name, before)
}

// awaitAnother waits until one of three members votes under a new ID.
func (c *cluster) awaitAnother(name, before string) {
	c.t.Helper()
	c.await("has another member in place of "+name, func(o *v1alpha1.EtcdCluster) error {
		if id := memberIDs(o)[name]; id == "" || id == before || o.Status.Quorum != "3/3" {
			return fmt.Errorf("it is %q, quorum %s", id, o.Status.Quorum)
		}
		return nil
	})
}
