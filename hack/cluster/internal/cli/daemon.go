package cli

import (
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/cluster/internal/embedded"
	"github.com/quorate/quorate/hack/cluster/internal/forward"
	"github.com/quorate/quorate/hack/cluster/internal/provision"
)

// newForwardCommand returns the hidden command that `up` runs as the API server's port forwarder.
func newForwardCommand() *cobra.Command {
	var target string
	cmd := &cobra.Command{
		Use: "forward", Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return forward.Serve(cmd.Context(), target) },
	}
	cmd.Flags().StringVar(&target, "target", "", "address to forward to")
	return cmd
}

// newEmbeddedNodesCommand returns the hidden command that `up` runs as the daemon of the embedded nodes.
func newEmbeddedNodesCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use: embedded.Daemon, Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := o.layout()
			if err != nil {
				return err
			}
			return embedded.Run(cmd.Context(), l)
		},
	}
}

// newProvisionCommand returns the hidden command that `up` runs as the volume provisioner.
func newProvisionCommand() *cobra.Command {
	var kubeconfig, root string
	cmd := &cobra.Command{
		Use: "provision", Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return provision.Run(cmd.Context(), kubeconfig, root, provision.LoopDevices)
		},
	}
	cmd.Flags().StringVar(&kubeconfig, "kubeconfig", "", "how to reach the API server")
	cmd.Flags().StringVar(&root, "root", "", "folder of all nodes' volumes")
	return cmd
}
