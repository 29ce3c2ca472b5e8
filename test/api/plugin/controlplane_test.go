//go:build envtest

package plugin

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin"
)

// TestPluginControlPlane verifies that the explorer pod is created, reached through a port-forward and deleted on
// exit, and that a leftover pod is replaced.
func TestPluginControlPlane(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	createObjects(t, &corev1.Node{Name: "control-plane", Labels: map[string]string{"node-role.kubernetes.io/control-plane": ""}})
	etcdAddress := c.startPlaintextEtcd()
	var leftoverPod *corev1.Pod
	for range 2 {
		ctx, stop := context.WithCancel(t.Context())
		out, exitCodes := &syncBuffer{}, make(chan int, 1)
		go func() {
			streams := genericiooptions.IOStreams{Out: out, ErrOut: out}
			exitCodes <- plugin.Run(ctx, c.newAdmin().withConnectionFlags([]string{"ui", "--control-plane", "--no-browser"}), streams)
		}()
		pod := scheduleExplorerPod(t, leftoverPod)
		leftoverPod = pod.DeepCopy()
		stopExplorer := serveExplorer(t, pod, etcdAddress)
		eventually(t, "it prints the link", func(context.Context) error {
			if !explorerURLPattern.MatchString(out.String()) {
				return errNotYet
			}
			return nil
		})
		jar, _ := cookiejar.New(nil)
		browser := &http.Client{Jar: jar}
		explorerURL, _ := url.Parse(explorerURLPattern.FindString(out.String()))
		httpGet(t, browser, explorerURL.String())
		assertContains(t, httpGet(t, browser, "http://"+explorerURL.Host+"/api/v1/targets"), "control-plane")
		stop()
		if code := <-exitCodes; code != 0 {
			t.Errorf("got exit code %d:\n%s", code, out)
		}
		stopExplorer()
		eventually(t, "the pod is gone", func(ctx context.Context) error {
			// The fake kubelet does not complete a graceful deletion.
			_ = server.Delete(ctx, leftoverPod, client.GracePeriodSeconds(0))
			if server.Get(ctx, client.ObjectKeyFromObject(leftoverPod), &corev1.Pod{}) == nil {
				return errNotYet
			}
			return nil
		})
		leftoverPod.ResourceVersion, leftoverPod.UID = "", ""
		leftoverPod.Status = corev1.PodStatus{}
		createObjects(t, leftoverPod) // Simulate a plugin that was killed before its cleanup.
	}
}

// scheduleExplorerPod waits for an explorer pod other than leftoverPod, and binds it to the fake node.
func scheduleExplorerPod(t *testing.T, leftoverPod *corev1.Pod) *corev1.Pod {
	t.Helper()
	var pod corev1.Pod
	eventually(t, "the pod is created", func(ctx context.Context) error {
		list := &corev1.PodList{}
		if err := server.List(ctx, list, client.InNamespace("kube-system")); err != nil {
			return err
		}
		for _, p := range list.Items {
			if strings.HasPrefix(p.Name, "quorate-explorer") && (leftoverPod == nil || p.UID != leftoverPod.UID) {
				pod = p
				return nil
			}
		}
		return errNotYet
	})
	binding := &corev1.Binding{
		Namespace: pod.Namespace, Name: pod.Name,
		Target: corev1.ObjectReference{Kind: "Node", Name: nodeName},
	}
	if err := server.SubResource("binding").Create(t.Context(), &pod, binding); err != nil {
		t.Fatal(err)
	}
	return &pod
}

// serveExplorer runs the explorer in place of the pod's container, until the returned function is called.
func serveExplorer(t *testing.T, pod *corev1.Pod, etcdAddress string) (shutdown func()) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	local := &explorer.LocalServer{Listener: listener, Targets: []explorer.ResolvedTarget{{
		Target: explorer.Target{ID: "control-plane", Title: "Kubernetes"},
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{"http://" + etcdAddress}})
		},
	}}}
	address := listener.Addr().(*net.TCPAddr)
	setPortHandler(pod, address.Port, func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		upstream, err := net.Dial("tcp", address.String())
		if err != nil {
			return
		}
		defer func() { _ = upstream.Close() }()
		go func() { _, _ = io.Copy(upstream, conn); _ = upstream.Close() }()
		_, _ = io.Copy(conn, upstream)
	})
	setPodLog(pod, local.URL()+"\n")
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); _ = local.Serve(ctx) }()
	eventually(t, "the pod runs", func(ctx context.Context) error {
		if err := server.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
			return err
		}
		pod.Status.Phase = corev1.PodRunning
		return server.Status().Update(ctx, pod)
	})
	return func() { stop(); <-done }
}
