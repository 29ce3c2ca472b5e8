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

const patience = 2 * time.Minute

// client talks to the API server as the administrator.
func client(l state.Layout) (kubernetes.Interface, error) {
	cfg, err := clientcmd.BuildConfigFromFlags("", l.Kubeconfig())
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig: %w", err)
	}
	cfg.QPS, cfg.Burst, cfg.Timeout = 50, 100, 5*time.Second
	return kubernetes.NewForConfig(cfg)
}

// errExited ends a poll at once: the program that it waits for is no longer running.
var errExited = errors.New("exited")

// poll repeats check until it has nothing to object to. What it objected to last becomes the error.
func poll(ctx context.Context, what string, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		objection := check(ctx)
		if objection == nil || errors.Is(objection, errExited) {
			return objection
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s: gave up waiting: %w", what, objection)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func waitForServer(ctx context.Context, l state.Layout) error {
	k, err := client(l)
	if err != nil {
		return err
	}
	const name = "kube-apiserver"
	return poll(ctx, "API server (its log is "+l.Log(name)+")", func(ctx context.Context) error {
		if err := checkAlive(l, "etcd", name); err != nil {
			return err
		}
		return k.Discovery().RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
	})
}

// checkAlive returns errExited for the first of the daemons that is not running.
func checkAlive(l state.Layout, names ...string) error {
	for _, name := range names {
		if !(daemon.Set{Dir: l.Records()}).Alive(name) {
			return fmt.Errorf("%s %w; the cause is at the end of %s. To start anew, run make cluster-down first", name, errExited, l.Log(name))
		}
	}
	return nil
}

// restarts is how often a kubelet is started again that ends while its node is waited for. All kubelets of this machine
// make their socket for device plugins in one folder, and one that does so at the same moment as another ends.
const restarts = 3

// waitForNodes waits until these nodes are Ready.
func waitForNodes(ctx context.Context, l state.Layout, c *state.Cluster, nodes []state.Node) error {
	k, err := client(l)
	if err != nil {
		return err
	}
	again, set := map[string]int{}, daemon.Set{Dir: l.Records()}
	return poll(ctx, "nodes (logs in "+l.Log("*.kubelet")+")", func(ctx context.Context) error {
		ready, err := readiness(ctx, k, l)
		if err != nil {
			return err
		}
		var late []string
		for _, n := range nodes {
			if ready[n.Name] || n.Cut {
				continue
			}
			late = append(late, n.Name+why(l, n))
			if again[n.Name] < restarts && !set.Alive(l.Of(n).Daemon("kubelet")) {
				again[n.Name]++
				if err := node.Join(l.Of(n), c); err != nil {
					return err
				}
			}
		}
		if len(late) > 0 {
			return fmt.Errorf("not Ready: %s", strings.Join(late, ", "))
		}
		return nil
	})
}

// why adds which of a node's daemons has ended.
func why(l state.Layout, n state.Node) string {
	set := daemon.Set{Dir: l.Records()}
	if name := l.Of(n).Daemon("kubelet"); !set.Alive(name) {
		return " (its kubelet has ended; see " + l.Log(name) + ")"
	}
	return ""
}

// readiness maps each node to whether it is Ready by the word of the kubelet that runs now: after a power cut the
// API server repeats what the last one said.
func readiness(ctx context.Context, k kubernetes.Interface, l state.Layout) (map[string]bool, error) {
	nodes, err := k.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	set := daemon.Set{Dir: l.Records()}
	out := map[string]bool{}
	for _, n := range nodes.Items {
		started := set.Since(n.Name + ".kubelet").Truncate(time.Second)
		for _, cond := range n.Status.Conditions {
			if cond.Type == corev1.NodeReady {
				out[n.Name] = cond.Status == corev1.ConditionTrue && !cond.LastHeartbeatTime.Time.Before(started)
			}
		}
	}
	return out, nil
}

// waitForDNS waits until a DNS server serves.
func waitForDNS(ctx context.Context, l state.Layout) error {
	k, err := client(l)
	if err != nil {
		return err
	}
	return poll(ctx, "DNS (see: kubectl -n kube-system get pods)", func(ctx context.Context) error {
		d, err := k.AppsV1().DaemonSets("kube-system").Get(ctx, "coredns", metav1.GetOptions{})
		if err != nil {
			return err
		}
		if d.Status.NumberAvailable == 0 {
			return fmt.Errorf("no CoreDNS pod is available")
		}
		return nil
	})
}
