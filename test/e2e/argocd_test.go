//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/tier"
)

// TestArgoCD syncs, upgrades and deletes Applications with Argo CD's real controller, which prunes and deletes in the foreground.
func TestArgoCD(t *testing.T) {
	tier.Declare(t, 52*tier.Seconds, tier.ArgoCD)
	t.Parallel()
	crds := testEnv.repoPath("bin/.argocd/crds")
	files := "--filename=" + crds + "/application-crd.yaml," + crds + "/appproject-crd.yaml"
	kubectl(t, "apply", "--server-side", files)
	eventually(t, mediumTimeout, "Argo CD's kinds are served", func(context.Context) error { // kubectl wait fails on a CRD without conditions.
		return errorOf(tryKubectl(t, "get", "applications,appprojects"))
	})
	t.Run("chart", testArgoCDChart)
	t.Run("waves", testArgoCDWaves)
}

// testArgoCDChart tracks by label, and names the Application like the cluster. Argo CD then prunes every object that has
// Quorate's instance label and no owner.
func testArgoCDChart(t *testing.T) {
	c := &cluster{newNamespace(t), "demo"}
	argo := startArgoCD(c.namespace, "label", "health.yaml")
	must(t, os.CopyFS(argo.repository, os.DirFS(testEnv.repoPath("charts/etcd-cluster"))))
	const helm = "helm: {valueFiles: [app.yaml]}"
	values := strings.Replace(readTestdata(t, "cluster-chart.yaml"), "ifNoBackup: StartEmpty, ", "", 1)

	firstCommit := argo.commit(values, helm)
	argo.waitForSync(firstCommit, "Degraded")
	c.runPrinted(readMessage(c.waitForStalled(string(reason.NoBackupFound)), v1alpha1.ConditionStalled).Advice[1].Command)
	argo.waitForSync(firstCommit, "Healthy")
	must(t, checkReady(c.object()))
	keys := c.writeKeysWith(c.waitForUser("app").dial(0), "app", 20)
	(&backup{c.namespace, c.waitForFirstBackup(c.name)}).waitFor(v1alpha1.ConditionComplete)
	before, dataPVC, ca := c.identities(), c.pvcName(0), c.clientTLS().RootCAs

	values = strings.Replace(values, "cluster:", "cluster:\n  etcd: {snapshotCount: 5000}", 1)
	argo.sync(values, helm)
	if c.waitForReady(); c.countRestarted(before) != 1 {
		t.Error("the upgrade has not reached the member")
	}
	if !c.object().HasConsentToStartEmpty() {
		t.Error("Argo CD has removed the first day's annotation")
	}

	argo.deleteApplication()
	c.assertPVCsKept(dataPVC, "demo-backups")
	argo.sync(values, helm)
	keys.verifyWith(c.waitForUser("app").dial(0))
	if !c.clientTLS().RootCAs.Equal(ca) {
		t.Error("the CA was not kept")
	}
}

// testArgoCDWaves has a store's PVC in an earlier wave than its first pod, and lets Argo CD delete it after a backup.
func testArgoCDWaves(t *testing.T) {
	c := &cluster{newNamespace(t), "demo"}
	argo := startArgoCD(c.namespace, "annotation", "health.yaml", "pvc-health.yaml")
	argo.sync(readTestdata(t, "argocd-waves.yaml"), "")
	(&backup{c.namespace, c.waitForFirstBackup("yearly")}).waitFor(v1alpha1.ConditionComplete)
	dataPVC, storePVC := c.pvcName(0), &corev1.PersistentVolumeClaim{}
	c.read("backups", storePVC)
	argo.deleteApplication()
	c.waitForDeletion(storePVC)
	c.assertPVCsKept(dataPVC)
}

// argoCD is an Argo CD of processes on this machine, with one git repository and one Application, demo.
type argoCD struct {
	*namespace
	destination, repository string
}

func startArgoCD(destination *namespace, tracking string, patches ...string) *argoCD {
	t := destination.t
	t.Helper()
	a := &argoCD{newNamespace(t), destination.name, t.TempDir()}
	a.git("init")
	a.applyText(strings.NewReplacer("$DESTINATION", a.destination, "$TRACKING", tracking).Replace(readTestdata(t, "argocd.yaml")))
	for _, patch := range patches {
		kubectl(t, "-n", a.name, "patch", "configmap", "argocd-cm", "--type=merge", "--patch-file", testEnv.repoPath("config/argocd", patch))
	}
	t.Cleanup(func() { // Without the controller, the finalizer would keep the namespace.
		_, _ = tryKubectl(t, "-n", a.name, "patch", "application", "demo", "--type=merge", `--patch={"metadata":{"finalizers":null}}`)
	})
	redis, repoServer := freeport.Port(t), freeport.Port(t)
	a.startProcess("redis", "redis-server", redis, "--bind", "127.0.0.1", "--port", redis, "--save", "")
	a.startProcess("argocd-repo-server", "argocd", repoServer, "--redis=127.0.0.1:"+redis,
		"--address=127.0.0.1", "--port="+repoServer, "--metrics-address=127.0.0.1", "--metrics-port=0", "--loglevel=warn")
	metrics := freeport.Port(t) // The controller serves them on all addresses, and has no flag to change that.
	a.startProcess("argocd-application-controller", "argocd", metrics, "--redis=127.0.0.1:"+redis,
		"--namespace="+a.name, "--repo-server=127.0.0.1:"+repoServer, "--metrics-port="+metrics, "--persist-resource-health", "--loglevel=warn")
	return a
}

