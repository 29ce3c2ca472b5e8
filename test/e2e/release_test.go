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

// TestRelease: a whole release is made and pushed to a registry. Helm takes the chart from there, and the nodes pull the images by
// their digests. A cluster of each release line is backed up with them. TestRelease of hack/tools/release is the short form, with small programs.
//
// It is not parallel: it compiles for five platforms, and replaces the CRDs.
func TestRelease(t *testing.T) {
	const version = quorateVersion + "-rc.1"
	folder := t.TempDir()
	makeIn(t, world.root, "release", "VERSION="+version, "release_dir="+folder)
	registry := serveRegistry(t) + "/quorate"
	makeIn(t, world.root, "release-publish", "VERSION="+version, "release_dir="+folder, "REGISTRY="+registry)

	withoutQuorate(t)
	s := newSpace(t)
	r := s.release("quorate").from("oci://" + registry + "/charts/quorate")
	r.do("install", "--version", version[1:], "--plain-http", "--set", "image.registry="+registry, "--values", filepath.Join(folder, "digests.yaml"))
	prints(t, r.helm("test", r.name, "--logs"), "is managing clusters")
	definitionsAreOf(t, version)

	s.create(volumeStore())
	for _, etcd := range []string{"3.5.35", "3.6.16", etcdVersion} {
		c := s.readyEtcd("etcd-"+strings.ReplaceAll(etcd, ".", "-"), 1, func(c *v1alpha1.EtcdCluster) { c.Spec.Version = etcd })
		c.write("before", 20).verify()
		c.backup(c.name, intoVolume).complete()
	}
	listed, err := os.ReadFile(filepath.Join(folder, "images.txt"))
	must(t, err)
	for image := range strings.FieldsSeq(kubectl(t, "-n", s.name, "get", "pods", "-o", "jsonpath={.items[*].spec.containers[*].image}")) {
		if name, digest, pinned := strings.Cut(image, "@"); !pinned || !strings.HasPrefix(name, registry) || !strings.Contains(string(listed), digest) {
			t.Errorf("a pod runs %s; the release has:\n%s", image, listed)
		}
	}
}

// serveRegistry starts a registry at one loopback address of this machine and of each node. There nobody expects TLS.
func serveRegistry(t *testing.T) string {
	t.Helper()
	address := freeport.Address(t)
	crane := exec.CommandContext(t.Context(), world.path("bin/.release/bin/crane"), "registry", "serve", "--address", address)
	must(t, crane.Start())
	t.Cleanup(func() { _ = crane.Wait() })
	eventually(t, short, "the registry listens", func(ctx context.Context) error {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	proxy := &http.Server{Handler: httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address}), ReadHeaderTimeout: short}
	t.Cleanup(func() { _ = proxy.Close() })
	for _, node := range places(t) {
		l, err := node.listen(address)
		must(t, err)
		go func() { _ = proxy.Serve(l) }()
	}
	return address
}

// listen opens a port in the node's network namespace.
func (p place) listen(address string) (l net.Listener, err error) {
	network, err := os.Open(p.network)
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
