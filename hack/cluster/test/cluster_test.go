package test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// testRig runs commands against a cluster that belongs to one test.
type testRig struct {
	*testing.T
	layout state.Layout
}

// newTestRig creates a state directory that links to the built binaries. The test's cleanup stops the cluster.
func newTestRig(t *testing.T) *testRig {
	t.Helper()
	bin := os.Getenv("QUORATE_CLUSTER_BIN")
	if bin == "" {
		t.Fatal("needs built binaries: run make cluster-test or make test-embedded-nodes")
	}
	dir := t.TempDir()
	if err := os.Symlink(bin, filepath.Join(dir, "bin")); err != nil {
		t.Fatal(err)
	}
	l, err := state.NewLayout(dir)
	if err != nil {
		t.Fatal(err)
	}
	r := &testRig{T: t, layout: l}
	t.Cleanup(func() { r.runCLI("down") })
	return r
}

// runCLI runs quorate-cluster on the rig's state directory.
func (r *testRig) runCLI(args ...string) string {
	r.Helper()
	return r.runBinary("quorate-cluster", append([]string{"--state", r.layout.Root}, args...)...)
}

func (r *testRig) kubectl(args ...string) string {
	r.Helper()
	return r.runBinary("kubectl", append([]string{"--kubeconfig", r.layout.Kubeconfig()}, args...)...)
}

