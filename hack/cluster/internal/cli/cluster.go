package cli

import (
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/cluster/internal/cluster"
	"github.com/quorate/quorate/hack/cluster/internal/network"
)

func newUpCommand(o *options) *cobra.Command {
	var nodes int
	var family, domain string
	var controlPlane, embedded bool
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Start the cluster, or mend and grow the one there is",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			opts := cluster.UpOptions{Domain: domain, ControlPlane: controlPlane, Embedded: embedded}
			if cmd.Flags().Changed("nodes") {
				if nodes < 1 {
					return fmt.Errorf("--nodes %d: a cluster has at least one node", nodes)
				}
				opts.Nodes = nodes
			}
			if family != "" {
				f, err := network.ParseFamily(family)
				if err != nil {
					return err
				}
				opts.Family = f
			}
			l, err := o.layout()
			if err != nil {
				return err
			}
			return cluster.Up(cmd.Context(), l, opts, cmd.OutOrStdout())
		},
	}
	cmd.Flags().BoolVar(&embedded, "embedded", false, "run pods as plain processes on loopback addresses; needs no root")
	cmd.Flags().IntVar(&nodes, "nodes", 3, "how many nodes; more than there are adds some")
	cmd.Flags().StringVar(&family, "family", "", "ipv4, ipv6 or dual (default ipv4)")
	cmd.Flags().BoolVar(&controlPlane, "control-plane", false,
		"add node-0, which stands for the control plane's machine: its etcd answers there, and ordinary pods stay away")
	cmd.Flags().StringVar(&domain, "cluster-domain", "", "DNS domain of the cluster (default cluster.local)")
	return cmd
}

func newDownCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:   "down",
		Short: "End the cluster and leave nothing of it on the machine",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := o.layout()
			if err != nil {
				return err
			}
			return cluster.Down(cmd.Context(), l, cmd.OutOrStdout())
		},
	}
}

func newKillCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:   "kill",
		Short: "Kill all processes of an embedded cluster and keep its data; up starts it again",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := o.layout()
			if err != nil {
				return err
			}
			return cluster.Kill(cmd.Context(), l)
		},
	}
}

func newStatusCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Say what runs; the exit code says whether all is well",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := o.layout()
			if err != nil {
				return err
			}
			return cluster.PrintStatus(cmd.Context(), l, cmd.OutOrStdout())
		},
	}
}

func newLoadCommand(o *options) *cobra.Command {
	var controlPlane bool
	cmd := &cobra.Command{
		Use:   "load IMAGE.tar...",
		Short: "Load image tarballs into every running node; nodes that have them are left alone",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, paths []string) error {
			l, err := o.layout()
			if err != nil {
				return err
			}
			return cluster.LoadImages(cmd.Context(), l, paths, controlPlane, cmd.OutOrStdout())
		},
	}
	cmd.Flags().BoolVar(&controlPlane, "control-plane", false, "into the control plane's node, too")
	return cmd
}

func newTuneCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:       "tune throughput|latency",
		Short:     "Share the processors for many tests at once, or as Linux does by default",
		ValidArgs: slices.Sorted(maps.Keys(cluster.Tunings)),
		Args:      cobra.MatchAll(cobra.ExactArgs(1), cobra.OnlyValidArgs),
		RunE: func(_ *cobra.Command, args []string) error {
			l, err := o.layout()
			if err != nil {
				return err
			}
			return cluster.Tune(l, cluster.Tunings[args[0]])
		},
	}
}
