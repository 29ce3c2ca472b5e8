package cluster

import (
	"context"
	"fmt"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// labelControlPlane says which node the control plane's is: a kubelet may not say so of itself.
func labelControlPlane(ctx context.Context, l state.Layout, c *state.Cluster) error {
	if !c.HasControlPlane() {
		return nil
	}
	k, err := client(l)
	if err != nil {
		return err
	}
	label := []byte(`{"metadata":{"labels":{"node-role.kubernetes.io/control-plane":""}}}`)
	name := state.ControlPlaneNode().Name
	if _, err := k.CoreV1().Nodes().Patch(ctx, name, types.MergePatchType, label, metav1.PatchOptions{}); err != nil {
		return fmt.Errorf("label %s: %w", name, err)
	}
	return nil
}

// etcdURL is where the control plane's node answers for etcd.
func etcdURL(c *state.Cluster) string {
	address := c.Plan().Node(network.ControlPlaneNode)[0]
	return "https://" + netip.AddrPortFrom(address, network.EtcdPort).String()
}