func (r *testRig) runBinary(name string, args ...string) string {
	r.Helper()
	start := time.Now()
	out, err := exec.Command(r.layout.Bin(name), args...).CombinedOutput()
	if err != nil {
		r.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	r.Logf("%6.2f s  %s %s", time.Since(start).Seconds(), name, strings.Join(args, " "))
	return strings.TrimSpace(string(out))
}

// waitForOutput repeats a kubectl command until it prints want.
func (r *testRig) waitForOutput(want string, args ...string) {
	r.Helper()
	start := time.Now()
	var got []byte
	for time.Since(start) < 2*time.Minute {
		got, _ = exec.Command(r.layout.Bin("kubectl"), append([]string{"--kubeconfig", r.layout.Kubeconfig()}, args...)...).CombinedOutput()
		if strings.TrimSpace(string(got)) == want {
			r.Logf("%6.2f s  until %q", time.Since(start).Seconds(), want)
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	r.Fatalf("kubectl %s: want %q, last got %q", strings.Join(args, " "), want, got)
}

// deployEtcd deploys a one-member etcd with a volume, under restricted Pod Security, and waits until it is ready.
func (r *testRig) deployEtcd() {
	r.Helper()
	tar := filepath.Join(r.layout.Root, "etcd.tar")
	r.runBinary("quorate-cluster", "image", "--name", "quorate.test/etcd:1", "--binary", r.layout.Bin("etcd"),
		"--binary", r.layout.Bin("etcdctl")+":/etcdctl", "--entrypoint", "/etcd", "--out", tar)
	r.runCLI("load", tar)
	r.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
	r.kubectl("apply", "-f", "testdata/etcd.yaml")
	r.waitForOutput("1", "get", "statefulset", "etcd", "-o", "jsonpath={.status.readyReplicas}")
}

func (r *testRig) etcdctl(args ...string) string {
	r.Helper()
	return r.kubectl(append([]string{"exec", "etcd-0", "--", "/etcdctl", "--endpoints=http://etcd:2379"}, args...)...)
}

func TestDownLeavesNothing(t *testing.T) {
	r := newTestRig(t)
	networkBefore := ListHostNetwork()
	r.runCLI("up", "--nodes", "2")
	r.deployEtcd()
	if len(ListHostResources(r.layout)) == 0 {
		t.Fatal("found no host resources of a running cluster, so the test cannot detect leaks")
	}
	r.runCLI("stop-node", "node-2")
	r.runCLI("down")
	if leftovers := ListHostResources(r.layout); len(leftovers) > 0 {
		t.Errorf("down left:\n%s", strings.Join(leftovers, "\n"))
	}
	if networkAfter := ListHostNetwork(); !slices.Equal(networkAfter, networkBefore) {
		t.Errorf("the host's network changed:\nbefore %v\nafter  %v", networkBefore, networkAfter)
	}
	entries, _ := os.ReadDir(r.layout.Root)
	for _, e := range entries {
		if !slices.Contains([]string{"bin", "logs", "lock"}, e.Name()) {
			t.Errorf("down left %s in the state folder", e.Name())
		}
	}
}

func TestVolumesOutliveAPowerCutAndGrow(t *testing.T) {
	r := newTestRig(t)
	r.runCLI("up", "--nodes", "1")
	r.deployEtcd()
	r.etcdctl("put", "k", "kept")
	control := filepath.Join(r.kubectl("get", "pv", "-o", "jsonpath={.items[0].spec.local.path}"), "control")
	if err := os.WriteFile(control, []byte("never synced"), 0o600); err != nil {
		t.Fatal(err)
	}
	r.runCLI("stop-node", "node-1")
	r.runCLI("start-node", "node-1")
	if content, _ := os.ReadFile(control); string(content) == "never synced" {
		t.Error("a file that was never synced has survived the power cut")
	}
	r.waitForOutput("1", "get", "statefulset", "etcd", "-o", "jsonpath={.status.readyReplicas}")
	r.waitForOutput("kept", "exec", "etcd-0", "--", "/etcdctl", "--endpoints=http://etcd:2379", "get", "k", "--print-value-only")
	r.kubectl("patch", "pvc", "data-etcd-0", "-p", `{"spec":{"resources":{"requests":{"storage":"600Mi"}}}}`)
	r.waitForOutput("600Mi", "get", "pvc", "data-etcd-0", "-o", "jsonpath={.status.capacity.storage}")
	r.kubectl("delete", "statefulset", "etcd")
	r.kubectl("delete", "pvc", "data-etcd-0")
	r.waitForOutput("", "get", "pv", "-o", "name")
	if leftovers := listLoopDevices(r.layout); len(leftovers) > 0 {
		t.Errorf("a deleted volume left %v", leftovers)
	}
}

func TestRemovedNodeIsReplaced(t *testing.T) {
	r := newTestRig(t)
	r.runCLI("up", "--nodes", "2")
	r.runCLI("cut", "node-2")
	r.waitForOutput("Unknown", "get", "node", "node-2", "-o", `jsonpath={.status.conditions[?(@.type=="Ready")].status}`)
	r.runCLI("heal", "node-2")
	r.waitForOutput("True", "get", "node", "node-2", "-o", `jsonpath={.status.conditions[?(@.type=="Ready")].status}`)
	r.runCLI("remove-node", "node-2", "--delete-object")
	r.runCLI("up", "--nodes", "2")
	r.waitForOutput("node-1 node-3", "get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")
}

// TestFamilies verifies that, with IPv6 and dual stack, a pod reaches DNS and a Service both from the server's node
// and from another node.
func TestFamilies(t *testing.T) {
	for _, family := range []string{"ipv6", "dual"} {
		t.Run(family, func(t *testing.T) {
			r := newTestRig(t)
			r.runCLI("up", "--nodes", "2", "--family", family, "--cluster-domain", "lab.test")
			r.deployEtcd()
			for _, node := range []string{"node-1", "node-2"} {
				pod := "ask-" + node
				r.kubectl("apply", "-f", writeClientPodManifest(r, pod, node))
				r.waitForOutput("Succeeded", "get", "pod", pod, "-o", "jsonpath={.status.phase}")
			}
		})
	}
}

// writeClientPodManifest writes the manifest of a pod on the given node that queries etcd by the FQDN of its Service.
// It returns the path.
func writeClientPodManifest(r *testRig, pod, node string) string {
	r.Helper()
	text, err := os.ReadFile("testdata/client.yaml")
	if err != nil {
		r.Fatal(err)
	}
	path := filepath.Join(r.layout.Root, pod+".yaml")
	manifest := strings.NewReplacer("POD", pod, "NODE", node).Replace(string(text))
	if err := os.WriteFile(path, []byte(manifest), 0o600); err != nil {
		r.Fatal(fmt.Errorf("write manifest: %w", err))
	}
	return path
}
