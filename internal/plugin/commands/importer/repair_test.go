package importer

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// repairCommand is the operator's advice, which has neither credentials nor --yes.
const repairCommand = "old --into demo"

// redeploy does what `helm upgrade` does to the old release, if no admission policy refuses it.
func (f *fixture) redeploy() {
	f.editSet(func(s *appsv1.StatefulSetSpec) { s.Replicas = new(int32(1)) })
	service, headless := get[corev1.Service](f, "old"), get[corev1.Service](f, "old-headless")
	service.Spec.Selector["app"], service.Spec.Ports[1].TargetPort, headless.Spec.Selector = "etcd", intstr.FromString("client"), map[string]string{"app": "etcd"}
	f.must(f.api.Update(f.Context(), service))
	f.must(f.api.Update(f.Context(), headless))
	slice := &discoveryv1.EndpointSlice{ObjectMeta: named("old-headless-x")}
	slice.Labels = map[string]string{discoveryv1.LabelServiceName: "old-headless", discoveryv1.LabelManagedBy: "endpointslice-controller.k8s.io"}
	f.create(slice)
	f.reconcile()
}

func (f *fixture) requireRepaired() {
	f.Helper()
	if f.requireRedirected(); *get[appsv1.StatefulSet](f, "old").Spec.Replicas != 0 || f.find("old-0", &corev1.Pod{}) {
		f.Error("the source runs")
	}
}

// TestRepair verifies that the repeated command makes a completed move true again, and asks only if writes may be lost.
func TestRepair(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.enableAuth()
	f.create(&corev1.Secret{ObjectMeta: named("own"), Data: map[string][]byte{"key": f.secret.Data[source.BitnamiPasswordKey]}})
	delete(f.secret.Data, source.BitnamiPasswordKey)
	f.must(f.run(importStatefulSet + " --etcd-password-secret own/key"))
	f.stdin = "no\n"

	f.redeploy()
	if f.must(f.run(repairCommand + " --dry-run")); !f.find("old-0", &corev1.Pod{}) {
		t.Error("a dry run stops the source")
	}
	set, slice := get[appsv1.StatefulSet](f, "old"), get[discoveryv1.EndpointSlice](f, "old-headless-moved")
	set.Annotations, slice.Endpoints[0].Addresses = nil, []string{"10.96.0.99"} // as after `kubectl replace`, and a new client Service
	f.must(f.api.Update(t.Context(), set))
	f.must(f.api.Update(t.Context(), slice))
	f.must(f.run(repairCommand))
	f.requireOutput("has accepted no write since the move")
	f.requireRepaired()

	f.redeploy()
	f.disarm()
	f.requireWritable(true)
	plugintest.RequireExitCode(t, f.run(repairCommand), exit.NotConfirmed, "old was not stopped")
	f.requireOutput("old has accepted writes that demo lacks")
	get[corev1.Pod](f, "old-0")
	f.stdin = "yes\n"
	f.must(f.run(repairCommand))
	f.requireRepaired()

	f.redeploy()
	f.must(f.api.Delete(t.Context(), get[appsv1.StatefulSet](f, "old"))) // as when a subchart is disabled
	f.must(f.run(repairCommand))
	f.requireRedirected()
}

// TestRepairAddsLabels repeats the command of a move that an earlier release has made. That needs no consent.
func TestRepairAddsLabels(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.must(f.run(importStatefulSet))
	for _, o := range []client.Object{get[appsv1.StatefulSet](f, "old"), get[corev1.Service](f, "old"), get[corev1.Service](f, "old-headless")} {
		o.SetLabels(nil)
		f.must(f.api.Update(t.Context(), o))
	}

	f.must(f.runAsScript(repairCommand))
	f.requireRepaired()
}

// TestRepairWithoutAnnotation replaces the target by its manifest from Git.
func TestRepairWithoutAnnotation(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.must(f.run(importStatefulSet))
	c := get[v1alpha1.EtcdCluster](f, "demo")
	want := c.Annotations[v1alpha1.AnnotationMovedFrom]
	c.Annotations = nil
	f.must(f.api.Update(t.Context(), c))
	f.redeploy()
	f.must(f.run(repairCommand + " --print-old-names"))
	f.requireOutput("hostname: old-0")
	f.stdin = "no\n"
	plugintest.RequireExitCode(t, f.run(repairCommand), exit.NotConfirmed, "nothing was done")
	f.must(f.run(repairCommand + " --yes"))
	if f.requireRepaired(); get[v1alpha1.EtcdCluster](f, "demo").Annotations[v1alpha1.AnnotationMovedFrom] != want {
		t.Error("the operator does not watch the old names again")
	}
}

// TestRepairTouchesOnlyItsSource lets the StatefulSet or the target be replaced while the command asks.
func TestRepairTouchesOnlyItsSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	for cause, change := range map[string]func(){
		"no longer the source": func() {
			set := get[appsv1.StatefulSet](f, "old")
			f.must(f.api.Delete(t.Context(), set))
			set.ResourceVersion, set.UID = "", ""
			f.create(set)
			plugintest.RequireExitCode(t, f.run(repairCommand+" --yes"), exit.Stalled, "was created after the move")
		},
		"which was deleted": func() { f.must(f.api.Delete(t.Context(), get[v1alpha1.EtcdCluster](f, "demo"))) },
	} {
		f.disarm()
		f.resetKubernetes()
		f.must(f.run(importStatefulSet))
		f.redeploy()
		f.disarm()
		repair := f.startPrompt(repairCommand)
		change()
		plugintest.RequireExitCode(t, repair.answer("y"), exit.Failed, cause)
		if *get[appsv1.StatefulSet](f, "old").Spec.Replicas == 0 || get[corev1.Service](f, "old").Spec.Selector["app"] == "" {
			t.Errorf("%s: the StatefulSet or its Service was changed", cause)
		}
	}
}

// TestPrintOldNames verifies that the manifest is the only output, and needs nothing of the old release.
func TestPrintOldNames(t *testing.T) {
	t.Parallel()
	const args = repairCommand + " --print-old-names"
	f := newFixture(t, "a")
	plugintest.RequireExitCode(t, f.run(args), exit.Failed, "no move has led the Services of old")
	f.must(f.run(importStatefulSet))
	f.must(f.api.Delete(t.Context(), get[appsv1.StatefulSet](f, "old")))
	f.must(f.api.Delete(t.Context(), get[corev1.Service](f, "old")))
	f.must(f.api.Delete(t.Context(), get[corev1.Service](f, "old-headless")))
	f.must(f.run(args))
	f.requireOutput("example.com/internal", "loadBalancerClass: private", "clusterIP: None", "hostname: old-0", "namespace: prod")
	f.requireOutput(v1alpha1.LabelReplacedBy + ": demo")
	if out := fmt.Sprint(f.sess.Out); !strings.HasPrefix(out, "---\n") || strings.Contains(out, "meta.helm.sh") || strings.Count(out, "\nkind: ") != 4 {
		t.Errorf("the output is:\n%s", out)
	}
}
