//go:build envtest

package api

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/version"
)

// oldRelease has the objects of an etcd as its deployment applies them.
var oldRelease = map[string]string{
	"statefulset/old": `---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: old}, spec: {replicas: 3, serviceName: old-headless, selector: {matchLabels: {app: old}},
  template: {metadata: {labels: {app: old}}, spec: {containers: [{name: etcd, image: etcd}]}}}}`,
	"service/old": `---
{apiVersion: v1, kind: Service, metadata: {name: old}, spec: {selector: {app: old}, ports: [{port: 2379}]}}`,
	"service/old-headless": `---
{apiVersion: v1, kind: Service, metadata: {name: old-headless}, spec: {clusterIP: None, selector: {app: old}, ports: [{port: 2379}]}}`,
}

// movePatches are the changes of a move to the objects of oldRelease, without the label.
var movePatches = map[string]string{
	"statefulset/old": `{"replicas": 0}`,
	"service/old": `{"selector": {"app": null, "app.kubernetes.io/component": "member", "etcd.quorate.dev/cluster": "demo", ` +
		`"etcd.quorate.dev/serving": "true"}}`,
	"service/old-headless": `{"selector": null}`,
}

// TestMovePolicy verifies that no way to deploy the old release reverts a move, and that the policy blocks nothing else.
// TestMovedSourceStaysDown in test/e2e runs the plugin and Helm against it.
func TestMovePolicy(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a second kube-apiserver, and waits for it to load the policy")
	}
	useEmptyServer(t) // The policy needs neither the CRDs nor the operator.
	mustKubectl(t, "", "apply", "-f", filepath.Join(repoRoot, "config", "crd", "policy", "protect_moves.yaml"))
	probe := newMovedRelease(t)
	waitUntil(t, "the policy is loaded", func() bool {
		_, ok := probe.try(oldRelease["statefulset/old"], "apply", "--dry-run=server", "-f", "-")
		return !ok
	})

	t.Run("deployments", testRedeployments)
	t.Run("changes of a selector", testSelectorChanges)
	t.Run("message", testMoveRefusalMessage)
	t.Run("other updates", testUpdatesAfterMove)
	t.Run("scale subresource", testScaleAfterMove)
	t.Run("without the label", testMoveWithoutLabel)
	t.Run("undo", testUndoOfMove)
	t.Run("deletions", testDeletionsAfterMove)
}

// movedRelease is a namespace with oldRelease after a move.
type movedRelease struct {
	*testing.T
	namespace string
}

func newMovedRelease(t *testing.T) movedRelease {
	t.Helper()
	r := movedRelease{t, createNamespace(t, "moved")}
	for object, manifest := range oldRelease {
		r.run(manifest, "apply", "-f", "-")
		r.patchAsImport(object, `"demo"`, movePatches[object])
	}
	return r
}

func (r movedRelease) try(stdin string, args ...string) (string, bool) {
	return kubectl(r.T, stdin, append(args, "-n", r.namespace)...)
}

func (r movedRelease) run(stdin string, args ...string) string {
	r.Helper()
	return mustKubectl(r.T, stdin, append(args, "-n", r.namespace)...)
}

// patchAsImport takes the label's value and the patch of the spec as JSON.
func (r movedRelease) patchAsImport(object, label, spec string) {
	r.Helper()
	patch := fmt.Sprintf(`{"metadata": {"labels": {%q: %s}}, "spec": %s}`, v1alpha1.LabelReplacedBy, label, spec)
	r.run("", "patch", object, "--type=merge", "--field-manager="+v1alpha1.CreatedByPlugin, "-p", patch)
}

// requireRefused verifies that the policy refuses a command, which neither changes nor recreates the object. It returns the output.
func (r movedRelease) requireRefused(object, stdin string, args ...string) string {
	r.Helper()
	before := r.run("", "get", object, "-o", "json")
	out, ok := r.try(stdin, args...)
	if ok || !strings.Contains(out, "(Forbidden)") || !strings.Contains(out, "quorate-protect-moves") {
		r.Errorf("kubectl %s on %s is not refused:\n%s", args, object, out)
	}
	if after := r.run("", "get", object, "-o", "json"); after != before {
		r.Errorf("kubectl %s has changed %s:\n%s", args, object, after)
	}
	return out
}

func testRedeployments(t *testing.T) {
	r := newMovedRelease(t)
	for object, manifest := range oldRelease {
		for _, command := range []string{
			"apply", "apply --force", "apply --server-side --force-conflicts",
			"replace", // This drops the label in the same update.
		} {
			r.requireRefused(object, manifest, append(strings.Fields(command), "-f", "-")...)
		}
	}

	withDefaultReplicas := strings.Replace(oldRelease["statefulset/old"], "replicas: 3, ", "", 1)
	r.requireRefused("statefulset/old", withDefaultReplicas, "replace", "-f", "-")
}

