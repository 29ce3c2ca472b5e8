//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/test/docs"
)

// page is a page of the documentation whose commands a test types, where they need something that only the test has.
type page struct {
	s          *space
	path       string
	kubeconfig string
	left       []docs.Block
}

func (s *space) page(path string) *page {
	s.t.Helper()
	pages, err := docs.Pages(world.path())
	must(s.t, err)
	at := slices.IndexFunc(pages, func(p docs.Page) bool { return p.Path == path })
	if at < 0 {
		s.t.Fatalf("there is no page %s", path)
	}
	config, err := os.ReadFile(world.kubeconfig)
	must(s.t, err)
	p := &page{s: s, path: path, kubeconfig: filepath.Join(s.t.TempDir(), "kubeconfig")}
	must(s.t, os.WriteFile(p.kubeconfig, config, 0o600))
	run(s.t, world.tool("kubectl"), "--kubeconfig", p.kubeconfig, "config", "set-context", "--current", "--namespace="+s.name)
	p.left = slices.DeleteFunc(pages[at].Blocks, func(b docs.Block) bool { return !b.Run() })
	return p
}

// types runs the next block that has this part, and returns what it printed. A question is answered with yes.
func (p *page) types(part string) string {
	p.s.t.Helper()
	at := slices.IndexFunc(p.left, func(b docs.Block) bool { return strings.Contains(b.Text, part) })
	if at < 0 {
		p.s.t.Fatalf("%s has no more commands with %q", p.path, part)
	}
	text := strings.ReplaceAll(p.left[at].Text, "kubectl quorate import ", "kubectl quorate import --yes ")
	p.left = slices.Delete(p.left, at, at+1)
	var out []byte
	for tries := 1; ; tries++ {
		var err error
		if out, err = p.shell(text); err == nil {
			break
		}
		if tries == 3 || !bytes.Contains(out, []byte(context.DeadlineExceeded.Error())) { // a person tries again, too, where etcd is busy
			p.s.t.Fatalf("%s: %v\n%s\n%s", p.path, err, text, out)
		}
	}
	p.s.t.Logf("%s\n%s", text, out)
	return string(out)
}

func (p *page) shell(text string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*long)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", text)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+p.kubeconfig, "PATH="+strings.Join([]string{world.path("bin"), filepath.Dir(world.tool("kubectl")), os.Getenv("PATH")}, ":"))
	cmd.WaitDelay = 5 * time.Second
	return cmd.CombinedOutput()
}

// done fails the test where the page has commands that nobody has typed.
func (p *page) done() {
	p.s.t.Helper()
	for _, b := range p.left {
		p.s.t.Errorf("%s:%d is marked to be run, and this test does not", p.path, b.Line)
	}
}
