//go:build e2e

package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/test/docs"
)

// docPage runs the commands of a documentation page that depend on a test's fixtures.
type docPage struct {
	ns         *namespace
	path       string
	kubeconfig string
	blocks     []docs.Block
}

func (ns *namespace) loadDocPage(path string) *docPage {
	ns.t.Helper()
	page, err := docs.LoadPage(testEnv.repoPath(), path)
	must(ns.t, err)
	config, err := os.ReadFile(testEnv.kubeconfig)
	must(ns.t, err)
	p := &docPage{ns: ns, path: path, kubeconfig: filepath.Join(ns.t.TempDir(), "kubeconfig")}
	must(ns.t, os.WriteFile(p.kubeconfig, config, 0o600))
	runCommand(ns.t, testEnv.toolPath("kubectl"), "--kubeconfig", p.kubeconfig, "config", "set-context", "--current", "--namespace="+ns.name)
	p.blocks = page.Blocks
	return p
}

// findBlock returns the first code block of any kind that contains the substring.
func (p *docPage) findBlock(substring string) string {
	p.ns.t.Helper()
	i := slices.IndexFunc(p.blocks, func(b docs.Block) bool { return strings.Contains(b.Text, substring) })
	if i < 0 {
		p.ns.t.Fatalf("%s has no block with %q", p.path, substring)
	}
	return p.blocks[i].Text
}

// runIn runs commands in a directory, and returns their output.
func (p *docPage) runIn(dir, commands string) string {
	p.ns.t.Helper()
	out, err := p.runShell("cd '" + dir + "'\n" + commands)
	if err != nil {
		p.ns.t.Fatalf("%s: %v\n%s\n%s", p.path, err, commands, out)
	}
	p.ns.t.Logf("%s\n%s", commands, out)
	return string(out)
}

func (p *docPage) runShell(text string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*longTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", text)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+p.kubeconfig,
		"PATH="+strings.Join([]string{testEnv.repoPath("bin"), filepath.Dir(testEnv.toolPath("kubectl")), os.Getenv("PATH")}, ":"))
	cmd.WaitDelay = 5 * time.Second
	return cmd.CombinedOutput()
}