func testSelectorChanges(t *testing.T) {
	r := newMovedRelease(t)
	patch := func(selector string) []string {
		return []string{"patch", "service/old", "--type=merge", "-p", `{"spec": {"selector": ` + selector + `}}`}
	}

	r.requireRefused("service/old", "", patch(`{"app.kubernetes.io/component": "etcd"}`)...)
	r.run("", patch(`{"etcd.quorate.dev/cluster": "restored"}`)...)
	r.run("", patch("null")...)
}

// testMoveRefusalMessage follows the message for each object.
func testMoveRefusalMessage(t *testing.T) {
	const guide = "docs/after-move.md"
	_, err := os.Stat(filepath.Join(repoRoot, guide))
	mustSucceed(t, err)

	r := newMovedRelease(t)
	for object, manifest := range oldRelease {
		out := r.requireRefused(object, manifest, "replace", "-f", "-")
		_, lift, found := strings.Cut(out, "first run: kubectl ")
		if !found || !strings.Contains(out, version.FileURL(guide)) || !strings.Contains(out, `EtcdCluster "demo"`) {
			t.Fatalf("the refusal lacks the cluster, the guide or the command: %s", out)
		}

		mustKubectl(t, "", strings.Fields(lift)...)
		r.run(manifest, "apply", "-f", "-")
	}
}

func testUpdatesAfterMove(t *testing.T) {
	r := newMovedRelease(t)
	for _, command := range []string{
		"set image statefulset/old etcd=etcd:newer",
		"rollout restart statefulset/old",
		"annotate service old old-headless helm.sh/resource-policy=keep",
		"label statefulset/old service/old team=a",
		`patch service/old -p {"spec":{"type":"LoadBalancer"}}`,
		`patch service/old --subresource=status --type=merge -p {"status":{"loadBalancer":{"ingress":[{"hostname":"etcd.example.com"}]}}}`,
		`patch statefulset/old --subresource=status --type=merge -p {"status":{"replicas":3}}`,
	} {
		r.run("", strings.Fields(command)...)
	}
	r.run(strings.Replace(oldRelease["statefulset/old"], "replicas: 3", "replicas: 0", 1), "apply", "-f", "-")
}

// testScaleAfterMove shows what the policy cannot see, and the operator reports. The Services stay protected, and the source can be stopped.
func testScaleAfterMove(t *testing.T) {
	r := newMovedRelease(t)
	r.run("", "scale", "statefulset/old", "--replicas=1")
	r.run("", "annotate", "statefulset/old", "note=runs")
	for object, manifest := range oldRelease {
		r.requireRefused(object, manifest, "apply", "-f", "-")
	}
	r.run("", "patch", "statefulset/old", "-p", `{"spec": {"replicas": 0}}`)
}

// testMoveWithoutLabel stands for a move by an earlier release, whose objects have no labels at all.
func testMoveWithoutLabel(t *testing.T) {
	r := newMovedRelease(t)
	for object, manifest := range oldRelease {
		r.patchAsImport(object, "null", "{}")
		r.run(manifest, "apply", "-f", "-")
	}

	// A label that arrives with the update does not count, and one on a Service that is not redirected yet blocks no other change.
	label := fmt.Sprintf(`"metadata": {"labels": {%q: "demo"}}`, v1alpha1.LabelReplacedBy)
	r.run("", "patch", "statefulset/old", "-p", `{`+label+`, "spec": {"replicas": 5}}`)
	r.run("", "patch", "service/old", "-p", `{`+label+`}`)
	r.run("", "annotate", "service/old", "note=unchanged")
}

func testUndoOfMove(t *testing.T) {
	r := newMovedRelease(t)
	r.patchAsImport("statefulset/old", "null", `{"replicas": 3}`)
	r.patchAsImport("service/old-headless", "null", `{"selector": {"app": "old"}}`)

	// A client that sends no field manager is not taken for the plugin.
	service := &corev1.Service{}
	mustSucceed(t, server.client.Get(t.Context(), client.ObjectKey{Namespace: r.namespace, Name: "old"}, service))
	service.Spec.Selector = map[string]string{"app": "old"}
	if err := server.client.Update(t.Context(), service); !apierrors.IsForbidden(err) {
		t.Errorf("the update returns %v", err)
	}
}

// testDeletionsAfterMove needs the garbage collector, which updates an object to remove its finalizer.
func testDeletionsAfterMove(t *testing.T) {
	startControllerManager(t)
	for _, cascade := range []string{"background", "foreground", "orphan"} {
		newMovedRelease(t).run("", "delete", "statefulset,service", "--all", "--cascade="+cascade, "--timeout=2m")
	}

	r := newMovedRelease(t)
	mustKubectl(t, "", "delete", "namespace", r.namespace, "--timeout=2m")
	if err := server.client.Get(t.Context(), client.ObjectKey{Namespace: r.namespace, Name: "old"}, &appsv1.StatefulSet{}); !apierrors.IsNotFound(err) {
		t.Errorf("reading the StatefulSet returns %v", err)
	}
}
