//go:build envtest

package controllers

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// TestOrphansAreAdopted verifies that an EtcdCluster adopts its objects after it is deleted with --cascade=orphan and
// applied again. A Service without Quorate's annotations is not adopted.
func TestOrphansAreAdopted(t *testing.T) {
	t.Parallel()
	c := createCluster(t, nil)
	o := newTestOperator("system/a")
	o.settle(t, c)
	objects := []client.Object{&appsv1.StatefulSet{}, &corev1.Service{}, &corev1.Secret{}}
	uids := map[string]string{}
	for i, name := range []string{"demo", "demo-client", "demo-member-tls"} {
		get(t, keyIn(c, name), objects[i])
		uids[name] = string(objects[i].GetUID())
	}
	// envtest has no garbage collector, so the test orphans the objects itself.
	orphanObjects(t, c)
	remove(t, c)
	o.reconcile(t, c)
	recreated := &v1alpha1.EtcdCluster{Namespace: c.Namespace, Name: c.Name, Spec: c.Spec}
	create(t, recreated)
	o.settle(t, recreated)
	wantWALCertificate(t, recreated)
	for i, name := range []string{"demo", "demo-client", "demo-member-tls"} {
		get(t, keyIn(c, name), objects[i])
		owner := metav1.GetControllerOf(objects[i])
		if string(objects[i].GetUID()) != uids[name] || owner == nil || owner.UID != recreated.UID {
			t.Errorf("%s was recreated, or has the wrong owner %+v", name, owner)
		}
	}

	service := objects[1].(*corev1.Service)
	service.OwnerReferences, service.Annotations = nil, nil
	update(t, service)
	wantCondition(t, o.settle(t, recreated).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.NameTaken), "Service/demo-client")
}

// orphanObjects removes the owner references from the objects in a cluster's namespace.
func orphanObjects(t *testing.T, c *v1alpha1.EtcdCluster) {
	t.Helper()
	for _, list := range []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.ServiceList{}, &corev1.SecretList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	} {
		listInto(t, list, client.InNamespace(c.Namespace))
		items, err := meta.ExtractList(list)
		if err != nil {
			t.Fatal(err)
		}
		for _, item := range items {
			o := item.(client.Object)
			o.SetOwnerReferences(nil)
			update(t, o)
		}
	}
}
