package lifecycle

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewHibernateCommand returns the command `kubectl quorate hibernate`.
func NewHibernateCommand(sess *session.Session) *cobra.Command {
	var confirmation session.ConfirmOptions
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:   "hibernate [NAME]",
		Short: "Stop all members and keep the data",
		Long: `Stop all members of a cluster at once. Its volumes, certificates and Services are kept, and ` + "`wake`" + ` starts the same
cluster again. The cluster is unavailable to clients until then.

Writes stop first, and the pods stop once the archive has the last one, or after at most 30 seconds. The command prints
the last revision, and a warning if the store may lack writes.`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			if err := etcdcluster.CheckNotPaused(c); err != nil {
				return err
			}
			description := fmt.Sprintf("All members of %s will stop. The cluster will be unavailable until you wake it. All data is kept.", c.Name)
			if proceed, err := sess.Confirm(ctx, confirmation, description); !proceed {
				return err
			}
			if err := setHibernated(ctx, sess, c, w, true); err != nil {
				return err
			}
			printLastRevision(sess, c)
			return nil
		}),
	}
	confirmation.AddFlags(cmd.Flags())
	w.AddFlags(cmd.Flags())
	return cmd
}

// printLastRevision prints the result of a complete hibernation. It prints nothing if the command has not waited for it.
func printLastRevision(sess *session.Session, c *v1alpha1.EtcdCluster) {
	isComplete, _ := isHibernationApplied(c, true)
	switch h := c.Status.Hibernation; {
	case !isComplete || h == nil:
	case h.Archive == v1alpha1.ArchiveComplete:
		sess.PrintLinef(sess.Out, "%s is hibernated at revision %d. The store has every write.", c.Name, h.Revision)
	case h.Archive == v1alpha1.ArchiveIncomplete:
		sess.PrintLinef(sess.ErrOut, "Warning: %s The volumes of %s keep all of its writes.", h.Message, c.Name)
	case h.Revision > 0:
		sess.PrintLinef(sess.Out, "%s is hibernated at revision %d. No archive has stored its last writes.", c.Name, h.Revision)
	}
}

// setHibernated sets spec.hibernated and waits until the operator has applied it.
func setHibernated(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions, hibernated bool) error {
	detachMessage := "The cluster continues to wake up in the background."
	if hibernated {
		detachMessage = "Hibernation continues in the background."
	} else if !c.Spec.Hibernated {
		detachMessage = "The cluster is not hibernated, but it is not ready yet."
	}
	if err := sess.PatchCluster(ctx, c, func() { c.Spec.Hibernated = hibernated }); err != nil {
		return err
	}
	return sess.WaitForCluster(ctx, w, c, detachMessage, func(c *v1alpha1.EtcdCluster) (bool, error) {
		return isHibernationApplied(c, hibernated)
	})
}

// isHibernationApplied reports whether the cluster has reached the requested state. It returns an error if the cluster
// is stalled or spec.hibernated was reverted.
func isHibernationApplied(c *v1alpha1.EtcdCluster, hibernated bool) (bool, error) {
	switch {
	case c.Spec.Hibernated && !hibernated:
		return false, exit.Errorf(exit.Failed, "%s will not wake up: spec.hibernated was set back to true while this command was waiting", c.Name)
	case !c.Spec.Hibernated && hibernated:
		return false, exit.Errorf(exit.Failed, "%s will not hibernate: spec.hibernated was set back to false while this command was waiting", c.Name)
	case hibernated:
		r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
		return r != nil && r.Reason == string(reason.Hibernated) && r.ObservedGeneration == c.Generation, etcdcluster.CheckNotStalled(c)
	}
	return etcdcluster.ReadyOrStalled(c)
}
