package lifecycle

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewWakeCommand returns the command `kubectl quorate wake`.
func NewWakeCommand(sess *session.Session) *cobra.Command {
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:               "wake [NAME]",
		Short:             "Start a hibernated cluster again",
		Long:              "Start the members of a hibernated cluster with their existing data, and wait until they are ready.",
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
			return setHibernated(ctx, sess, c, w, false)
		}),
	}
	w.AddFlags(cmd.Flags())
	return cmd
}
