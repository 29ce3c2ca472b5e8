package cli

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/cluster/internal/cluster"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// newNodeCommand returns a command whose only argument is the name of a node.
func newNodeCommand(o *options, use, short string, run func(ctx context.Context, l state.Layout, name string, out io.Writer) error) *cobra.Command {
	return &cobra.Command{
		Use:   use + " NAME",
		Short: short,
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			l, err := o.layout()
			if err != nil {
				return err
			}
			return run(cmd.Context(), l, args[0], cmd.OutOrStdout())
		},
	}
}

func newStopNodeCommand(o *options) *cobra.Command {
	return newNodeCommand(o, "stop-node", "Cut a node's power: its processes end at once, and its volumes lose what is not synced", cluster.StopNode)
}

func newStartNodeCommand(o *options) *cobra.Command {
	return newNodeCommand(o, "start-node", "Boot a stopped node and wait until it is Ready", cluster.StartNode)
}

func newCutCommand(o *options) *cobra.Command {
	return newNodeCommand(o, "cut", "Partition a node from all others; what runs on it goes on",
		func(ctx context.Context, l state.Layout, name string, out io.Writer) error {
			return cluster.SetPartitioned(ctx, l, name, true, out)
		})
}

func newHealCommand(o *options) *cobra.Command {
	return newNodeCommand(o, "heal", "Connect a node that was cut off",
		func(ctx context.Context, l state.Layout, name string, out io.Writer) error {
			return cluster.SetPartitioned(ctx, l, name, false, out)
		})
}

func newRemoveNodeCommand(o *options) *cobra.Command {
	var deleteObject bool
	cmd := newNodeCommand(o, "remove-node", "Remove a node for good, with its volumes",
		func(ctx context.Context, l state.Layout, name string, out io.Writer) error {
			return cluster.RemoveNode(ctx, l, name, deleteObject, out)
		})
	cmd.Flags().BoolVar(&deleteObject, "delete-object", false, "delete the Node object too")
	return cmd
}
