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
)

// TestPlugin: each command of `kubectl quorate` does what it says, on one cluster, as kubectl finds and runs it.
func TestPlugin(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(volumeStore())
	c := s.readyEtcd("demo", 3, supervised)
	keys := c.write("before", 20)
	q := func(args ...string) string { t.Helper(); return c.quorate(args...) }

	prints(t, q("status", "demo"), "is Ready", "in use", "Alarms        none")
	q("etcdctl", "demo", "--", "put", "greeting", "hello")
	prints(t, q("etcdctl", "demo", "--", "get", "greeting"), "greeting\nhello\n")
	prints(t, q("etcdctl", "demo", "--", "endpoint", "health", "--cluster"), c.member(0), c.member(1), c.member(2))
	b := c.explorer("ui", "demo")
	prints(t, b.read("demo", "level"), encoded("greeting"))
	b.tab.Find("greeting")
	b.tab.Sees("hello", "Answered by")
	b.tab.Click("Edit")
	b.tab.Until("the text has the focus", `document.activeElement.matches('.cm-content')`)
	b.tab.Press(kb.End, " from the page")
	b.tab.Click("Review")
	b.tab.Click("Save")
	b.tab.Sees("Saved as revision")
	b.end()
	prints(t, q("etcdctl", "demo", "--", "get", "greeting"), "greeting\nhello from the page\n")
	prints(t, q("logs", "demo", "--tail", "5"), c.member(0)+"  ", c.member(1)+"  ", c.member(2)+"  ")
	packed := filepath.Join(t.TempDir(), "report.tar.gz")
	q("report", "demo", "-o", packed)
	prints(t, run(t, "tar", "-tzf", packed), "/objects/etcdclusters.yaml", "/status.txt", "/logs/"+c.member(0)+".log")

	before := c.identities()
	q("restart", "demo", c.member(1))
	if n := c.restarted(before); n != 1 {
		t.Errorf("%d members have restarted", n)
	}
	c.change(snapshotCount(5000))
	c.waitStalled("AwaitingApproval")
	q("approve", "demo", "--all")
	c.waitReady()
	before = c.identities()
	q("replace", "demo", c.member(2), "--yes")
	c.awaitReplaced(2, before)

	q("backup", "demo", "--store", intoVolume.URL, "--name", "first")
	q("etcdctl", "demo", "--", "put", "greeting", "too late")
	q("restore", "demo", "--backup", "first", "--yes")
	c.waitReady()
	prints(t, q("etcdctl", "demo", "--", "get", "greeting"), "greeting\nhello from the page\n")

	q("hibernate", "demo", "--yes")
	c.asleep()
	q("wake", "demo")
	c.waitReady()
	keys.verify()
}

// quorate runs a command of the plugin through kubectl, and returns what it printed.
func (c *cluster) quorate(args ...string) string {
	c.t.Helper()
	out, err := c.plugin(patiently(c.t), args...).CombinedOutput()
	if err != nil {
		c.t.Fatalf("kubectl quorate %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// plugin is kubectl with the plugin of this checkout in its PATH, which `make e2e` builds.
func (s *space) plugin(ctx context.Context, args ...string) *exec.Cmd {
	flags := []string{"quorate", args[0], "--kubeconfig", world.kubeconfig, "-n", s.name}
	cmd := exec.CommandContext(ctx, world.tool("kubectl"), append(flags, args[1:]...)...)
	cmd.Env = append(os.Environ(), "PATH="+world.path("bin")+string(os.PathListSeparator)+os.Getenv("PATH"))
	return cmd
}

// patiently is a context for a command that waits for the cluster.
func patiently(t testing.TB) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*long)
	t.Cleanup(cancel)
	return ctx
}

func prints(t testing.TB, out string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(out, part) {
			t.Errorf("it lacks %q:\n%s", part, out)
		}
	}
}
