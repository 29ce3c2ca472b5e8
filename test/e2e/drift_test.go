//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestDrift verifies that deleted objects are re-created and modified objects are reverted, without restarting a
// member. A lost CA of a formed cluster is never replaced, and restoring its Secret resolves the problem.
func TestDrift(t *testing.T) {
	tier.Declare(t, 85*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	op := ns.installOperator(withFlag("--secret-interval=1s"))
	c := ns.createReadyCluster("demo", 3, withOperator(op.identity()))
	id, pods, keys := c.waitForReady().Status.ClusterID, c.pods(), c.writeKeys("before", 5)
	for _, object := range []client.Object{
		&appsv1.StatefulSet{Name: "demo"},
		&corev1.Service{Name: "demo-peers"},
		&corev1.Service{Name: "demo-client"},
		&policyv1.PodDisruptionBudget{Name: "demo"},
		&networkingv1.NetworkPolicy{Name: "demo"},
		&corev1.Secret{Name: "demo-member-tls"},
		&corev1.Secret{Name: "demo-operator-tls"},
		&corev1.Secret{Name: "demo-client-tls"},
	} {
		ns.assertRecreated(object)
	}
	c.assertEditsReverted()
	c.waitForReady()
	for name, p := range c.pods() {
		if pods[name].UID != p.UID {
			t.Errorf("repairing objects re-created pod %s", name)
		}
	}
	for _, caSecretName := range []string{"demo-peer-ca", "demo-client-ca", "demo-control-ca"} {
		c.assertCANotReplaced(caSecretName)
	}
	if current := c.waitForReady().Status.ClusterID; current != id {
		promise.Broken(t, "the cluster is %s, it was %s", current, id)
	}
	keys.verify()
}

// assertRecreated deletes an object, orphaning its dependents, and waits until it is re-created.
func (ns *namespace) assertRecreated(o client.Object) {
	ns.t.Helper()
	ns.read(o.GetName(), o)
	uid := o.GetUID()
	ns.remove(o, client.PropagationPolicy(metav1.DeletePropagationOrphan))
	eventually(ns.t, mediumTimeout, fmt.Sprintf("%T %s comes back", o, o.GetName()), func(ctx context.Context) error {
		live := o.DeepCopyObject().(client.Object)
		if err := testEnv.Get(ctx, ns.key(o.GetName()), live); err != nil {
			return err
		}
		if live.GetUID() == uid {
			return errors.New("it is still the old one")
		}
		return nil
	})
}

// assertEditsReverted edits one field in each kind of object and waits until the operator reverts it.
func (c *cluster) assertEditsReverted() {
	c.t.Helper()
	assertReverted(c, "demo-client", &corev1.Service{},
		func(o *corev1.Service) { o.Spec.Ports[0].Port = 2390 },
		func(o *corev1.Service) bool { return o.Spec.Ports[0].Port == clientPort })
	assertReverted(c, "demo-peers", &corev1.Service{},
		func(o *corev1.Service) { o.Spec.PublishNotReadyAddresses = false },
		func(o *corev1.Service) bool { return o.Spec.PublishNotReadyAddresses })
	assertReverted(c, "demo", &policyv1.PodDisruptionBudget{},
		func(o *policyv1.PodDisruptionBudget) { one := intstr.FromInt32(1); o.Spec.MinAvailable = &one },
		func(o *policyv1.PodDisruptionBudget) bool { return o.Spec.MinAvailable.IntValue() == 2 })
	assertReverted(c, "demo", &networkingv1.NetworkPolicy{},
		func(o *networkingv1.NetworkPolicy) {
			o.Spec.Ingress = append(o.Spec.Ingress, networkingv1.NetworkPolicyIngressRule{})
		},
		func(o *networkingv1.NetworkPolicy) bool {
			return !slices.ContainsFunc(o.Spec.Ingress, func(r networkingv1.NetworkPolicyIngressRule) bool {
				return len(r.From)+len(r.Ports) == 0 // an empty rule allows all sources and ports
			})
		})
	assertReverted(c, "demo", &appsv1.StatefulSet{},
		func(o *appsv1.StatefulSet) { delete(o.Labels, v1alpha1.LabelCluster) },
		func(o *appsv1.StatefulSet) bool { return o.Labels[v1alpha1.LabelCluster] == "demo" })
}

// assertReverted mutates an object and waits until isDesired holds again.
func assertReverted[T client.Object](c *cluster, name string, o T, mutate func(T), isDesired func(T) bool) {
	c.t.Helper()
	updateObject(c.namespace, name, o, mutate)
	if isDesired(o) {
		c.t.Fatalf("the change of %T %s changes nothing", o, name)
	}
	eventually(c.t, mediumTimeout, fmt.Sprintf("%T %s is reverted", o, name), func(ctx context.Context) error {
		if err := testEnv.Get(ctx, c.key(name), o); err != nil {
			return err
		}
		if !isDesired(o) {
			return errors.New("the edit is still present")
		}
		return nil
	})
}

// assertCANotReplaced deletes a CA Secret, checks that the operator reports the loss and creates no new CA, and
// restores the Secret.
func (c *cluster) assertCANotReplaced(name string) {
	c.t.Helper()
	secret := &corev1.Secret{}
	c.read(name, secret)
	original := secret.DeepCopy()
	c.unprotectCAs(name)
	c.remove(secret)
	c.waitForCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionFalse, string(reason.CertificateAuthorityLost), name, "See condition Ready")
	c.waitForStalled(string(reason.CertificateAuthorityLost), name)
	if err := testEnv.Get(callContext(c.t), c.key(name), &corev1.Secret{}); !apierrors.IsNotFound(err) {
		c.t.Errorf("a formed cluster has a new CA %s (%v)", name, err)
	}
	c.waitForClientAccepted(c.portForward(c.memberName(0), clientPort), c.clientTLS()) // the cluster keeps serving without the CA Secret
	original.ResourceVersion, original.UID = "", ""
	c.create(original)
	c.waitForCondition(v1alpha1.ConditionCertificatesValid, metav1.ConditionTrue, "")
}
