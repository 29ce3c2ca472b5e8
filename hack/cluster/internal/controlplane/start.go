package controlplane

import (
	"context"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

const (
	etcd      = "etcd"
	apiServer = "kube-apiserver"
	forwarder = "forwarder"
)

// Daemons lists the control plane's daemons in the order they start.
var Daemons = []string{etcd, apiServer, forwarder, "kube-controller-manager", "kube-scheduler", "provisioner"}

// StartServer starts etcd, the API server and the forwarder. It does not wait until the API server is ready.
func StartServer(ctx context.Context, l state.Layout, c *state.Cluster) error {
	if err := cgroup.Create(l.ControlPlaneCgroup()); err != nil {
		return err
	}
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	if err := daemons.Start(newDaemonSpec(l, etcd, config.EtcdArgs(l, c))); err != nil {
		return err
	}
	if err := waitForEtcd(ctx, daemons, l); err != nil {
		return err
	}
	if err := daemons.Start(newDaemonSpec(l, apiServer, config.APIServerArgs(l, c))); err != nil {
		return err
	}
	return startForwarder(daemons, l, c)
}

// StartClients starts the daemons that are clients of the API server: the controller manager, the scheduler and the
// provisioner.
func StartClients(l state.Layout, c *state.Cluster) error {
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	provisioner := []string{
		l.Bin("quorate-cluster"), "provision", "--kubeconfig=" + l.PKI("provisioner.kubeconfig"),
		"--root=" + l.VolumeRoot(),
	}
	for _, spec := range []daemon.Spec{
		newDaemonSpec(l, "kube-controller-manager", config.ControllerManagerArgs(l, c)),
		newDaemonSpec(l, "kube-scheduler", config.SchedulerArgs(l)),
		newDaemonSpec(l, "provisioner", provisioner),
	} {
		if err := daemons.Start(spec); err != nil {
			return err
		}
	}
	return nil
}

func newDaemonSpec(l state.Layout, name string, argv []string) daemon.Spec {
	return daemon.Spec{
		Name: name, Argv: argv, Log: l.Log(name), Netns: network.Path(l.ControlPlaneNetns()),
		Cgroup: l.ControlPlaneCgroup(),
	}
}

func waitForEtcd(ctx context.Context, daemons daemon.Set, l state.Layout) error {
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		pid := daemons.PID(etcd)
		switch {
		case pid == 0:
			return fmt.Errorf("the control plane's etcd ended; its log is %s", l.Log(etcd))
		case network.IsListening(pid, network.EtcdPort):
			return nil
		case time.Now().After(deadline) || ctx.Err() != nil:
			return fmt.Errorf("the control plane's etcd does not listen; its log is %s", l.Log(etcd))
		}
	}
}

// startForwarder opens the listener in the host's network namespace and passes it to the forwarder, which runs in the
// control plane's.
func startForwarder(daemons daemon.Set, l state.Layout, c *state.Cluster) error {
	if daemons.IsRunning(forwarder) {
		return nil
	}
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: c.Port})
	if err != nil {
		return fmt.Errorf("port %d, where this cluster's API server answers, is taken by another program. "+
			"End that, or make a new cluster: make cluster-down cluster-up CLUSTER=local: %w", c.Port, err)
	}
	defer listener.Close()
	file, err := listener.File()
	if err != nil {
		return err
	}
	defer file.Close()
	spec := newDaemonSpec(l, forwarder, []string{l.Bin("quorate-cluster"), "forward", "--target=" + config.APIServerEndpoint(c).String()})
	spec.Files = []*os.File{file}
	return daemons.Start(spec)
}

// FindFreePort returns an unused TCP port on 127.0.0.1.
func FindFreePort() (int, error) {
	l, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return 0, fmt.Errorf("find a free port: %w", err)
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port, nil
}
