//go:build e2e

package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/test/tier"
)

// TestPlugin verifies each command of `kubectl quorate` on one cluster, invoked through kubectl.
func TestPlugin(t *testing.T) {
	tier.Declare(t, 100*tier.Seconds, tier.Kubelets, tier.Browser)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 3, withSupervisedUpdates)
	keys := c.writeKeys("before", 20)
	runPlugin := func(args ...string) string { t.Helper(); return c.runPlugin(args...) }

	assertContains(t, runPlugin("status", "demo"), "is Ready", "in use", "% of ", "Alarms        none", "would lose all data")
	runPlugin("etcdctl", "demo", "--", "put", "greeting", "hello")
	assertContains(t, runPlugin("etcdctl", "demo", "--", "get", "greeting"), "greeting\nhello\n")
	assertContains(t, runPlugin("etcdctl", "demo", "--", "endpoint", "health", "--cluster"), c.memberName(0), c.memberName(1), c.memberName(2))
	b := c.startExplorer("ui", "demo")
	assertContains(t, b.mustGet("demo", "level"), encodeKey("greeting"))
	b.tab.WaitForText("3 of 3 voters healthy", "Mean fsync time", "Node", "QuorumAvailable")
	b.tab.Click("Keys")
	b.tab.WaitForText("Live")
	b.tab.Find("greeting")
	b.tab.WaitForText("hello", "Answered by")
	b.tab.Click("Edit")
	b.tab.WaitUntil("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.tab.Press(kb.End, " from the page")
	b.tab.Click("Review")
	b.tab.Click("Save")
	b.tab.WaitForText("Saved as revision")
	b.tab.Click("Raft log")
	b.tab.WaitForText("then put greeting")
	b.stop()
	assertContains(t, runPlugin("etcdctl", "demo", "--", "get", "greeting"), "greeting\nhello from the page\n")
	assertContains(t, runPlugin("logs", "demo", "--tail", "5"), c.memberName(0)+"  ", c.memberName(1)+"  ", c.memberName(2)+"  ")
	assertContains(t, runPlugin("wal", "demo"), "put greeting (5 B)")
	assertContains(t, runPlugin("wal", "demo", c.memberName(1), "--prefix", "greet"), "Log of "+c.memberName(1), " committed", "put greeting (5 B)")
	archive := filepath.Join(t.TempDir(), "report.tar.gz")
	runPlugin("report", "demo", "-o", archive)
	assertContains(t, runCommand(t, "tar", "-tzf", archive), "/objects/etcdclusters.yaml", "/status.txt", "/logs/"+c.memberName(0)+".log")

	c.update(withSnapshotCount(5000))
	c.waitForStalled("AwaitingApproval")
	runPlugin("approve", "demo", "--all")
	c.waitForReady()
	before := c.identities()
	runPlugin("replace", "demo", c.memberName(2), "--yes")
	c.waitForReplacement(2, before)

	runPlugin("backup", "demo", "--store", pvcStore, "--name", "first")
	runPlugin("etcdctl", "demo", "--", "put", "greeting", "too late")
	runPlugin("restore", "demo", "--backup", "first", "--yes")
	c.waitForReady()
	assertContains(t, runPlugin("etcdctl", "demo", "--", "get", "greeting"), "greeting\nhello from the page\n")

	runPlugin("hibernate", "demo", "--yes")
	c.waitForHibernated()
	runPlugin("wake", "demo")
	c.waitForReady()
	keys.verify()
}

// runPlugin runs a plugin command through kubectl and returns its output. It fails the test if the command fails.
func (c *cluster) runPlugin(args ...string) string {
	c.t.Helper()
	out, err := c.pluginCommand(longContext(c.t), args...).CombinedOutput()
	if err != nil {
		c.t.Fatalf("kubectl quorate %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// pluginCommand returns a `kubectl quorate` command that uses the plugin in this checkout's bin directory.
func (ns *namespace) pluginCommand(ctx context.Context, args ...string) *exec.Cmd {
	flags := []string{"quorate", args[0], "--kubeconfig", testEnv.kubeconfig, "-n", ns.name}
	cmd := exec.CommandContext(ctx, testEnv.toolPath("kubectl"), append(flags, args[1:]...)...)
	cmd.Env = append(os.Environ(), "PATH="+testEnv.repoPath("bin")+string(os.PathListSeparator)+os.Getenv("PATH"))
	return cmd
}

// longContext returns a context for a command that waits for the cluster.
func longContext(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*longTimeout)
	t.Cleanup(cancel)
	return ctx
}

func assertContains(t testing.TB, out string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(out, part) {
			t.Errorf("the output lacks %q:\n%s", part, out)
		}
	}
}
