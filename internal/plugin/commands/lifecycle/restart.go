package lifecycle

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

type restartOptions struct {
	session.WaitOptions
	dryRun, outdated, allNamespaces, yes bool
}

// NewRestartCommand returns the command `kubectl quorate restart`.
func NewRestartCommand(sess *session.Session) *cobra.Command {
	var options restartOptions
	cmd := &cobra.Command{
		Use:   "restart [NAME]",
		Short: "Restart all members, one at a time",
		Long: `Restart all members in a rollout, one at a time and the leader last. The command sets spec.update.restartAfter and shows
the progress. Approvals and the operator's limit on concurrent rollouts apply. Clients must retry failed requests and
resume their watches.

With --outdated, the command restarts every Ready cluster whose members lack the operator's member image, as after an
upgrade of Quorate. It first waits until the operator has validated that image, and skips clusters that cannot use it.

You do not need this command after a spec change: Quorate restarts the members automatically.`,
		Example: `  kubectl quorate restart demo
  kubectl quorate restart --outdated -A`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			switch {
			case options.outdated && len(args) > 0:
				return exit.UsageErrorf("--outdated selects the clusters itself, so it cannot be combined with NAME")
			case options.outdated:
				return restartOutdated(ctx, sess, options)
			case options.allNamespaces:
				return exit.UsageErrorf("--all-namespaces needs --outdated")
			}
			c, err := sess.GetCluster(ctx, args)
			if err != nil {
				return err
			}
			return restart(ctx, sess, c, options)
		}),
	}
	cmd.Flags().BoolVar(&options.dryRun, "dry-run", false, "only print what would restart")
	cmd.Flags().BoolVar(&options.outdated, "outdated", false, "restart all clusters in the namespace whose members lack the operator's member image")
	cmd.Flags().BoolVarP(&options.allNamespaces, "all-namespaces", "A", false, "with --outdated, restart clusters in all namespaces")
	cmd.Flags().BoolVarP(&options.yes, "yes", "y", false, "with --outdated, skip the confirmation prompt")
	options.AddFlags(cmd.Flags())
	return cmd
}

// restart requests a rollout. The operator checks the new pods, and chooses the order.
func restart(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options restartOptions) error {
	if err := etcdcluster.CheckActive(c); err != nil {
		return err
	}
	if quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable); quorum != nil && quorum.Status != metav1.ConditionTrue {
		return exit.Errorf(exit.Stalled, "%s has no quorum that answers, which a rollout needs. `kubectl quorate status %s` says what to do", c.Name, c.Name)
	}
	sess.PrintTarget()
	if options.dryRun {
		fmt.Fprintf(sess.Out, "Members to restart: %s.\nNothing was done (dry run).\n", strings.Join(etcdcluster.MemberNames(c), ", "))
		return nil
	}
	return restartCluster(ctx, sess, c, options.WaitOptions)
}

// requestRestart sets spec.update.restartAfter to a new value, and returns that.
func requestRestart(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (metav1.Time, error) {
	after := metav1.NewTime(time.Now().Truncate(time.Second))
	for c.Status.Record.Restart.Has(v1alpha1.NewRestartRequest(after)) { // A known value would restart nothing.
		after.Time = after.Add(time.Second)
	}
	return after, sess.PatchCluster(ctx, c, func() { c.Spec.Update.RestartAfter = &after })
}

// restartCluster requests a rollout with spec.update.restartAfter, and shows its progress.
func restartCluster(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions) error {
	after, err := requestRestart(ctx, sess, c)
	if err != nil {
		return err
	}
	request := v1alpha1.NewRestartRequest(after)
	fmt.Fprintf(sess.Out, "Requested a restart: %s is %s.\n", request.Source, request.Value)
	approve := fmt.Sprintf("To approve all of them, run `kubectl quorate approve %s --all`", c.Name)
	detachMessage := "The restart continues in the background."
	if c.Spec.Update.Mode == v1alpha1.UpdateSupervised {
		detachMessage = "The restart of each member waits for approval. " + approve + "."
	}
	err = sess.WaitForCluster(ctx, w, c, detachMessage, func(c *v1alpha1.EtcdCluster) (bool, error) {
		switch isRecorded := c.Status.Record.Restart.Has(request); {
		case !isRecorded && !after.Equal(c.Spec.Update.RestartAfter):
			return false, exit.Errorf(exit.Failed, "another client changed %s before the operator saw it. "+
				"If GitOps manages the field, change it there, or run `kubectl rollout restart statefulset %s`", request.Source, c.Name)
		case c.Spec.Paused:
			return false, exit.Errorf(exit.Stalled, "%s was paused. The restart continues after `%s`", c.Name, etcdcluster.UnpauseCommand(c))
		case c.Spec.Hibernated:
			return false, etcdcluster.CheckActive(c)
		case c.Status.PendingApproval != nil:
			return false, exit.Errorf(exit.Stalled, "spec.update.mode is Supervised, so the restart of each member waits for approval. %s", approve)
		case isRecorded && etcdcluster.IsReady(c):
			return true, nil
		}
		if err := etcdcluster.CheckNotStalled(c); err != nil {
			return false, fmt.Errorf("%w\nThe request stays, so do not repeat it. Members that have not restarted yet follow when this is resolved", err)
		}
		return false, nil
	})
	if err == nil && w.Wait {
		fmt.Fprintln(sess.Out, "Done: all members have restarted.")
	}
	return err
}
