package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// Main runs the command line and returns the exit code.
func Main() int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err := newRootCommand().ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	if errors.Is(err, context.Canceled) {
		fmt.Fprintln(os.Stderr, "cluster: interrupted; the same command goes on from here")
		return 130
	}
	fmt.Fprintln(os.Stderr, "cluster:", err)
	return 1
}

// options are the flags that every command has.
type options struct{ stateDir string }

func (o *options) layout() (state.Layout, error) { return state.NewLayout(o.stateDir) }

func newRootCommand() *cobra.Command {
	o := &options{}
	root := &cobra.Command{
		Use:   "quorate-cluster",
		Short: "A Kubernetes on this machine, for the demo and the tests",
		Long: "A Kubernetes on this machine, with one of two kinds of node. Embedded nodes run pods as plain processes on loopback,\n" +
			"and need no privileges. Local nodes are network namespaces with their own containerd and kubelet, and need root.\n" +
			"Several clusters may run side by side, one per state folder.",
		SilenceUsage: true, SilenceErrors: true,
	}
	root.PersistentFlags().StringVar(&o.stateDir, "state", ".cluster", "the folder that holds the cluster; its bin/ has the binaries")
	root.AddCommand(
		newUpCommand(o), newDownCommand(o), newKillCommand(o), newStatusCommand(o), newLoadCommand(o), newImageCommand(), newTuneCommand(o),
		newStopNodeCommand(o), newStartNodeCommand(o), newCutCommand(o), newHealCommand(o), newRemoveNodeCommand(o),
		newForwardCommand(), newProvisionCommand(), newEmbeddedNodesCommand(o),
	)
	return root
}
