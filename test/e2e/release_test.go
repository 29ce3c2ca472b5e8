//go:build e2e

package e2e

import (
	"context"
	"debug/buildinfo"
	"errors"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/mod/semver"
	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/freeport"
	"github.com/quorate/quorate/test/tier"
)

// TestRelease rehearses a release candidate under another owner than the default, and installs it by its install.yaml
// and by its chart. The nodes pull the images from the registry, and the release's plugin backs up and restores a
// cluster. TestRelease in hack/tools/release is a faster variant with small binaries.
//
// It is not parallel, because it compiles for five platforms and replaces the CRDs.
func TestRelease(t *testing.T) {
	tier.Declare(t, tier.Unmeasured, tier.Soak, tier.Kubelets)
	runMake(t, testEnv.root, "bin/.release/bin/crane")
	address := serveRegistry(t)
	_, port, err := net.SplitHostPort(address)
	must(t, err)
	r := rehearsedRelease{version: semver.MajorMinor(quorateVersion) + ".99-rc.1", registry: address + "/example-org", dir: t.TempDir()}
	programs := t.TempDir()
	runMake(t, testEnv.root, "release-rehearsal", "VERSION="+r.version, "REPOSITORY=Example-Org/etcd-operator", "REHEARSAL_PORT="+port,
		"release_dir="+r.dir, "release_programs="+programs)
	runCommand(t, "tar", "-xf", filepath.Join(r.dir, "kubectl-quorate-linux-"+runtime.GOARCH+".tar.gz"), "-C", r.dir)

	binaries, err := filepath.Glob(filepath.Join(programs, "*", "*"))
	must(t, err)
	for _, binary := range append(binaries, filepath.Join(r.dir, "kubectl-quorate")) {
		info, err := buildinfo.ReadFile(binary)
		must(t, err)
		if strings.TrimSuffix(info.Main.Version, "+dirty") != r.version {
			t.Errorf("%s records the version %s of its module", binary, info.Main.Version)
		}
	}
	usage, _ := tryCommand(filepath.Join(programs, "linux-"+runtime.GOARCH, "operator"), "--help")
	assertContains(t, usage, r.registry+"/member:"+r.version, r.registry+"/backup:"+r.version)

	t.Run("manifests", r.testInstallYAML)
	t.Run("chart", r.testChart)
}

// rehearsedRelease is a release in a directory, whose images and charts are in a local registry.
type rehearsedRelease struct{ version, registry, dir string }

func (r rehearsedRelease) testInstallYAML(t *testing.T) {
	uninstallQuorate(t)
	installQuorate(t, "-f", filepath.Join(r.dir, "install.yaml"))
	assertCRDRelease(t, r.version)
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	r.backUpAndRestore(ns.createReadyCluster("demo", 3))
	r.assertImagesAreFromRegistry(ns)
	assertContains(t, kubectl(t, "-n", systemNamespace, "get", "pods", "-o", podImagesFormat), r.registry+"/operator:"+r.version)
}

// testChart also pins the images by their digests, and runs the member of each etcd release.
func (r rehearsedRelease) testChart(t *testing.T) {
	uninstallQuorate(t)
	ns := newNamespace(t)
	chart := ns.newHelmRelease("quorate").withChart("oci://" + r.registry + "/charts/quorate")
	chart.deploy("install", "--version", r.version[1:], "--plain-http", "--values", filepath.Join(r.dir, "digests.yaml"))
	assertContains(t, chart.runHelm("test", chart.name, "--logs"), "is managing clusters")
	assertCRDRelease(t, r.version)

	ns.create(newBackupPVC(), newPVCStore())
	for _, etcdRelease := range []string{version35, version36, previousPatchVersion, etcdVersion} {
		name := "etcd-" + strings.ReplaceAll(etcdRelease, ".", "-")
		r.backUpAndRestore(ns.createReadyCluster(name, 1, func(c *v1alpha1.EtcdCluster) { c.Spec.Version = etcdRelease }))
	}
	r.assertImagesAreFromRegistry(ns)
	imageList, err := os.ReadFile(filepath.Join(r.dir, "images.txt"))
	must(t, err)
	for image := range strings.FieldsSeq(kubectl(t, "-n", ns.name, "get", "pods", "-o", podImagesFormat)) {
		if _, digest, pinned := strings.Cut(image, "@"); !pinned || !strings.Contains(string(imageList), digest) {
			t.Errorf("a pod runs %s; the release has:\n%s", image, imageList)
		}
	}
}