// startProcess runs a component until the test ends, and waits until it listens on the port.
func (a *argoCD) startProcess(component, binary, port string, args ...string) {
	a.t.Helper()
	dir := a.t.TempDir()
	cmd, output := exec.CommandContext(a.t.Context(), testEnv.repoPath("bin/.argocd/bin", binary), args...), &strings.Builder{}
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = dir, output, output, shortTimeout
	cmd.Env = []string{
		"PATH=" + testEnv.repoPath("bin") + ":" + os.Getenv("PATH"), "HOME=" + dir, "TMPDIR=" + dir, "KUBECONFIG=" + testEnv.kubeconfig,
		"ARGOCD_BINARY_NAME=" + component, "ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false", "ARGOCD_ASK_PASS_SOCK=ask.sock",
	}
	must(a.t, cmd.Start())
	a.t.Cleanup(func() {
		_ = cmd.Wait()
		_, _ = tryCommand("chmod", "-R", "u+rwx", dir) // The repository server makes its checkouts unreadable.
		if a.t.Failed() {
			a.t.Logf("the log of %s ends with:\n%s", component, output.String()[max(0, output.Len()-6000):])
		}
	})
	eventually(a.t, mediumTimeout, component+" listens", func(ctx context.Context) error {
		connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", "127.0.0.1:"+port)
		if err != nil {
			return err
		}
		return connection.Close()
	})
}

func (a *argoCD) git(args ...string) string {
	a.t.Helper()
	flags := []string{"-C", a.repository, "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}
	return strings.TrimSpace(runCommand(a.t, "git", append(flags, args...)...))
}

// sync commits content as app.yaml, and waits until the Application is synced to that commit and healthy.
func (a *argoCD) sync(content, sourceOptions string) {
	a.t.Helper()
	a.waitForSync(a.commit(content, sourceOptions), "Healthy")
}

// commit commits content as app.yaml, points the Application at that commit, and returns its hash.
func (a *argoCD) commit(content, sourceOptions string) string {
	a.t.Helper()
	must(a.t, os.WriteFile(filepath.Join(a.repository, "app.yaml"), []byte(content), 0o600))
	a.git("add", ".")
	a.git("commit", "--allow-empty", "--message=change")
	commit := a.git("rev-parse", "HEAD")
	a.applyText(fmt.Sprintf(`apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: demo, finalizers: [resources-finalizer.argocd.argoproj.io]}
spec:
  project: default
  source: {repoURL: "file://%s", path: ".", targetRevision: %q, %s}
  destination: {server: "https://kubernetes.default.svc", namespace: %s}
  syncPolicy: {automated: {prune: true, selfHeal: true}}
`, a.repository, commit, sourceOptions, a.destination))
	return commit
}

func (a *argoCD) waitForSync(commit, health string) {
	a.t.Helper()
	eventually(a.t, 2*longTimeout, "the Application is Synced and "+health, func(ctx context.Context) error {
		app := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"}}
		if err := testEnv.Get(ctx, a.key("demo"), app); err != nil {
			return err
		}
		for path, want := range map[string]string{
			"operationState.syncResult.revision": commit, "operationState.phase": "Succeeded",
			"sync.revision": commit, "sync.status": "Synced", "health.status": health,
		} {
			if got, _, _ := unstructured.NestedString(app.Object, strings.Split("status."+path, ".")...); got != want {
				status, _ := yaml.Marshal(app.Object["status"])
				return fmt.Errorf("%s is %q:\n%s", path, got, status)
			}
		}
		return nil
	})
}

func (a *argoCD) deleteApplication() {
	a.t.Helper()
	kubectl(a.t, "-n", a.name, "delete", "application", "demo")
	if left := kubectl(a.t, "-n", a.destination, "get", "etcdclusters,etcdusers,etcdbackupstores,etcdbackupschedules,statefulsets", "-o", "name"); left != "" {
		a.t.Errorf("the Application has left %s", left)
	}
}

func readTestdata(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	must(t, err)
	return string(text)
}
