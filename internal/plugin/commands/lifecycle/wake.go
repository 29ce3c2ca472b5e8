package lifecycle

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewWakeCommand returns the command `kubectl quorate wake`.
func NewWakeCommand(sess *session.Session) *cobra.Command {
	var w session.WaitOptions
	var isMigrated bool
	cmd := &cobra.Command{
		Use:   "wake [NAME]",
		Short: "Start a hibernated cluster again",
		Long: `Start the members of a hibernated cluster with their existing data, and wait until they are ready.

If you have copied the volumes to other storage since the hibernation, add --volumes-migrated. The cluster then keeps
its ID, its revisions and the new PVCs.`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			if !c.Spec.Hibernated && etcdcluster.IsReady(c) {
				fmt.Fprintf(sess.Out, "%s is already running.\n", c.Name)
				return nil
			}
			if err := etcdcluster.CheckNotPaused(c); err != nil {
				return err
			}
			if !c.Spec.Hibernated && etcdcluster.HasLostQuorum(c) {
				return exit.Errorf(exit.Stalled, "%s is not hibernated, but it has no quorum. Run `kubectl quorate status %s` for next steps", c.Name, c.Name)
			}
			if isMigrated {
				if err := declareMigration(ctx, sess, c); err != nil {
					return err
				}
			}
			return setHibernated(ctx, sess, c, w, false)
		}),
	}
	cmd.Flags().BoolVar(&isMigrated, "volumes-migrated", false, "declare that the volumes are copies that were made after the hibernation")
	w.AddFlags(cmd.Flags())
	return cmd
}

// declareMigration sets the annotation for the cluster's last hibernation.
func declareMigration(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	h := c.Status.Hibernation
	if h == nil || h.ID == "" {
		return exit.Errorf(exit.Failed, "%s records no hibernation, so its volumes cannot be declared as migrated. Nothing was changed", c.Name)
	}
	if isComplete, _ := isHibernationApplied(c, true); c.Spec.Hibernated && !isComplete {
		return exit.Errorf(exit.Failed, "%s is not hibernated yet, so a copy of its volumes may lack data. Nothing was changed", c.Name)
	}

	return sess.PatchCluster(ctx, c, func() { metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationVolumesMigrated, h.ID) })
}
