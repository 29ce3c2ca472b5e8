package lifecycle

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewApproveCommand returns the command `kubectl quorate approve`.
func NewApproveCommand(sess *session.Session) *cobra.Command {
	var all, dryRun bool
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:   "approve [NAME]",
		Short: "Approve the next member restart of a supervised update",
		Long: `Approve the next member restart when spec.update.mode is Supervised. The command prints which member restarts and why,
and waits until that member is ready again.

A CA rotation restarts each member in two separate stages. --all approves only the current stage.`,
		Example: `  kubectl quorate approve demo
  kubectl quorate approve demo --all    # one at a time, until all members are updated`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			sess.PrintTarget()
			return approve(ctx, sess, c, w, all, dryRun)
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "approve every restart of this update or CA rotation stage, one at a time")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only print what would be approved")
	w.AddFlags(cmd.Flags())
	return cmd
}

// approve approves the restart in status.pendingApproval. With all, it continues while the next restart belongs to the
// same change, so it never approves a change that was not shown to the user.
func approve(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions, all, dryRun bool) error {
	if err := etcdcluster.CheckActive(c); err != nil {
		return err
	}
	// The spec may still be being validated, or a restart may be in progress.
	if all && w.Wait && !dryRun && c.Spec.Update.Mode == v1alpha1.UpdateSupervised && c.Status.PendingApproval == nil {
		if err := waitForNextApproval(ctx, sess, c, w, ""); err != nil {
			return err
		}
	}
	if c.Status.PendingApproval == nil {
		if c.Spec.Update.Mode != v1alpha1.UpdateSupervised {
			return fmt.Errorf("%s is not waiting for approval: spec.update.mode is not Supervised, so members restart automatically", c.Name)
		}
		return fmt.Errorf("%s is not waiting for approval. Run `kubectl quorate status %s` to see its state", c.Name, c.Name)
	}
	fmt.Fprintln(sess.Out, etcdcluster.Diagnose(c, v1alpha1.ConditionStalled).Cause)
	if dryRun {
		fmt.Fprintln(sess.Out, "Nothing was approved (dry run).")
		return nil
	}
	for {
		approved := *c.Status.PendingApproval
		if err := approveAndWait(ctx, sess, c, w, approved.Value); err != nil || !w.Wait {
			return err
		}
		if next := c.Status.PendingApproval; !all || next == nil || next.Change != approved.Change {
			sess.PrintLinef(sess.Out, "%s", describeRemainingApprovals(c, approved.Change, all))
			return nil
		}
	}
}

// approveAndWait sets the approval annotation to value. It waits until that approval is no longer pending, and either
// the cluster is ready or another approval is pending.
func approveAndWait(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions, value string) error {
	if err := sess.PatchCluster(ctx, c, func() { metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationApprove, value) }); err != nil {
		return err
	}
	fmt.Fprintf(sess.Out, "Approved: %s.\n", value)
	return waitForNextApproval(ctx, sess, c, w, value)
}

// waitForNextApproval waits until the cluster is ready, or an approval other than the given one is pending.
func waitForNextApproval(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions, approved string) error {
	start := time.Now()
	return sess.WaitForObject(ctx, c, w, "The restart continues in the background.", func(context.Context) (string, bool, error) {
		// An annotation does not change the generation, so only pendingApproval shows that the operator has observed it.
		switch pending := c.Status.PendingApproval; {
		case c.Status.ObservedGeneration < c.Generation, pending != nil && pending.Value == approved:
			return session.UnobservedHint(start), false, nil
		case pending != nil:
			return "", true, nil
		}
		done, err := etcdcluster.ReadyOrStalled(c)
		if !done && err == nil {
			err = etcdcluster.CheckNotPaused(c)
		}
		return etcdcluster.FormatCondition(c.Status.Conditions, c.Status.Diagnoses, v1alpha1.ConditionReady), done, err
	})
}

// describeRemainingApprovals explains how to continue after the last restart that the command has approved.
func describeRemainingApprovals(c *v1alpha1.EtcdCluster, approvedChange string, all bool) string {
	command := "kubectl quorate approve " + c.Name
	if all {
		command += " --all"
	}
	next, message := c.Status.PendingApproval, etcdcluster.Diagnose(c, v1alpha1.ConditionStalled).Cause
	switch {
	case next == nil && etcdcluster.IsRotatingCAs(c):
		return "No restart is waiting for approval now, but the CA rotation is not complete.\nIf its next stage waits for approval: " + command
	case next == nil:
		return "No restart is waiting for approval now."
	case next.Change != approvedChange:
		return fmt.Sprintf("%s\nThis restart of %s belongs to another update or CA rotation stage. To approve it: %s", message, next.Member, command)
	default:
		return fmt.Sprintf("%s\nTo approve the restart of %s: %s", message, next.Member, command)
	}
}
