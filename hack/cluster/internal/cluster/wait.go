package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/node"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

const pollTimeout = 2 * time.Minute

// newAdminClient returns a Kubernetes client with the administrator's credentials.
func newAdminClient(l state.Layout) (kubernetes.Interface, error) {
	cfg, err := clientcmd.BuildConfigFromFlags("", l.Kubeconfig())
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig: %w", err)
	}
	cfg.QPS, cfg.Burst, cfg.Timeout = 50, 100, 5*time.Second
	return kubernetes.NewForConfig(cfg)
}

// errExited means that a daemon is no longer running. It stops poll immediately.
var errExited = errors.New("exited")

// poll repeats check until it returns nil or errExited. After pollTimeout it returns the last error of check.
func poll(ctx context.Context, description string, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	for {
		err := check(ctx)
		if err == nil || errors.Is(err, errExited) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s: gave up waiting: %w", description, err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func waitForAPIServer(ctx context.Context, l state.Layout) error {
	clientset, err := newAdminClient(l)
	if err != nil {
		return err
	}
	const name = "kube-apiserver"
	return poll(ctx, "API server (its log is "+l.Log(name)+")", func(ctx context.Context) error {
		if err := checkAlive(l, "etcd", name); err != nil {
			return err
		}
		return clientset.Discovery().RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
	})
}

// checkAlive returns errExited for the first of the daemons that is not running.
func checkAlive(l state.Layout, names ...string) error {
	for _, name := range names {
		if !(daemon.Set{Dir: l.DaemonsDir()}).IsRunning(name) {
			return fmt.Errorf("%s %w; the cause is at the end of %s. To start anew, run make cluster-down first", name, errExited, l.Log(name))
		}
	}
	return nil
}

// maxKubeletRestarts limits how often waitForNodes restarts a kubelet that has exited. All kubelets on the host create
// their device plugin socket in the same directory, and a kubelet exits if it races with another one there.
const maxKubeletRestarts = 3

// waitForNodes waits until these nodes are Ready.
func waitForNodes(ctx context.Context, l state.Layout, c *state.Cluster, nodes []state.Node) error {
	clientset, err := newAdminClient(l)
	if err != nil {
		return err
	}
	restartCounts, daemons := map[string]int{}, daemon.Set{Dir: l.DaemonsDir()}
	return poll(ctx, "nodes (logs in "+l.Log("*.kubelet")+")", func(ctx context.Context) error {
		ready, err := getNodeReadiness(ctx, clientset, l)
		if err != nil {
			return err
		}
		var notReady []string
		for _, n := range nodes {
			if ready[n.Name] || n.Partitioned {
				continue
			}
			notReady = append(notReady, n.Name+kubeletExitHint(l, n))
			if restartCounts[n.Name] < maxKubeletRestarts && !daemons.IsRunning(l.ForNode(n).DaemonName("kubelet")) {
				restartCounts[n.Name]++
				if err := node.Join(l.ForNode(n), c); err != nil {
					return err
				}
			}
		}
		if len(notReady) > 0 {
			return fmt.Errorf("not Ready: %s", strings.Join(notReady, ", "))
		}
		return nil
	})
}

// kubeletExitHint returns a suffix for an error message if the node's kubelet has exited, and "" otherwise.
func kubeletExitHint(l state.Layout, n state.Node) string {
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	if name := l.ForNode(n).DaemonName("kubelet"); !daemons.IsRunning(name) {
		return " (its kubelet has ended; see " + l.Log(name) + ")"
	}
	return ""
}

// getNodeReadiness maps each node name to whether its current kubelet has reported Ready. It ignores older heartbeats,
// because after a power failure the Node still has the status that the previous kubelet wrote.
func getNodeReadiness(ctx context.Context, clientset kubernetes.Interface, l state.Layout) (map[string]bool, error) {
	nodes, err := clientset.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	ready := map[string]bool{}
	for _, n := range nodes.Items {
		kubeletStartTime := daemons.StartTime(n.Name + ".kubelet").Truncate(time.Second)
		for _, cond := range n.Status.Conditions {
			if cond.Type == corev1.NodeReady {
				ready[n.Name] = cond.Status == corev1.ConditionTrue && !cond.LastHeartbeatTime.Time.Before(kubeletStartTime)
			}
		}
	}
	return ready, nil
}

// waitForDNS waits until a CoreDNS pod is available.
func waitForDNS(ctx context.Context, l state.Layout) error {
	clientset, err := newAdminClient(l)
	if err != nil {
		return err
	}
	return poll(ctx, "DNS (see: kubectl -n kube-system get pods)", func(ctx context.Context) error {
		d, err := clientset.AppsV1().DaemonSets("kube-system").Get(ctx, "coredns", metav1.GetOptions{})
		if err != nil {
			return err
		}
		if d.Status.NumberAvailable == 0 {
			return fmt.Errorf("no CoreDNS pod is available")
		}
		return nil
	})
}
