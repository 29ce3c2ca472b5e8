package test

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/embedded"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// TestEmbedded verifies the life cycle of an embedded cluster that runs Quorate. Each step depends on the previous ones.
func TestEmbedded(t *testing.T) {
	r := newTestRig(t)
	r.runCLI("up", "--embedded")
	r.kubectl("apply", "-k", "../../../config/default")
	r.kubectl("wait", "crd", "--all", "--for=condition=Established")
	r.kubectl("apply", "-f", "../../../config/samples/etcdcluster.yaml")
	r.kubectl("wait", "etcd/demo", "--for=condition=Ready", "--timeout=3m")
	c, err := r.layout.Load()
	if err != nil {
		t.Fatal(err)
	}
	runStep := func(name string, run func(*testRig, *state.Cluster)) {
		t.Run(name, func(t *testing.T) { run(&testRig{T: t, layout: r.layout}, c) })
	}
	runStep("listens on loopback only", checkListeners)
	runStep("authenticates clients", checkAuthentication)
	runStep("explains what it cannot do", checkUnsupported)
	runStep("follows probes and ConfigMaps", checkLivenessAndConfigMap)
	runStep("coexists with a second cluster, which stops when its state is deleted", func(r *testRig, _ *state.Cluster) {
		otherRig := newTestRig(r.T)
		otherRig.runCLI("up", "--embedded")
		if err := os.RemoveAll(otherRig.layout.DaemonsDir()); err != nil {
			r.Fatal(err)
		}
		r.waitFor("the other cluster to end", func() bool { return len(otherRig.embeddedProcesses()) == 0 })
		r.runCLI("status")
	})
	runStep("recovers after a kill and a port conflict", checkRecovery)

	r.runCLI("down")
	if leftovers := r.embeddedProcesses(); len(leftovers) > 0 {
		t.Errorf("processes are left: %v", leftovers)
	}
}

// embeddedProcesses returns the /proc directories of the processes whose binary is in the state directory.
func (r *testRig) embeddedProcesses() (procDirs []string) {
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		if line, _ := os.ReadFile(dir + "/cmdline"); strings.HasPrefix(string(line), r.layout.Root+"/") {
			procDirs = append(procDirs, dir)
		}
	}
	return procDirs
}

func (r *testRig) waitFor(description string, done func() bool) {
	r.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			r.Fatalf("timed out waiting for %s", description)
		}
	}
}

// assertFailure runs a binary of the cluster, and expects it to fail with one line that contains want.
func (r *testRig) assertFailure(want, name string, args ...string) {
	r.Helper()
	out, err := exec.Command(r.layout.Bin(name), args...).CombinedOutput()
	if err == nil || !strings.Contains(string(out), want) || strings.Count(string(out), "\n") != 1 {
		r.Errorf("%s %v: got %v and %q, want one line with %q", name, args, err, out, want)
	}
}

func checkListeners(r *testRig, _ *state.Cluster) {
	openFiles := map[string]bool{}
	for _, dir := range r.embeddedProcesses() {
		descriptors, _ := filepath.Glob(dir + "/fd/*")
		for _, descriptor := range descriptors {
			target, _ := os.Readlink(descriptor)
			openFiles[target] = true
		}
	}
	count := 0
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6"} {
		text, _ := os.ReadFile("/proc/net/" + table)
		for line := range strings.Lines(string(text)) {
			// A listener has no remote port. Addresses are little-endian hexadecimal, so 127.x.x.x ends in 7F.
			if fields := strings.Fields(line); openFiles["socket:["+fields[9]+"]"] && strings.HasSuffix(fields[2], ":0000") {
				if count++; !strings.Contains(fields[1], "7F:") {
					r.Errorf("a %s socket listens on %s", table, fields[1])
				}
			}
		}
	}
	if memberListeners := 3 * len(embedded.MemberPorts); count <= memberListeners {
		r.Errorf("found %d listeners, and the members alone have %d", count, memberListeners)
	}
}

