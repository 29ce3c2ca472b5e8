//go:build e2e

package run

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/docs"
)

// pageOrder lists the pages in execution order. Each page continues with the objects that the earlier ones have left.
var pageOrder = []string{
	"README.md", "docs/install.md", "docs/first-cluster.md", "docs/client-examples.md", "docs/clients.md",
	"docs/observe.md", "docs/troubleshooting.md", "docs/certificates.md",
	"docs/scale.md", "docs/rollout.md", "docs/maintenance.md", "docs/replace-member.md", "docs/hibernate.md", "docs/volumes.md",
	"docs/backup.md", "docs/manage-backups.md", "docs/restore.md", "docs/archive.md", "docs/disaster-recovery.md", "docs/uninstall.md",
}

// cleanupAfter has the commands that remove what a page leaves in the way of later ones.
var cleanupAfter = map[string]string{
	// docs/backup.md creates the same schedule, for a new cluster.
	"README.md": "kubectl delete etcdbackupschedule,etcdbackup --all --cascade=foreground",
	// The later pages assume a cluster without authentication.
	"docs/clients.md": "kubectl delete etcduser app\nkubectl delete etcdcluster demo\n" +
		"kubectl delete pvc,secret -l etcd.quorate.dev/cluster=demo --ignore-not-found",
	// The restore's Jobs mount the PVC that docs/restore.md deletes.
	"docs/backup.md": "kubectl delete etcdrestore --all",
}

const namespace = "quorate-docs"

// promptingCommand matches the plugin commands that ask for confirmation, which fails without a terminal.
var promptingCommand = regexp.MustCompile(`kubectl quorate (hibernate|replace|restore)\b`)

// TestCommands verifies that every runnable block succeeds. The blocks run in a dedicated namespace.
func TestCommands(t *testing.T) {
	shell := newShell(t)
	pages, err := docs.LoadPages(shell.root)
	if err != nil {
		t.Fatal(err)
	}
	byPath := map[string]docs.Page{}
	for _, page := range pages {
		byPath[page.Path] = page
	}
	for _, path := range pageOrder {
		t.Run(path, func(t *testing.T) {
			if path == "docs/certificates.md" || path == "docs/observe.md" {
				shell.run(t, "kubectl apply -f config/samples/etcdcluster.yaml\nkubectl wait etcdcluster/demo --for=condition=Ready --timeout=3m")
			}
			for _, block := range byPath[path].Blocks {
				if block.IsRunnable() {
					shell.run(t, block.Text)
				}
			}
			if commands, ok := cleanupAfter[path]; ok {
				shell.run(t, commands)
			}
		})
		delete(byPath, path)
	}
	for path, page := range byPath {
		for _, block := range page.Blocks {
			if block.IsRunnable() {
				t.Errorf("%s:%d is marked as runnable, but its page is not in pageOrder", path, block.Line)
			}
		}
	}
}

// shell runs commands from the repository's root against the local cluster.
type shell struct {
	root, tempDir string
	env           []string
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
		t.Fatalf("there is no local Kubernetes: %v. Run: make test-docs", err)
	}
	s := &shell{root: root, tempDir: t.TempDir()}
	// The test uses a copy of the kubeconfig, because `kubectl config` modifies it.
	kubeconfigCopy := filepath.Join(s.tempDir, "kubeconfig")
	if err := os.WriteFile(kubeconfigCopy, config, 0o600); err != nil {
		t.Fatal(err)
	}
	s.env = append(os.Environ(), "KUBECONFIG="+kubeconfigCopy, "PATH="+filepath.Join(root, "bin")+":"+filepath.Join(state, "bin")+":"+os.Getenv("PATH"))
	deleteNamespace := "kubectl delete namespace " + namespace + " --ignore-not-found --timeout=2m"
	s.run(t, deleteNamespace)
	s.run(t, "kubectl create namespace "+namespace+"\n"+
		"kubectl label namespace "+namespace+" pod-security.kubernetes.io/enforce=restricted\n"+
		"kubectl config set-context --current --namespace="+namespace)
	t.Cleanup(func() { s.run(t, deleteNamespace) })
	return s
}

func (s *shell) run(t *testing.T, commands string) {
	t.Helper()
	docs.Shell{Dir: s.root, Env: s.env, Timeout: 6 * time.Minute}.Run(t, s.adaptCommands(commands))
}

// adaptCommands skips confirmation prompts, and redirects output files out of the repository.
func (s *shell) adaptCommands(commands string) string {
	commands = promptingCommand.ReplaceAllString(commands, "$0 --yes")
	return strings.ReplaceAll(commands, "> authorities.yaml", "> "+filepath.Join(s.tempDir, "authorities.yaml"))
}
