//go:build e2e

package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// serverSide is Helm 4's default only until a release was upgraded with likeHelm3.
const serverSide = "--server-side=true"

// TestMovedSourceStaysDown verifies that Helm cannot revert a move, that each documented way on and back still works, and that --yes
// does not give up an old etcd that has accepted writes. TestMovePolicy in test/api has the other kinds of updates.
func TestMovedSourceStaysDown(t *testing.T) {
	tier.Declare(t, 105*tier.Seconds, tier.Helm)
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"undo and uninstall": testUndoAndUninstall, "subchart": testSubchartAfterRefusal, "without volumes": testScaledSourceWithoutVolumes,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func testUndoAndUninstall(t *testing.T) {
	m := newHelmMove(t, true)
	m.move()
	m.assertRedeploymentsRefused()

	// docs/move.md has these steps to return to the old data.
	target := m.object()
	m.remove(target)
	m.waitForDeletion(target)
	updateObject(m.namespace, "old", &appsv1.StatefulSet{}, func(set *appsv1.StatefulSet) {
		set.Annotations[v1alpha1.AnnotationMovedTo] = strings.Replace(set.Annotations[v1alpha1.AnnotationMovedTo], `,"open":true`, "", 1)
	})
	t.Log(m.runPlugin(m.command("--undo", "--yes")...))
	m.runHelm("upgrade", oldRelease, m.chart, serverSide, "--force-conflicts")
	m.writeToSource()

	m.name = "second"
	m.move()
	m.runHelm("uninstall", oldRelease, "--wait")
	m.applyText(m.runPlugin(m.command("--print-old-names")...))
	m.assertServicesLeadToTarget()
}

// testSubchartAfterRefusal follows the steps for a subchart and for GitOps, although an upgrade has failed before.
func testSubchartAfterRefusal(t *testing.T) {
	m := newHelmMove(t, true)
	m.move()
	m.assertRefused("upgrade", oldRelease, m.chart, likeHelm3)

	kubectl(t, "-n", m.namespace.name, "annotate", "service", "old", "old-client", "helm.sh/resource-policy=keep")
	m.runHelm("upgrade", oldRelease, m.chart, "--set=enabled=false")
	m.waitForDeletion(&appsv1.StatefulSet{Name: "old"})
	m.applyText(m.runPlugin(m.command("--print-old-names")...))
	m.assertServicesLeadToTarget()

	// A revert in Git creates the StatefulSet again, which the policy cannot see. The clients still stay with the new cluster.
	out, _ := m.tryHelm("upgrade", oldRelease, m.chart, "--set=enabled=true", serverSide, "--force-conflicts")
	assertContains(t, out, "point the Service back")
	m.assertServicesLeadToTarget()
}

// testScaledSourceWithoutVolumes starts the source through its scale subresource, which only the operator's report covers.
func testScaledSourceWithoutVolumes(t *testing.T) {
	m := newHelmMove(t, false)
	m.move()
	m.assertRefused("upgrade", oldRelease, m.chart, serverSide, "--force-conflicts")

	kubectl(t, "-n", m.namespace.name, "scale", "statefulset/old", "--replicas=1")
	m.writeToSource()
	m.waitForCondition(v1alpha1.ConditionOldNamesBroken, metav1.ConditionTrue, string(reason.OldNamesBroken), `StatefulSet "old"`)
	m.assertServicesLeadToTarget()

	out := m.runPluginWithExitCode(exit.NotConfirmed, m.command("--yes")...)
	m.waitForStatefulSet("old", 1)
	_, advised, _ := strings.Cut(out, "lose those writes: ")
	t.Log(out, m.runPrinted(strings.TrimSpace(advised)))
	m.waitForStatefulSet("old", 0)
	m.assertRefused("upgrade", oldRelease, m.chart, serverSide, "--force-conflicts")
}

// helmMove is a move from a Helm release of testdata/plain-etcd.yaml, which also runs on the embedded Kubernetes.
type helmMove struct {
	*cluster
	chart string
}

func newHelmMove(t *testing.T, hasVolumes bool) *helmMove {
	t.Helper()
	m := &helmMove{cluster: &cluster{newNamespace(t), "demo"}, chart: t.TempDir()}
	manifests := strings.Replace(m.readPlainEtcd(), "  serviceName: old\n", "  serviceName: old\n  replicas: 1\n", 1)
	if !hasVolumes {
		manifests, _, _ = strings.Cut(manifests, "  volumeClaimTemplates:")
		manifests += "      volumes: [{name: data, emptyDir: {}}]\n"
	}

	must(t, errors.Join(
		os.Mkdir(filepath.Join(m.chart, "templates"), 0o700),
		os.WriteFile(filepath.Join(m.chart, "Chart.yaml"), []byte("{apiVersion: v2, name: etcd, version: 1.0.0}"), 0o600),
		os.WriteFile(filepath.Join(m.chart, "values.yaml"), []byte("enabled: true"), 0o600),
		os.WriteFile(filepath.Join(m.chart, "templates", "etcd.yaml"), []byte("{{ if .Values.enabled }}\n"+manifests+"{{ end }}"), 0o600),
	))
	m.runHelm("install", oldRelease, m.chart)
	m.writeToSource()
	return m
}

func (m *helmMove) command(flags ...string) []string {
	return append([]string{"import", "old", "--into", m.name}, flags...)
}

func (m *helmMove) move() {
	m.t.Helper()
	m.t.Log(m.runPlugin(m.command("--yes")...))
	m.waitForReady()
	m.waitForStatefulSet("old", 0)
}

func (m *helmMove) writeToSource() {
	m.t.Helper()
	m.waitForStatefulSet("old", 1)
	must(m.t, errorOf(m.login(m.portForward("old-0", clientPort), nil, etcdUser{}).Put(callContext(m.t), "/app/key", "")))
}

func (m *helmMove) assertRedeploymentsRefused() {
	m.t.Helper()
	m.assertRefused("upgrade", oldRelease, m.chart, serverSide, "--force-conflicts")
	m.assertRefused("upgrade", oldRelease, m.chart, likeHelm3)
	m.assertRefused("upgrade", oldRelease, m.chart, likeHelm3, "--force-replace")
	m.assertRefused("rollback", oldRelease, "1", likeHelm3)
}

// assertRefused runs Helm, and checks that the source stays down, and that the Services still lead to the target.
func (m *helmMove) assertRefused(args ...string) {
	m.t.Helper()
	out, err := m.tryHelm(args...)
	set := &appsv1.StatefulSet{}
	if m.read("old", set); err == nil || *set.Spec.Replicas != 0 {
		promise.Broken(m.t, "helm %v has started the old etcd: %v\n%s", args, err, out)
	}

	assertContains(m.t, out, "docs/after-move.md", v1alpha1.LabelReplacedBy+"-")
	m.assertServicesLeadToTarget()
}

func (m *helmMove) assertServicesLeadToTarget() {
	m.t.Helper()
	for _, name := range []string{"old-client", "old"} {
		service := &corev1.Service{}
		m.read(name, service)

		// The headless Service has an EndpointSlice instead, except on the embedded Kubernetes, whose loopback addresses a slice rejects.
		selector := service.Spec.Selector
		hasSlice := service.Spec.ClusterIP == corev1.ClusterIPNone && len(selector) == 0
		selectsTarget := selector[v1alpha1.LabelCluster] == m.name && selector["app"] == ""
		if !hasSlice && !selectsTarget || service.Labels[v1alpha1.LabelReplacedBy] != m.name {
			m.t.Fatalf("the Service %s selects %v, and has the labels %v", name, selector, service.Labels)
		}
	}
}
