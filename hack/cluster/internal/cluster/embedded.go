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
func mergeNodeKind(l state.Layout, c *state.Cluster, w Wish) error {
	switch {
	case len(c.Nodes) > 0 && w.Embedded != c.Embedded():
		return fmt.Errorf("the cluster in %s has the other kind of node; take it down first, or use another --state", l.Root)
	case w.Embedded && (w.ControlPlane || w.Family == network.IPv6 || w.Family == network.Dual):
		return errors.New("the embedded Kubernetes has neither IPv6 nor a control-plane node; use CLUSTER=local")
	case w.Embedded && !c.Embedded():
		// The subnet follows from the path, so that clones that start at the same moment differ. A running cluster's subnet is skipped.
		c.Port = network.LoopbackAPIServerPort
		for attempt := range uint32(8) {
			c.Loopback = network.LoopbackSubnet(crc32.ChecksumIEEE([]byte(l.Root)) + attempt)
			if network.CheckPortsFree(c.Plan().ControlPlane()[0], network.LoopbackEtcdPort, network.LoopbackAPIServerPort, network.LoopbackKubeletPort) == nil {
				break
			}
		}
	}
	return nil
}

// loadWithKubelets loads the cluster for a command that embedded nodes do not support.
func loadWithKubelets(l state.Layout) (*state.Cluster, error) {
	c, err := l.Load()
	if err == nil && c.Embedded() {
		return nil, errors.New("this command needs nodes with kubelets; start those with: make cluster-up CLUSTER=local")
	}
	return c, err
}

// upEmbedded starts the daemons of an embedded cluster that are not running, and waits until pods can be created.
func upEmbedded(ctx context.Context, l state.Layout, w Wish, say *teller) error {
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	c, err := prepareEmbedded(l, w)
	if err != nil {
		return err
	}
	start := func(name string, argv []string, ports ...uint16) error {
		set := daemon.Set{Dir: l.Records()}
		if set.Alive(name) {
			return nil
		}
		if err := network.CheckPortsFree(c.Plan().ControlPlane()[0], ports...); err != nil {
			return err
		}
		return set.Start(daemon.Spec{Name: name, Argv: argv, Log: l.Log(name)})
	}
	if err := start("etcd", config.EmbeddedEtcd(l, c), network.LoopbackEtcdPort, network.LoopbackEtcdPeerPort); err != nil {
		return err
	}
	if err := start("kube-apiserver", config.EmbeddedAPIServer(l, c), network.LoopbackAPIServerPort); err != nil {
		return err
	}
	if err := waitForServer(ctx, l); err != nil {
		return err
	}
	say.step("API server ready on %s", c.ServerURL())
	if err := errors.Join(
		start("kube-controller-manager", config.EmbeddedControllers(l, c)),
		start("kube-scheduler", config.EmbeddedScheduler(l)),
		start(embedded.Daemon, []string{l.Bin("quorate-cluster"), "--state", l.Root, embedded.Daemon}, network.LoopbackKubeletPort),
	); err != nil {
		return err
	}
	k, err := client(l)
	if err != nil {
		return err
	}
	if err := poll(ctx, "register nodes", func(ctx context.Context) error { return embedded.Register(ctx, k, l, c) }); err != nil {
		return err
	}
	if err := poll(ctx, "nodes", func(ctx context.Context) error { return checkEmbedded(ctx, l, c) }); err != nil {
		return err
	}
	say.step("%d nodes Ready", len(c.Nodes))
	return nil
}

// prepareEmbedded saves the cluster's record and creates its folders and certificates.
func prepareEmbedded(l state.Layout, w Wish) (*state.Cluster, error) {
	c, err := merge(l, w)
	if err != nil {
		return nil, err
	}
	if err := network.CheckPortsFree(c.Plan().ControlPlane()[0], embedded.MemberPorts...); err != nil {
		return nil, err
	}
	// Volumes, mounted Secrets and logs are plain files below the state folder.
	if err := errors.Join(os.Chmod(l.Root, 0o700), l.MakeFolders(l.Pods()), l.Save(c)); err != nil {
		return nil, err
	}
	return c, controlplane.MakePKI(l, c)
}

// checkEmbedded returns nil if an embedded cluster can run pods.
func checkEmbedded(ctx context.Context, l state.Layout, c *state.Cluster) error {
	if err := checkAlive(l, embeddedDaemons...); err != nil {
		return err
	}
	k, err := client(l)
	if err != nil {
		return err
	}
	// The API server rejects pods until the controller manager has created this account.
	if _, err := k.CoreV1().ServiceAccounts(metav1.NamespaceDefault).Get(ctx, "default", metav1.GetOptions{}); err != nil {
		return err
	}
	kubelet, err := net.DialTimeout("tcp", c.ControlPlaneAddress(network.LoopbackKubeletPort).String(), time.Second)
	if err != nil {
		return err
	}
	return kubelet.Close()
}

func statusEmbedded(ctx context.Context, l state.Layout, c *state.Cluster, out io.Writer) error {
	fmt.Fprintf(out, "kubeconfig  %s\nAPI server  %s\nnodes       %d, embedded, in %s\n", l.Kubeconfig(), c.ServerURL(), len(c.Nodes), c.Loopback)
	fmt.Fprintf(out, "daemons     %s\n", orRunning(ended(daemon.Set{Dir: l.Records()}, embeddedDaemons)))
	err := checkEmbedded(ctx, l, c)
	if errors.Is(err, errExited) {
		return ErrUnwell
	}
	return err
}

// downEmbedded stops an embedded cluster and deletes its data.
func downEmbedded(ctx context.Context, l state.Layout, say *teller) error {
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	set := daemon.Set{Dir: l.Records()}
	wasStarted := len(set.Names()) > 0
	// The nodes get time to kill and reap their pods, so that nothing writes to the folders that are removed below.
	if err := set.Stop(ctx, embedded.Daemon, 10*time.Second); err != nil {
		return err
	}
	for _, name := range slices.Backward(embeddedDaemons) {
		if err := set.Stop(ctx, name, 0); err != nil {
			return err
		}
	}
	if err := removeState(l); err != nil {
		return err
	}
	if wasStarted {
		say.step("stopped the Kubernetes in %s and deleted its data", l.Root)
	}
	return nil
}
