//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestAuthoritiesLost: somebody deletes all Secrets of a cluster. Its members serve
// on, the operator cannot reach them any more, and says so; the way out that it names
// brings the cluster back with all data.
func TestAuthoritiesLost(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	op := s.operator(flag("--secret-interval=1s"))
	c := s.readyEtcd("demo", 3, operatedBy(op.identity()))
	keys := c.write("before", 20)
	if err := world.DeleteAllOf(bounded(t), &corev1.Secret{}, client.InNamespace(s.name), client.MatchingLabels(resource.Selector(c.name))); err != nil {
		t.Fatal(err)
	}
	c.waitStalled(v1alpha1.ReasonCertificateAuthorityLost, "The operator's certificate is lost", "rotate-ca", "spec.hibernated")
	c.waitCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionUnknown, "")

	kubectl(t, "-n", s.name, "annotate", "etcd/demo", v1alpha1.AnnotationRotateCA+"=lost")
	c.change(func(o *v1alpha1.EtcdCluster) { o.Spec.Hibernated = true })
	c.asleep()
	c.change(func(o *v1alpha1.EtcdCluster) { o.Spec.Hibernated = false })
	c.settled(c.waitReady())
	keys.verify()
}