// backUpAndRestore verifies that the release's plugin brings back the keys of a backup, and no later ones.
func (r rehearsedRelease) backUpAndRestore(c *cluster) {
	c.t.Helper()
	runPlugin := func(args ...string) {
		c.t.Helper()
		runCommand(c.t, filepath.Join(r.dir, "kubectl-quorate"), append(args, "--kubeconfig", testEnv.kubeconfig, "-n", c.namespace.name)...)
	}
	saved := c.writeKeys("before", 20)
	runPlugin("backup", c.name, "--store", pvcStore, "--name", c.name)
	c.writeKeys("after", 5)
	runPlugin("restore", c.name, "--backup", c.name, "--yes")
	c.waitForReady()
	saved.verify()
	(&keySet{c, "after", nil}).verify()
}

const podImagesFormat = "jsonpath={.items[*].spec['initContainers','containers'][*].image}"

// assertImagesAreFromRegistry also searches the Events, which name the images of pods that are already deleted. A pod
// with a default image might run, because the nodes have the images of the other tests.
func (r rehearsedRelease) assertImagesAreFromRegistry(ns *namespace) {
	ns.t.Helper()
	for image := range strings.FieldsSeq(kubectl(ns.t, "-n", ns.name, "get", "pods", "-o", podImagesFormat)) {
		if !strings.HasPrefix(image, r.registry+"/") {
			ns.t.Errorf("a pod runs %s, which is not from %s", image, r.registry)
		}
	}
	objects := kubectl(ns.t, "-n", ns.name, "get", "all,events,etcdclusters,etcdbackups,etcdbackupstores,etcdrestores", "-o", "json")
	assertContains(ns.t, objects, r.registry+"/member", r.registry+"/backup")
	for line := range strings.Lines(objects) {
		if strings.Contains(line, "ghcr.io/") || strings.Contains(line, "https://github.com/quorate/") {
			ns.t.Errorf("a default name remains: %s", line)
		}
	}
}

// serveRegistry serves a registry at the same loopback address on this machine and on each node. Clients do not
// require TLS for loopback addresses.
func serveRegistry(t *testing.T) string {
	t.Helper()
	address := freeport.Address(t)
	crane := exec.CommandContext(t.Context(), testEnv.repoPath("bin/.release/bin/crane"), "registry", "serve", "--address", address)
	must(t, crane.Start())
	t.Cleanup(func() { _ = crane.Wait() })
	eventually(t, shortTimeout, "the registry listens", func(ctx context.Context) error {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	proxy := &http.Server{Handler: httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address}), ReadHeaderTimeout: shortTimeout}
	t.Cleanup(func() { _ = proxy.Close() })
	for _, node := range listLocalNodes(t) {
		l, err := node.listen(address)
		must(t, err)
		go func() { _ = proxy.Serve(l) }()
	}
	return address
}

// listen opens a port in the node's network namespace.
func (p localNode) listen(address string) (l net.Listener, err error) {
	network, err := os.Open(p.netns)
	if err != nil {
		return nil, err
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // never unlocked: the thread must not run other goroutines in that namespace
		if err = unix.Setns(int(network.Fd()), unix.CLONE_NEWNET); err == nil {
			l, err = net.Listen("tcp", address)
		}
	}()
	<-done
	return l, errors.Join(err, network.Close())
}
