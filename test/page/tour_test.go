//go:build page

package page

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/apiserver"
	"github.com/quorate/quorate/test/chromium"
)

// TestDocsTour follows docs/how-kubernetes-stores-state.md, and takes its screenshots. A real API server and
// controller manager write the objects.
func TestDocsTour(t *testing.T) {
	const key = "/registry/deployments/default/hello"
	a := startAgent(t, newestLine)
	kubeconfig := startTourKubernetes(t, a.address)
	b := browseTargets(t,
		explorer.ResolvedTarget{Connect: a.connect, Target: explorer.Target{ID: "control-plane", Title: "Control plane", StartPrefix: "/registry/",
			ReadOnly: "This is a control plane's etcd: it is shown, and never changed here."}},
		explorer.ResolvedTarget{Connect: a.connect, Target: explorer.Target{ID: "demo", Title: "demo"}, WAL: a.logs})
	b.EmulateDisplay("light", 1000, 640)
	runKubectl := func(input string, args ...string) {
		cmd := exec.CommandContext(t.Context(), apiserver.Program(t, "kubectl"), append(args, "--kubeconfig", kubeconfig, "--cache-dir", t.TempDir())...)
		cmd.Stdin = strings.NewReader(input)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	runKubectl("", "wait", "--for=create", "serviceaccount/default", "--timeout=2m")
	b.Navigate("control-plane?folder=/registry/")
	b.WaitForText("Live", "namespaces/")
	b.Click("Expand")
	tourPath := filepath.Join("..", "..", "docs", "how-kubernetes-stores-state.md")
	tour, err := os.ReadFile(tourPath)
	plugintest.Must(t, err)
	runKubectl(strings.Split(string(tour), "EOF\n")[1], "apply", "-f", "-")
	runKubectl("", "wait", "--for=jsonpath={.status.replicas}=2", "deployment/hello")
	b.WaitForText("deployments/default/hello", "replicasets/default/hello-", "pods/default/hello-")
	b.saveDocsScreenshot("explorer-changes")

	b.Navigate("control-plane?key=" + key)
	b.WaitForText("last-applied-configuration")
	b.WaitUntil("the syntax is highlighted", `document.querySelector('.cm-line span')`)
	b.saveDocsScreenshot("explorer-key")
	b.Click("Revisions")
	b.WaitUntil("the revisions are listed", `document.querySelectorAll('.revisions a').length > 2 && document.querySelector('.cm-line span')`)
	b.saveDocsScreenshot("explorer-history")

	b.Navigate("demo?screen=wal")
	b.WaitForText("then put " + key)
	b.saveDocsScreenshot("explorer-log")
	b.Navigate("demo?screen=wal&below=" + key)
	b.WaitForText("has mod_revision = 0")
	index := chromium.Evaluate[string](b.Tab, `document.querySelector('tbody tr:last-child a').innerText`)
	b.Click(index)
	b.Click("Show bytes")
	b.WaitForText("k8s.")
	b.saveDocsScreenshot("explorer-log-entry")
	printed := a.runWALCommand(t, "--prefix", key) + a.runWALCommand(t, "--index", index)
	if os.Getenv("PAGE_PICTURES") != "" { // The numbers in the text must match the pictures.
		table := regexp.MustCompile(`INDEX (.*\n){6}`)
		plugintest.Must(t, os.WriteFile(tourPath, table.ReplaceAllLiteral(tour, table.Find([]byte(printed))), 0o644))
	}
	if !strings.Contains(printed, "status: {}") {
		t.Error("the first entry does not hold the Deployment as it was applied")
	}
}

// startTourKubernetes runs a control plane on the etcd at host, and returns the path of its kubeconfig.
func startTourKubernetes(t *testing.T, host string) string {
	server := apiserver.StartForTest(t, apiserver.Options{WithoutCRDs: true, Flags: map[string]string{"etcd-servers": "http://" + host + ":2379"}})
	kubeconfig := server.WriteKubeconfig(t, "admin", "system:masters")
	runUntilCleanup(t, apiserver.Program(t, "kube-controller-manager"), "--kubeconfig", kubeconfig, "--leader-elect=false", "--secure-port=0",
		"--controllers=deployment,replicaset,serviceaccount")
	return kubeconfig
}

// saveDocsScreenshot takes a screenshot, and copies it to docs if PAGE_PICTURES is set.
func (b *browser) saveDocsScreenshot(name string) {
	b.Helper()
	b.SaveScreenshot(name)
	if os.Getenv("PAGE_PICTURES") == "" {
		return
	}
	screenshot, err := os.ReadFile(filepath.Join("..", "..", "dist", "explorer", name+".png"))
	if err != nil {
		b.Fatal(err)
	}
	if len(screenshot) > 150<<10 {
		b.Errorf("%s has %d KiB, want at most 150", name, len(screenshot)>>10)
	}
	if err := os.WriteFile(filepath.Join("..", "..", "docs", name+".png"), screenshot, 0o644); err != nil {
		b.Fatal(err)
	}
}
