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

// labelControlPlane sets the role label on the control-plane node. A kubelet is not allowed to set this label itself.
func labelControlPlane(ctx context.Context, l state.Layout, c *state.Cluster) error {
	if !c.HasControlPlane() {
		return nil
	}
	clientset, err := newAdminClient(l)
	if err != nil {
		return err
	}
	label := []byte(`{"metadata":{"labels":{"node-role.kubernetes.io/control-plane":""}}}`)
	name := state.ControlPlaneNode().Name
	if _, err := clientset.CoreV1().Nodes().Patch(ctx, name, types.MergePatchType, label, metav1.PatchOptions{}); err != nil {
		return fmt.Errorf("label %s: %w", name, err)
	}
	return nil
}

// etcdURL returns the URL at which the control-plane node exposes etcd.
func etcdURL(c *state.Cluster) string {
	address := c.Plan().NodeIPs(network.ControlPlaneNode)[0]
	return "https://" + netip.AddrPortFrom(address, network.EtcdPort).String()
}
