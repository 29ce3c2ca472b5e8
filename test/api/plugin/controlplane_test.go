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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin"
)

// TestPluginControlPlane: a pod is started, reached through a port-forward, and removed at the end; one that was left is
// replaced.
func TestPluginControlPlane(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	create(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "control-plane", Labels: map[string]string{"node-role.kubernetes.io/control-plane": ""}}})
	etcd := c.plainEtcd()
	var left *corev1.Pod
	for range 2 {
		ctx, stop := context.WithCancel(t.Context())
		out, ended := &output{}, make(chan int, 1)
		go func() {
			ended <- plugin.Run(ctx, c.administrator().flags([]string{"ui", "--control-plane", "--no-browser"}), genericiooptions.IOStreams{Out: out, ErrOut: out})
		}()
		pod := controlPlanePod(t, left)
		left = pod.DeepCopy()
		served := serveExplorer(t, pod, etcd)
		eventually(t, "it prints the link", func(context.Context) error {
			if !link.MatchString(out.String()) {
				return errNotYet
			}
			return nil
		})
		jar, _ := cookiejar.New(nil)
		browser := &http.Client{Jar: jar}
		at, _ := url.Parse(link.FindString(out.String()))
		get(t, browser, at.String())
		wants(t, get(t, browser, "http://"+at.Host+"/api/v1/targets"), "control-plane")
		stop()
		if code := <-ended; code != 0 {
			t.Errorf("it ends with %d:\n%s", code, out)
		}
		served()
		eventually(t, "the pod is gone", func(ctx context.Context) error {
			// There is no kubelet that lets it end.
			_ = server.Delete(ctx, left, client.GracePeriodSeconds(0))
			if server.Get(ctx, client.ObjectKeyFromObject(left), &corev1.Pod{}) == nil {
				return errNotYet
			}
			return nil
		})
		left.ResourceVersion, left.UID = "", ""
		left.Status = corev1.PodStatus{}
		create(t, left) // as after kill -9
	}
}

// controlPlanePod waits for the pod, which is not the one that was left, and puts it on our node.
func controlPlanePod(t *testing.T, left *corev1.Pod) *corev1.Pod {
	t.Helper()
	var pod corev1.Pod
	eventually(t, "the pod is made", func(ctx context.Context) error {
		list := &corev1.PodList{}
		if err := server.List(ctx, list, client.InNamespace("kube-system")); err != nil {
			return err
		}
		for _, p := range list.Items {
			if strings.HasPrefix(p.Name, "quorate-explorer") && (left == nil || p.UID != left.UID) {
				pod = p
				return nil
			}
		}
		return errNotYet
	})
	binding := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name}, Target: corev1.ObjectReference{Kind: "Node", Name: nodeName}}
	if err := server.SubResource("binding").Create(t.Context(), &pod, binding); err != nil {
		t.Fatal(err)
	}
	return &pod
}

// serveExplorer is what the pod's container does. It runs until the returned function is called.
func serveExplorer(t *testing.T, pod *corev1.Pod, etcd string) (end func()) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	local := &explorer.Local{Listener: listener, Places: []explorer.Place{{
		Target: explorer.Target{ID: "control-plane", Title: "Kubernetes"},
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{"http://" + etcd}})
		},
	}}}
	address := listener.Addr().(*net.TCPAddr)
	answers(pod, address.Port, func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		to, err := net.Dial("tcp", address.String())
		if err != nil {
			return
		}
		defer func() { _ = to.Close() }()
		go func() { _, _ = io.Copy(to, conn); _ = to.Close() }()
		_, _ = io.Copy(conn, to)
	})
	writes(pod, local.URL()+"\n")
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = local.Serve(ctx) }()
	eventually(t, "the pod runs", func(ctx context.Context) error {
		if err := server.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
			return err
		}
		pod.Status.Phase = corev1.PodRunning
		return server.Status().Update(ctx, pod)
	})
	return func() { stop(); <-ended }
}
