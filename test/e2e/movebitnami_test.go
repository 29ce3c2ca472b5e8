//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The names of the release in the documentation.
const (
	oldRelease  = "my-release"
	oldName     = "my-release-etcd"
	oldHeadless = "my-release-etcd-headless"
)

// Flags for Helm that select variants of testdata/bitnami.
const (
	withFastReadiness  = "--set=readinessProbe.initialDelaySeconds=0,readinessProbe.periodSeconds=3"
	withoutPersistence = "--set=persistence.enabled=false"
	withoutAuth        = "--set=auth.rbac.create=false"
	withoutHook        = "--set=preUpgradeJob.enabled=false"
	// likeHelm3 merges a release into objects that others have changed. Helm 4 would report a conflict.
	likeHelm3 = "--server-side=false"
)

// bitnamiMove is a move from a release of testdata/bitnami to the cluster demo.
type bitnamiMove struct {
	*cluster
	chart string
	// root is empty without authentication.
	root   etcdUser
	source *clientv3.Client
	// written is the revision of the key /app/swapped, which has the value "old".
	written int64
}

func bitnamiChart() string { return testEnv.repoPath("test/e2e/testdata/bitnami") }

// newBitnamiMove installs a chart, and creates the users if it has a root password.
func newBitnamiMove(t *testing.T, chart string, flags ...string) *bitnamiMove {
	t.Helper()
	m := &bitnamiMove{cluster: &cluster{newNamespace(t), "demo"}, chart: chart}
	m.runHelm(append([]string{"install", oldRelease, chart}, flags...)...)
	m.waitForStatefulSet(oldName, 3)
	address, secret := m.portForward(oldName+"-0", clientPort), &corev1.Secret{}
	if !slices.Contains(flags, withoutAuth) {
		m.read(oldName, secret)
		m.root = etcdUser{"root", string(secret.Data["etcd-root-password"])}
		addUsers(t, m.login(address, nil, etcdUser{}), m.root, appUser)
	}
	m.source = m.login(address, nil, m.root)
	written, err := m.source.Put(callContext(t), "/app/swapped", "old")
	must(t, err)
	m.written = written.Header.Revision
	return m
}

// writeParentChart returns the path of a chart that has testdata/bitnami as a subchart, as the charts of APISIX and Milvus do.
func writeParentChart(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.CopyFS(filepath.Join(dir, "charts", "etcd"), os.DirFS(bitnamiChart())))
	chart := "{apiVersion: v2, name: parent, version: 1.0.0, dependencies: [{name: etcd, version: 0.1.0, condition: etcd.enabled}]}"
	must(t, os.WriteFile(filepath.Join(dir, "Chart.yaml"), []byte(chart), 0o600))
	return dir
}

func (ns *namespace) tryHelm(args ...string) (string, error) {
	return tryCommand(testEnv.repoPath("bin/helm"), append(args, "--kubeconfig", testEnv.kubeconfig, "-n", ns.name)...)
}

func (ns *namespace) runHelm(args ...string) {
	ns.t.Helper()
	if out, err := ns.tryHelm(args...); err != nil {
		ns.t.Fatalf("helm %v: %v\n%s", args, err, out)
	}
}

func (m *bitnamiMove) command(flags ...string) []string {
	return append([]string{"import", oldName, "--into", m.name}, flags...)
}

// runFailing runs a plugin command that must fail, and returns its output.
func (m *bitnamiMove) runFailing(args ...string) string {
	m.t.Helper()
	out, err := m.pluginCommand(longContext(m.t), args...).CombinedOutput()
	if m.t.Logf("%s", out); err == nil {
		m.t.Fatalf("kubectl quorate %v succeeds", args)
	}
	return string(out)
}

// moveAndWrite moves the release, and then gives /app/swapped the value "new", which the source never has.
func (m *bitnamiMove) moveAndWrite() {
	m.t.Helper()
	m.t.Log(m.runPlugin(m.command("--yes")...))
	m.writeToTarget()
}

func (m *bitnamiMove) writeToTarget() {
	m.t.Helper()
	m.waitForReady()
	must(m.t, errorOf(m.login(m.portForward(m.memberName(0), clientPort), nil, m.root).Put(callContext(m.t), "/app/swapped", "new")))
}

// interruptWhileStopping kills the move after it has scaled the source to zero, and waits until the old pods are gone.
func (m *bitnamiMove) interruptWhileStopping() {
	m.t.Helper()
	m.killPluginWhen("the source is stopping", checkScaledToZero(m.key(oldName)), m.command("--yes")...)
	m.waitForStatefulSet(oldName, 0)
}

func checkScaledToZero(key client.ObjectKey) func(context.Context) error {
	return func(ctx context.Context) error {
		set := &appsv1.StatefulSet{}
		if err := testEnv.Get(ctx, key, set); err != nil {
			return err
		}
		if *set.Spec.Replicas > 0 {
			return errors.New("it is not scaled to zero")
		}
		return nil
	}
}

// listReadyAddresses returns the addresses to which a Service leads.
func (ns *namespace) listReadyAddresses(ctx context.Context, service string) (addresses []string, _ error) {
	list := &discoveryv1.EndpointSliceList{}
	err := testEnv.List(ctx, list, client.InNamespace(ns.name), client.MatchingLabels{discoveryv1.LabelServiceName: service})
	for _, slice := range list.Items {
		for _, endpoint := range slice.Endpoints {
			if ptr.Deref(endpoint.Conditions.Ready, true) {
				addresses = append(addresses, endpoint.Addresses...)
			}
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses), err
}

// assertOldNamesServeTarget checks that the old Services lead only to the cluster, and that new pods read its data by their names
// and by that of a single old pod.
func (m *bitnamiMove) assertOldNamesServeTarget(podPrefix string) {
	m.t.Helper()
	service := &corev1.Service{}
	m.read(m.name+"-client", service)
	eventually(m.t, mediumTimeout, "the old Services lead only to the cluster", func(ctx context.Context) error {
		members, membersErr := m.listReadyAddresses(ctx, service.Name)
		old, oldErr := m.listReadyAddresses(ctx, oldName)
		headless, headlessErr := m.listReadyAddresses(ctx, oldHeadless)
		if !slices.Equal(old, members) || !slices.Equal(headless, []string{service.Spec.ClusterIP}) {
			return fmt.Errorf("they lead to %v and %v; the cluster is at %v and %s", old, headless, members, service.Spec.ClusterIP)
		}
		return errors.Join(membersErr, oldErr, headlessErr)
	})
	for i, host := range []string{oldName, oldName + "-2." + oldHeadless} {
		assertContains(m.t, m.runPodToCompletion(m.newPlaintextClientPod(fmt.Sprint(podPrefix, i), host, "get", "/app/swapped")), "value: new")
	}
}

// deleteOldData follows the last step of docs/after-move.md, which comes after the StatefulSet is gone.
func (m *bitnamiMove) deleteOldData(page *docPage) {
	m.t.Helper()
	m.waitForDeletion(&appsv1.StatefulSet{Name: oldName})
	page.runIn(m.t.TempDir(), page.findBlock("kubectl delete pvc"))
}

// assertRootPasswordKept checks that the chart's Secret exists, and has the password.
func (m *bitnamiMove) assertRootPasswordKept() {
	m.t.Helper()
	secret := &corev1.Secret{}
	if m.read(oldName, secret); string(secret.Data["etcd-root-password"]) != m.root.password {
		m.t.Errorf("the Secret has %q", secret.Data)
	}
}
