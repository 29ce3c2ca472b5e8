//go:build e2e

package run

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/docs"
)

// order is the one in which a reader goes through the pages. docs/first-cluster.md
// makes and deletes a cluster; what follows finds one.
var order = []string{
	"README.md", "docs/install.md", "docs/first-cluster.md", "docs/observe.md", "docs/troubleshooting.md", "docs/certificates.md",
	"docs/scale.md", "docs/rollout.md", "docs/maintenance.md", "docs/replace-member.md", "docs/hibernate.md", "docs/volumes.md", "docs/backup.md", "docs/restore.md", "docs/uninstall.md",
}

const namespace = "quorate-docs"

// TestCommands runs them all in a namespace of their own.
func TestCommands(t *testing.T) {
	shell := newShell(t)
	pages, err := docs.Pages(shell.root)
	if err != nil {
		t.Fatal(err)
	}
	byPath := map[string]docs.Page{}
	for _, page := range pages {
		byPath[page.Path] = page
	}
	for _, path := range order {
		t.Run(path, func(t *testing.T) {
			if path == "docs/certificates.md" || path == "docs/observe.md" {
				shell.run(t, "kubectl apply -f config/samples/etcdcluster.yaml\nkubectl wait etcd/demo --for=condition=Ready --timeout=3m")
			}
			for _, block := range byPath[path].Blocks {
				if block.Run() {
					shell.run(t, block.Text)
				}
			}
			if path == "README.md" { // docs/backup.md creates the same schedule, for a new cluster
				shell.run(t, "kubectl delete etcdbackupschedule,etcdbackup --all --cascade=foreground")
			}
		})
		delete(byPath, path)
	}
	for path, page := range byPath {
		if strings.HasPrefix(path, "docs/moving/") { // test/e2e runs them, against the etcd that is left
			continue
		}
		for _, block := range page.Blocks {
			if block.Run() {
				t.Errorf("%s:%d is marked to be run, and no test does", path, block.Line)
			}
		}
	}
}

// shell runs commands from the repository's root against the local cluster.
type shell struct {
	root, folder string
	env          []string
}

func newShell(t *testing.T) *shell {
	t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	state := os.Getenv("CLUSTER_STATE")
	if state == "" {
		state = filepath.Join(root, ".cluster")
	}
	config, err := os.ReadFile(filepath.Join(state, "kubeconfig"))
	if err != nil {
		t.Fatalf("there is no local Kubernetes: %v. Type: make test-docs", err)
	}
	s := &shell{root: root, folder: t.TempDir()}
	// A copy: kubectl config writes into it, and the reader's own is never touched.
	own := filepath.Join(s.folder, "kubeconfig")
	if err := os.WriteFile(own, config, 0o600); err != nil {
		t.Fatal(err)
	}
	s.env = append(os.Environ(), "KUBECONFIG="+own, "PATH="+filepath.Join(state, "bin")+":"+os.Getenv("PATH"))
	remove := "kubectl delete namespace " + namespace + " --ignore-not-found --timeout=2m"
	s.run(t, remove)
	s.run(t, "kubectl create namespace "+namespace+"\n"+
		"kubectl label namespace "+namespace+" pod-security.kubernetes.io/enforce=restricted\n"+
		"kubectl config set-context --current --namespace="+namespace)
	t.Cleanup(func() { s.run(t, remove) })
	return s
}

func (s *shell) run(t *testing.T, commands string) {
	t.Helper()
	docs.Shell{Dir: s.root, Env: s.env, Timeout: 6 * time.Minute}.Run(t, s.local(commands))
}

// local keeps files that a command writes out of the repository.
func (s *shell) local(commands string) string {
	return strings.ReplaceAll(commands, "> authorities.yaml", "> "+filepath.Join(s.folder, "authorities.yaml"))
}
