package lifecycle

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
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
	if c.Status.PendingApproval == nil {
		if c.Spec.Update.Mode != v1alpha1.UpdateSupervised {
			return fmt.Errorf("%s is not waiting for approval: spec.update.mode is not Supervised, so members restart automatically", c.Name)
		}
		return fmt.Errorf("%s is not waiting for approval. Run `kubectl quorate status %s` to see its state", c.Name, c.Name)
	}
	sess.PrintLinef(sess.Out, "%s", etcdcluster.ConditionMessage(c, v1alpha1.ConditionStalled))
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
	return sess.WaitForCluster(ctx, w, c, "The restart continues in the background.", func(c *v1alpha1.EtcdCluster) (bool, error) {
		// An annotation does not change the generation, so only this field shows that the operator has observed it.
		if pending := c.Status.PendingApproval; pending != nil {
			return pending.Value != value, nil
		}
		return etcdcluster.ReadyOrStalled(c)
	})
}

// describeRemainingApprovals explains how to continue after the last restart that the command has approved.
func describeRemainingApprovals(c *v1alpha1.EtcdCluster, approvedChange string, all bool) string {
	command := "kubectl quorate approve " + c.Name
	if all {
		command += " --all"
	}
	next, message := c.Status.PendingApproval, etcdcluster.ConditionMessage(c, v1alpha1.ConditionStalled)
	switch {
	case next == nil && isRotatingCAs(c):
		return "No restart is waiting for approval now, but the CA rotation is not complete.\nIf its next stage waits for approval: " + command
	case next == nil:
		return "No restart is waiting for approval now."
	case next.Change != approvedChange:
		return fmt.Sprintf("%s\nThis restart of %s belongs to another update or CA rotation stage. To approve it: %s", message, next.Member, command)
	default:
		return fmt.Sprintf("%s\nTo approve the restart of %s: %s", message, next.Member, command)
	}
}

// isRotatingCAs reports whether a CA rotation is known to be incomplete. The cluster is ready between the stages of a
// rotation. An automatic rotation has no annotation, so it is not detected during its grace period.
func isRotatingCAs(c *v1alpha1.EtcdCluster) bool {
	// The operator clears completedCARotation when the annotation changes.
	if strings.TrimSpace(c.Annotations[v1alpha1.AnnotationRotateCA]) != "" && c.Status.CompletedCARotation == "" {
		return true
	}
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.Reason == string(reason.RotatingCertificateAuthorities)
}
