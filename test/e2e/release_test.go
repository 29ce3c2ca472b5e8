//go:build e2e

package e2e

import (
	"context"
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

	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/freeport"
)

// TestRelease verifies a complete release that is built and pushed to a registry. Helm installs the chart from there,
// the nodes pull the images by digest, and a cluster of each etcd minor version is backed up. TestRelease in
// hack/tools/release is a faster variant with small binaries.
//
// It is not parallel, because it compiles for five platforms and replaces the CRDs.
func TestRelease(t *testing.T) {
	const version = quorateVersion + "-rc.1"
	dir := t.TempDir()
	runMake(t, testEnv.root, "release", "bin/.release/bin/crane", "VERSION="+version, "release_dir="+dir)
	registry := serveRegistry(t) + "/quorate"
	runMake(t, testEnv.root, "release-publish", "VERSION="+version, "release_dir="+dir, "REGISTRY="+registry)

	uninstallQuorate(t)
	ns := newNamespace(t)
	r := ns.newHelmRelease("quorate").withChart("oci://" + registry + "/charts/quorate")
	r.deploy("install", "--version", version[1:], "--plain-http", "--set", "image.registry="+registry, "--values", filepath.Join(dir, "digests.yaml"))
	assertContains(t, r.runHelm("test", r.name, "--logs"), "is managing clusters")
	assertCRDRelease(t, version)

	ns.create(newBackupPVC(), newPVCStore())
	for _, etcdRelease := range []string{version35, version36, previousPatchVersion, etcdVersion} {
		c := ns.createReadyCluster("etcd-"+strings.ReplaceAll(etcdRelease, ".", "-"), 1, func(c *v1alpha1.EtcdCluster) { c.Spec.Version = etcdRelease })
		c.writeKeys("before", 20).verify()
		c.createBackup(c.name, pvcStore).waitForComplete()
	}
	imageList, err := os.ReadFile(filepath.Join(dir, "images.txt"))
	must(t, err)
	for image := range strings.FieldsSeq(kubectl(t, "-n", ns.name, "get", "pods", "-o", "jsonpath={.items[*].spec.containers[*].image}")) {
		if name, digest, pinned := strings.Cut(image, "@"); !pinned || !strings.HasPrefix(name, registry) || !strings.Contains(string(imageList), digest) {
			t.Errorf("a pod runs %s; the release has:\n%s", image, imageList)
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
