//go:build docker

package docker

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/docs"
)

// tool holds the shell commands that differ between kind and minikube. Environment variables select the cluster.
type tool struct {
	name, checkExists, writeKubeconfig, loadImages, removeImages, deleteCluster string
}

var images = "ghcr.io/quorate/{operator,backup,explorer}:v0.1.0 ghcr.io/quorate/member:v0.1.0-etcd" +
	slices.MaxFunc(etcd.PublishedReleases(), etcd.Version.Compare).String()

var (
	kind = tool{
		name:            "kind",
		checkExists:     "kind get clusters | grep -x quorate",
		writeKubeconfig: "kind export kubeconfig",
		loadImages:      "kind load docker-image " + images,
		removeImages:    "for node in $(kind get nodes); do docker exec $node ctr --namespace k8s.io images rm " + images + "; done",
		deleteCluster:   "kind delete cluster --name quorate",
	}
	minikube = tool{
		name:            "minikube",
		checkExists:     `minikube profile list --light --output json | grep '"Name":"quorate"'`,
		writeKubeconfig: "minikube update-context && kubectl config use-context quorate",
		loadImages:      "minikube image load " + images,
		removeImages:    "minikube image rm " + images,
		deleteCluster:   "minikube delete --profile quorate",
	}
)

// cluster is the Kubernetes cluster that `make demo` creates, with a shell in a copy of the repository.
type cluster struct {
	tool
	docs.Shell
}

func newCluster(t *testing.T, tool tool) cluster {
	t.Helper()
	for _, binary := range []string{"docker", "kubectl", tool.name} {
		if _, err := exec.LookPath(binary); err != nil {
			t.Fatalf("%s is missing. See https://kubernetes.io/docs/tasks/tools to install it", binary)
		}
	}
	c := cluster{tool, docs.Shell{Dir: "../..", Timeout: 30 * time.Minute}}
	clone := filepath.Join(t.TempDir(), "my clone")
	c.Env = append(os.Environ(), "CLONE="+clone, "KUBECONFIG="+filepath.Join(t.TempDir(), "kubeconfig"), "MAKEFLAGS=",
		"PATH="+filepath.Join(clone, "bin")+":"+os.Getenv("PATH"),
		"KIND_CLUSTER_NAME=quorate", "MINIKUBE_PROFILE=quorate", "MINIKUBE_DRIVER=docker")
	if c.Command(t.Context(), c.checkExists).Run() == nil {
		t.Fatalf("%s already has a cluster named quorate, which this test would destroy. Delete it first: %s", c.name, c.deleteCluster)
	}
	c.Run(t, `mkdir "$CLONE" && cp -R .dockerignore Dockerfile Makefile go.* *.md api cmd config controllers docs hack internal test "$CLONE"`)
	c.Dir = clone
	t.Cleanup(func() { c.Run(t, c.deleteCluster) })
	return c
}

// readDocCommands returns the shell blocks that follow a heading in a documentation page.
func (c cluster) readDocCommands(t *testing.T, path, heading string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(c.Dir, path))
	if err != nil {
		t.Fatal(err)
	}
	commands := docs.Page{Text: string(text)}.Commands(heading)
	if len(commands) == 0 {
		t.Fatalf("%s has no commands below %q", path, heading)
	}
	return commands
}

// expectLine fails unless the commands print this line.
func (c cluster) expectLine(t *testing.T, commands, line string) {
	t.Helper()
	if output := c.Run(t, commands); !slices.Contains(strings.Split(output, "\n"), line) {
		t.Fatalf("the line %q is missing:\n%s", line, output)
	}
}

// runStep runs a subtest, and stops the test if it fails, because later steps depend on it.
func runStep(t *testing.T, name string, run func(*testing.T)) {
	t.Helper()
	if !t.Run(name, run) {
		t.FailNow()
	}
}
