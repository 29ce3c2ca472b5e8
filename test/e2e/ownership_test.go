//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestNameTaken verifies that the operator never modifies an object that has a required name but that it does not own.
// The condition names the object, and the cluster starts once the object is deleted.
func TestNameTaken(t *testing.T) {
	tier.Declare(t, 44*tier.Seconds, tier.Promise)
	t.Parallel()
	ns := newNamespace(t)
	label := map[string]string{"app": "theirs"}
	for cluster, foreignObject := range map[string]client.Object{
		"a": &corev1.Service{
			Name: "a-client", Labels: label,
			Spec: corev1.ServiceSpec{Selector: label, Ports: []corev1.ServicePort{{Port: 80}}},
		},
		"b": &corev1.Secret{
			Name: "b-peer-ca", Labels: label, StringData: map[string]string{"theirs": "yes"},
		},
		"c": &appsv1.StatefulSet{
			Name: "c", Labels: label,
			Spec: appsv1.StatefulSetSpec{
				Replicas: new(int32), Selector: &metav1.LabelSelector{MatchLabels: label},
				Template: corev1.PodTemplateSpec{
					Labels: label,
					Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "theirs", SecurityContext: restrictedSecurityContext()}}},
				},
			},
		},
	} {
		t.Run(cluster, func(t *testing.T) {
			t.Parallel()
			testNameConflict(&namespace{t, ns.name}, cluster, foreignObject)
		})
	}
}

func testNameConflict(ns *namespace, name string, foreignObject client.Object) {
	ns.t.Helper()
	kind := strings.TrimPrefix(fmt.Sprintf("%T", foreignObject), "*v1.")
	ns.create(foreignObject)
	c := ns.createCluster(name, 1)
	c.waitForStalled("NameTaken", kind+"/"+foreignObject.GetName(), "another name")
	live := foreignObject.DeepCopyObject().(client.Object)
	ns.read(foreignObject.GetName(), live)
	if live.GetGeneration() != foreignObject.GetGeneration() || live.GetUID() != foreignObject.GetUID() ||
		live.GetLabels()["app"] != "theirs" || len(live.GetOwnerReferences()) > 0 {
		ns.t.Errorf("the user's %s was changed: %+v", kind, live)
	}
	ns.remove(foreignObject)
	c.waitForReady()
}

// TestSecondOperator verifies that only one of two operators manages a cluster, even when that operator is down and
// work is pending, until the annotation assigns the cluster to the second one. Only a kubelet gives a pod the host name
// by which an Event names its operator.
func TestSecondOperator(t *testing.T) {
	tier.Declare(t, 18*tier.Seconds, tier.Promise, tier.Kubelets)
	t.Parallel()
	ns, otherNS := newNamespace(t), newNamespace(t)
	first := ns.installOperator()
	c := ns.createReadyCluster("demo", 3, withOperator(first.identity()))
	// Without the annotation, status.operator alone determines the managing operator.
	c.update(func(o *v1alpha1.EtcdCluster) { delete(o.Annotations, v1alpha1.AnnotationOperator) })
	before, pods := c.waitForReady(), c.pods()
	second := otherNS.installOperator(withWatchNamespace(ns.name))
	c.waitForOtherOperatorEvent(second)
	first.stop()

	service := &corev1.Service{}
	ns.read("demo-client", service)
	ns.remove(service)
	c.scaleTo(1)
	second.restart() // a restart makes the operator reconcile every cluster
	c.waitForOtherOperatorEvent(second)
	if err := testEnv.Get(callContext(t), ns.key("demo-client"), &corev1.Service{}); !apierrors.IsNotFound(err) {
		t.Errorf("an operator that is not in charge repaired the cluster (%v)", err)
	}
	if n := len(c.pods()); n != 3 {
		t.Errorf("an operator that is not in charge scaled the cluster: it has %d pods", n)
	}
	if got := c.object().Status.Operator; got != first.identity() {
		t.Errorf("status.operator is %q", got)
	}

	c.update(withOperator(second.identity()))
	after := c.waitFor("is taken over and repaired", func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Operator != second.identity() {
			return fmt.Errorf("%s is in charge", o.Status.Operator)
		}
		return checkReady(o)
	})
	eventually(t, mediumTimeout, "the Service is back", func(ctx context.Context) error {
		return testEnv.Get(ctx, ns.key("demo-client"), &corev1.Service{})
	})
	if after.Status.ClusterID != before.Status.ClusterID {
		promise.Broken(t, "the cluster is %s, it was %s", after.Status.ClusterID, before.Status.ClusterID)
	}
	c.assertConverged(after)
	for name, p := range c.pods() {
		if pods[name].UID != p.UID {
			t.Errorf("handing the cluster over re-created pod %s", name)
		}
	}
}

// waitForOtherOperatorEvent waits until the operator's current pod has reported that another operator manages the cluster.
func (c *cluster) waitForOtherOperatorEvent(op *operator) {
	c.t.Helper()
	eventually(c.t, mediumTimeout, op.identity()+" reports the other operator", func(ctx context.Context) error {
		pod, err := op.runningPod(ctx)
		if err != nil {
			return err
		}
		list := &corev1.EventList{}
		if err := testEnv.List(ctx, list, inNamespace(c.namespace), involvingObject(c.name)); err != nil {
			return err
		}
		for _, e := range list.Items {
			if e.Reason == string(reason.OtherOperator) && strings.Contains(e.ReportingInstance, pod.Name) {
				return nil
			}
		}
		return fmt.Errorf("no Event %s of pod %s among %d", reason.OtherOperator, pod.Name, len(list.Items))
	})
}
