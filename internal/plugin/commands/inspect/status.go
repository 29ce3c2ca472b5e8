package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewStatusCommand returns the command `kubectl quorate status`.
func NewStatusCommand(sess *session.Session) *cobra.Command {
	var list listOptions
	var watch bool
	var format output.Format
	cmd := &cobra.Command{
		Use:   "status [NAME]",
		Short: "Show the status of etcd clusters and the next step",
		Long: `Show the status of a cluster: what Quorate is doing or waiting for, your next step, members, database sizes, alarms,
certificates, authentication, backups, and what a disaster would lose now. Without NAME, list all clusters in the
namespace, the most urgent first, and then the backup stores and the backups of each external etcd. For one of those,
NAME is external.SECRETNAME.

The exit code is 3 if a cluster is stalled (action required), has no quorum, or its scheduled backups are not healthy.
With NAME, it is also 3 if a restore is stalled. Backups do not count before the first one has ended. With --watch,
neither backups nor a restore that has not begun count.`,
		Example: `  kubectl quorate status -A
  kubectl quorate status demo
  kubectl quorate status demo -o json | jq -r '.advice[0].command'`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			if watch && format.IsStructured() {
				return exit.UsageErrorf("--watch shows progress as text, and cannot be combined with -o. In a script, first run `kubectl wait --for=condition=Ready`")
			}
			if len(args) == 0 {
				return showClusters(ctx, sess, list, format)
			}
			if list.onlyProblems {
				return exit.UsageErrorf("--problems filters a list, and cannot be combined with NAME")
			}
			if list.allNamespaces {
				return exit.UsageErrorf("-A cannot be combined with NAME. Use -n to select the namespace of %s", args[0])
			}
			if session.IsExternal(args[0]) {
				return showExternal(ctx, sess, sess.Out, args[0], format)
			}
			return showCluster(ctx, sess, args, format, watch)
		}),
	}
	cmd.Flags().BoolVarP(&list.allNamespaces, "all-namespaces", "A", false, "list clusters in all namespaces")
	cmd.Flags().BoolVar(&list.onlyProblems, "problems", false, "without NAME: hide the healthy clusters, stores and backups")
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "with NAME: show progress until the cluster is Ready")
	format.AddFlag(cmd)
	return cmd
}

func showCluster(ctx context.Context, sess *session.Session, args []string, format output.Format, watch bool) error {
	c, err := sess.GetCluster(ctx, args)
	if err != nil {
		return err
	}
	s, _ := observeCluster(ctx, sess, c) // The Summary shows the error.
	s.complete(sess.TargetFlags())
	required := joinRequiredActions(false, s.findRequiredAction())
	if format.IsStructured() {
		return cmp.Or(format.Print(sess.Out, s), required)
	}

	s.print(sess.Out)
	switch {
	case !watch:
		return required
	case s.Ready && !s.Stalled: // --watch ends with Ready, whatever the backups do.
		return nil
	}
	fmt.Fprintln(sess.Out)
	return watchCluster(ctx, sess, c)
}

// watchCluster prints the progress until the cluster is Ready, and its pods agree.
func watchCluster(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	return sess.WaitForCluster(ctx, session.WaitOptions{Wait: true}, c, "Quorate continues in the background.", func(c *v1alpha1.EtcdCluster) (bool, error) {
		if isReady, err := etcdcluster.ReadyOrStalled(c); !isReady || err != nil {
			return false, err
		}

		s := summarize(c)
		if s.readPodsOf(ctx, sess, c); s.isOutdated {
			return false, fmt.Errorf("%s: %s", s.Reason, s.Message) // An error without an exit code is printed as progress.
		}
		return true, nil
	})
}

// formatQueryError returns the error as a sentence, without the advice to run the status command.
func formatQueryError(err error) string {
	if unavailable, ok := errors.AsType[*etcdconn.UnavailableError](err); ok {
		err = unavailable.Cause
	}
	return strings.TrimSuffix(err.Error(), ".") + "."
}
