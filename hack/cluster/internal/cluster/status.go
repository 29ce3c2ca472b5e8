package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/quorate/quorate/hack/cluster/internal/controlplane"
	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/node"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// ErrUnhealthy means that PrintStatus has found and printed a problem.
var ErrUnhealthy = errors.New("the cluster is not healthy; repair it with make cluster-up, and the same CLUSTER")

// PrintStatus prints the state of the cluster's daemons and nodes. It returns ErrUnhealthy if one of them has failed.
func PrintStatus(ctx context.Context, l state.Layout, out io.Writer) error {
	c, err := l.Load()
	if err != nil {
		return err
	}
	if c.IsEmbedded() {
		return printEmbeddedStatus(ctx, l, c, out)
	}
	ready, apiErr := readyNodes(ctx, l)
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	healthy := apiErr == nil
	w := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	fmt.Fprintf(w, "state\t%s\nkubeconfig\t%s\nfamily\t%s, domain %s\n", l.Root, l.Kubeconfig(), c.Family, c.Domain)
	server := c.ServerURL()
	if apiErr != nil {
		server += " does not answer: " + apiErr.Error()
	}
	fmt.Fprintf(w, "API server\t%s\n", server)
	exitedNames := listExitedDaemons(daemons, controlplane.Daemons)
	healthy = healthy && exitedNames == ""
	fmt.Fprintf(w, "control plane\t%s\n", formatDaemonStatus(exitedNames))
	if c.HasControlPlane() {
		fmt.Fprintf(w, "etcd\t%s, with %s, %s and .key\n", etcdURL(c), l.PKI("etcd/ca.crt"), l.PKI("apiserver-etcd-client.crt"))
	}
	for _, n := range c.Nodes {
		text, ok := describeNode(l.ForNode(n), daemons, ready[n.Name])
		healthy = healthy && ok
		address := network.Join(c.Plan().NodeIPs(n.Index))
		fmt.Fprintf(w, "%s\t%s\t%s\tnsenter --net=%s\n", n.Name, text, address, network.Path(l.ForNode(n).Netns()))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if !healthy {
		return ErrUnhealthy
	}
	return nil
}

func readyNodes(ctx context.Context, l state.Layout) (map[string]bool, error) {
	clientset, err := newAdminClient(l)
	if err != nil {
		return nil, err
	}
	return getNodeReadiness(ctx, clientset, l)
}

// describeNode returns a node's state as text. A node that was stopped or partitioned on purpose counts as healthy.
func describeNode(l state.NodeLayout, daemons daemon.Set, ready bool) (text string, healthy bool) {
	if l.Node.Stopped {
		return "off", true
	}
	names := make([]string, len(node.Daemons))
	for i, d := range node.Daemons {
		names[i] = l.DaemonName(d)
	}
	exitedNames := listExitedDaemons(daemons, names)
	text = formatDaemonStatus(exitedNames)
	switch {
	case l.Node.Partitioned:
		return text + ", cut off", exitedNames == ""
	case ready:
		return text + ", Ready", exitedNames == ""
	default:
		return text + ", not Ready", false
	}
}

// listExitedDaemons returns the comma-separated names of the daemons that are not running.
func listExitedDaemons(daemons daemon.Set, names []string) string {
	var exitedNames []string
	for _, name := range names {
		if !daemons.IsRunning(name) {
			exitedNames = append(exitedNames, name)
		}
	}
	return strings.Join(exitedNames, ", ")
}

func formatDaemonStatus(exitedNames string) string {
	if exitedNames == "" {
		return "running"
	}
	return "ended: " + exitedNames
}
