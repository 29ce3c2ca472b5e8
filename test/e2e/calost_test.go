//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestAuthoritiesLost verifies recovery after all Secrets of a cluster are deleted. The members keep serving, and the
// operator reports that it cannot reach them. The steps that its condition recommends recover the cluster with all data.
func TestAuthoritiesLost(t *testing.T) {
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	keys := c.writeKeys("before", 20)
	ns.unprotectCAs(caSecretNames...)
	if err := testEnv.DeleteAllOf(callContext(t), &corev1.Secret{}, client.InNamespace(ns.name), client.MatchingLabels(resource.Selector(c.name))); err != nil {
		t.Fatal(err)
	}
	c.waitForStalled(string(reason.CertificateAuthorityLost), "The operator's certificate is lost", "rotate-ca", "spec.hibernated")
	c.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionUnknown, "")

	kubectl(t, "-n", ns.name, "annotate", "etcd/demo", v1alpha1.AnnotationRotateCA+"=lost")
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Hibernated = true })
	c.waitForHibernated()
	c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Hibernated = false })
	c.assertConverged(c.waitForReady())
	keys.verify()
}
