package cluster

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/controlplane"
	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/embedded"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// embeddedDaemons lists the daemons of an embedded cluster in the order in which they start.
var embeddedDaemons = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", embedded.Daemon}

// mergeNodeKind rejects a request that does not fit the cluster's kind of node, and assigns a subnet to a new embedded cluster.
func mergeNodeKind(l state.Layout, c *state.Cluster, opts UpOptions) error {
	switch {
	case len(c.Nodes) > 0 && opts.Embedded != c.IsEmbedded():
		return fmt.Errorf("the cluster in %s has the other kind of node; take it down first, or use another --state", l.Root)
	case opts.Embedded && (opts.ControlPlane || opts.Family == network.IPv6 || opts.Family == network.Dual):
		return errors.New("the embedded Kubernetes has neither IPv6 nor a control-plane node; use CLUSTER=local")
	case opts.Embedded && !c.IsEmbedded():
		// The subnet is derived from the path, so that clones that start at the same time get different subnets. A
		// running cluster's subnet is skipped.
		c.Port = network.LoopbackAPIServerPort
		for attempt := range uint32(8) {
			c.Loopback = network.LoopbackSubnet(crc32.ChecksumIEEE([]byte(l.Root)) + attempt)
			if network.CheckPortsFree(c.Plan().ControlPlaneIPs()[0], network.LoopbackEtcdPort, network.LoopbackAPIServerPort, network.LoopbackKubeletPort) == nil {
				break
			}
		}
	}
	return nil
}

// loadWithKubelets loads the cluster for a command that embedded nodes do not support.
func loadWithKubelets(l state.Layout) (*state.Cluster, error) {
	c, err := l.Load()
	if err == nil && c.IsEmbedded() {
		return nil, errors.New("this command needs nodes with kubelets; start those with: make cluster-up CLUSTER=local")
	}
	return c, err
}

// upEmbedded starts the daemons of an embedded cluster that are not running, and waits until pods can be created.
func upEmbedded(ctx context.Context, l state.Layout, opts UpOptions, progress *progressLogger) error {
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	c, err := prepareEmbedded(l, opts)
	if err != nil {
		return err
	}
	startDaemon := func(name string, argv []string, ports ...uint16) error {
		daemons := daemon.Set{Dir: l.DaemonsDir()}
		if daemons.IsRunning(name) {
			return nil
		}
		if err := network.CheckPortsFree(c.Plan().ControlPlaneIPs()[0], ports...); err != nil {
			return err
		}
		return daemons.Start(daemon.Spec{Name: name, Argv: argv, Log: l.Log(name)})
	}
	if err := startDaemon("etcd", config.EmbeddedEtcdArgs(l, c), network.LoopbackEtcdPort, network.LoopbackEtcdPeerPort); err != nil {
		return err
	}
	if err := startDaemon("kube-apiserver", config.EmbeddedAPIServerArgs(l, c), network.LoopbackAPIServerPort); err != nil {
		return err
	}
	if err := waitForAPIServer(ctx, l); err != nil {
		return err
	}
	progress.logf("API server ready on %s", c.ServerURL())
	if err := errors.Join(
		startDaemon("kube-controller-manager", config.EmbeddedControllerManagerArgs(l, c)),
		startDaemon("kube-scheduler", config.EmbeddedSchedulerArgs(l)),
		startDaemon(embedded.Daemon, []string{l.Bin("quorate-cluster"), "--state", l.Root, embedded.Daemon}, network.LoopbackKubeletPort),
	); err != nil {
		return err
	}
	clientset, err := newAdminClient(l)
	if err != nil {
		return err
	}
	if err := poll(ctx, "register nodes", func(ctx context.Context) error { return embedded.Register(ctx, clientset, l, c) }); err != nil {
		return err
	}
	if err := poll(ctx, "nodes", func(ctx context.Context) error { return checkEmbedded(ctx, l, c) }); err != nil {
		return err
	}
	progress.logf("%d nodes Ready", len(c.Nodes))
	return nil
}

// prepareEmbedded saves the cluster's state and creates its directories and certificates.
func prepareEmbedded(l state.Layout, opts UpOptions) (*state.Cluster, error) {
	c, err := mergeOptions(l, opts)
	if err != nil {
		return nil, err
	}
	if err := network.CheckPortsFree(c.Plan().ControlPlaneIPs()[0], embedded.MemberPorts...); err != nil {
		return nil, err
	}
	// Only the owner may enter the state directory, because it holds volumes, mounted Secrets and logs as plain files.
	if err := errors.Join(os.Chmod(l.Root, 0o700), l.CreateDirs(l.PodsDir()), l.Save(c)); err != nil {
		return nil, err
	}
	return c, controlplane.EnsurePKI(l, c)
}

// checkEmbedded returns nil if an embedded cluster can run pods.
func checkEmbedded(ctx context.Context, l state.Layout, c *state.Cluster) error {
	if err := checkAlive(l, embeddedDaemons...); err != nil {
		return err
	}
	clientset, err := newAdminClient(l)
	if err != nil {
		return err
	}
	// The API server rejects pods until the controller manager has created this account.
	if _, err := clientset.CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{}); err != nil {
		return err
	}
	kubelet, err := net.DialTimeout("tcp", c.ControlPlaneAddress(network.LoopbackKubeletPort).String(), time.Second)
	if err != nil {
		return err
	}
	return kubelet.Close()
}

func printEmbeddedStatus(ctx context.Context, l state.Layout, c *state.Cluster, out io.Writer) error {
	fmt.Fprintf(out, "kubeconfig  %s\nAPI server  %s\nnodes       %d, embedded, in %s\n", l.Kubeconfig(), c.ServerURL(), len(c.Nodes), c.Loopback)
	fmt.Fprintf(out, "daemons     %s\n", formatDaemonStatus(listExitedDaemons(daemon.Set{Dir: l.DaemonsDir()}, embeddedDaemons)))
	err := checkEmbedded(ctx, l, c)
	if errors.Is(err, errExited) {
		return ErrUnhealthy
	}
	return err
}

// Kill ends all processes of an embedded cluster without warning, and keeps its data. The pods die with the nodes.
func Kill(ctx context.Context, l state.Layout) error {
	if hasKubelets(l) {
		return errors.New("this command needs embedded nodes; for nodes with kubelets, use stop-node")
	}
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()

	return killEmbeddedDaemons(ctx, daemon.Set{Dir: l.DaemonsDir()})
}

func killEmbeddedDaemons(ctx context.Context, daemons daemon.Set) error {
	for _, name := range slices.Backward(embeddedDaemons) {
		if err := daemons.Stop(ctx, name, 0); err != nil {
			return err
		}
	}
	return nil
}

// downEmbedded stops an embedded cluster and deletes its data.
func downEmbedded(ctx context.Context, l state.Layout, progress *progressLogger) error {
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	wasStarted := len(daemons.Names()) > 0
	// The nodes get time to kill and reap their pods, so that no process writes to the directories that are removed below.
	if err := daemons.Stop(ctx, embedded.Daemon, 10*time.Second); err != nil {
		return err
	}
	if err := killEmbeddedDaemons(ctx, daemons); err != nil {
		return err
	}
	if err := removeState(l); err != nil {
		return err
	}
	if wasStarted {
		progress.logf("stopped the Kubernetes in %s and deleted its data", l.Root)
	}
	return nil
}