func checkAuthentication(r *testRig, c *state.Cluster) {
	canGet := func(port uint16, path, certificate string) bool {
		config := &tls.Config{InsecureSkipVerify: true}
		if certificate != "" {
			config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
				pair, err := tls.LoadX509KeyPair(r.layout.PKI(certificate+".crt"), r.layout.PKI(certificate+".key"))
				return &pair, err
			}
		}
		client := http.Client{Timeout: 20 * time.Second, Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
		response, err := client.Get("https://" + c.ControlPlaneAddress(port).String() + path)
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	}
	for _, endpoint := range []struct {
		port                  uint16
		path, allowed, denied string
	}{
		{network.LoopbackEtcdPort, "/version", "apiserver-etcd-client", "admin"},
		{network.LoopbackEtcdPeerPort, "/version", "apiserver-etcd-client", "admin"},
		{network.LoopbackAPIServerPort, "/version", "admin", "apiserver-etcd-client"},
		{network.LoopbackKubeletPort, "/containerLogs/default/demo-0/member", "apiserver-kubelet", "scheduler"},
	} {
		for certificate, want := range map[string]bool{endpoint.allowed: true, endpoint.denied: false, "": false} {
			if got := canGet(endpoint.port, endpoint.path, certificate); got != want {
				r.Errorf("port %d with certificate %q: success is %t, want %t", endpoint.port, certificate, got, want)
			}
		}
	}
	if stat, err := os.Stat(r.layout.Root); err != nil || stat.Mode().Perm() != 0o700 {
		r.Errorf("other users can enter the state folder (%v)", err)
	}
}

func checkUnsupported(r *testRig, _ *state.Cluster) {
	r.assertFailure("CLUSTER=kind", "kubectl", "--kubeconfig", r.layout.Kubeconfig(), "exec", "demo-0", "--", "sh")
	r.assertFailure("CLUSTER=local", "quorate-cluster", "--state", r.layout.Root, "stop-node", "node-1")
	r.kubectl("run", "web", "--image=nginx")
	r.kubectl("wait", "pod/web", "--for=jsonpath={.status.containerStatuses[0].state.waiting.reason}=ErrImagePull")
	r.kubectl("delete", "pod/web", "--timeout=30s")
}

func checkLivenessAndConfigMap(r *testRig, _ *state.Cluster) {
	image := r.layout.Bin("images/shell:test")
	if err := os.Symlink("/bin/sh", image); err != nil && !os.IsExist(err) {
		r.Fatal(err)
	}
	defer os.Remove(image)
	r.kubectl("create", "configmap", "settings", "--from-literal=greeting=before")
	r.kubectl("apply", "-f", "testdata/unhealthy.yaml")
	r.kubectl("wait", "pod/unhealthy", "--for=jsonpath={.status.containerStatuses[0].lastState.terminated.exitCode}=143")
	r.kubectl("patch", "configmap", "settings", "-p", `{"data":{"greeting":"after"}}`)
	r.waitFor("a restart that reads the new value", func() bool { return strings.Contains(r.kubectl("logs", "--previous", "unhealthy"), "after") })
	r.kubectl("delete", "pod/unhealthy", "--timeout=30s")
}

func checkRecovery(r *testRig, c *state.Cluster) {
	memberIDs := func() string { return r.kubectl("get", "etcd/demo", "-o", "jsonpath={.status.members[*].id}") }
	idsBefore, daemons := memberIDs(), daemon.Set{Dir: r.layout.DaemonsDir()}
	for _, name := range daemons.Names() {
		if pid := daemons.PID(name); pid == 0 || syscall.Kill(pid, syscall.SIGKILL) != nil {
			r.Fatalf("%s is not running", name)
		}
	}
	// A dying process loses its command line before it closes its sockets.
	ports := []uint16{network.LoopbackEtcdPort, network.LoopbackEtcdPeerPort, network.LoopbackAPIServerPort, network.LoopbackKubeletPort}
	r.waitFor("the pods to die with their daemon", func() bool {
		return len(r.embeddedProcesses()) == 0 && network.CheckPortsFree(c.Plan().ControlPlaneIPs()[0], ports...) == nil
	})
	for _, port := range []uint16{embedded.MemberPorts[0], network.LoopbackEtcdPort} {
		listener, err := net.Listen("tcp", c.ControlPlaneAddress(port).String())
		if err != nil {
			r.Fatal(err)
		}
		r.assertFailure(fmt.Sprintf("port %d is in use", port), "quorate-cluster", "--state", r.layout.Root, "up", "--embedded")
		_ = listener.Close()
	}
	r.runCLI("up", "--embedded")
	for _, condition := range []string{"jsonpath={.status.containerStatuses[0].restartCount}=1", "condition=Ready"} {
		r.kubectl("wait", "pods", "--all", "--all-namespaces", "--for="+condition, "--timeout=2m")
	}
	r.kubectl("wait", "etcd/demo", "--for=condition=Ready", "--timeout=2m")
	if idsAfter := memberIDs(); idsAfter != idsBefore {
		r.Errorf("the members are %s, and were %s", idsAfter, idsBefore)
	}
}
