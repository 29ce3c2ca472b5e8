package plugin

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

func (k *kube) hibernateCommand() *cobra.Command {
	var confirmation confirmOptions
	var w waitOptions
	cmd := &cobra.Command{
		Use:   "hibernate [NAME]",
		Short: "Stop all members and keep the data",
		Long: `Stop all members of a cluster at once. Its volumes, certificates and Services are kept, and ` + "`wake`" + ` starts the same
cluster again. The cluster is unavailable to clients until then.`,
		Args:              maxArgs(1),
		ValidArgsFunction: k.completeWith(k.clusterNames),
		RunE: k.runEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			if err := checkNotPaused(c); err != nil {
				return err
			}
			if proceed, err := k.confirm(ctx, confirmation, fmt.Sprintf("All members of %s will stop. The cluster will be unavailable until you wake it. All data is kept.", c.Name)); !proceed {
				return err
			}
			return k.setHibernated(ctx, c, w, true)
		}),
	}
	confirmation.addFlags(cmd.Flags())
	w.addFlags(cmd.Flags())
	return cmd
}

func (k *kube) wakeCommand() *cobra.Command {
	var w waitOptions
	cmd := &cobra.Command{
		Use:               "wake [NAME]",
		Short:             "Start a hibernated cluster again",
		Long:              "Start the members of a hibernated cluster with their existing data, and wait until they are ready.",
		Args:              maxArgs(1),
		ValidArgsFunction: k.completeWith(k.clusterNames),
		RunE: k.runEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			if !c.Spec.Hibernated && isReady(c) {
				fmt.Fprintf(k.Out, "%s is already running.\n", c.Name)
				return nil
			}
			if err := checkNotPaused(c); err != nil {
				return err
			}
			if !c.Spec.Hibernated && hasLostQuorum(c) {
				return exitErrorf(exitStalled, "%s is not hibernated, but it has no quorum. Run `kubectl quorate status %s` for next steps", c.Name, c.Name)
			}
			return k.setHibernated(ctx, c, w, false)
		}),
	}
	w.addFlags(cmd.Flags())
	return cmd
}

// setHibernated sets spec.hibernated and waits until the operator has applied it.
func (k *kube) setHibernated(ctx context.Context, c *v1alpha1.EtcdCluster, w waitOptions, hibernated bool) error {
	detachMessage := "The cluster continues to wake up in the background."
	if hibernated {
		detachMessage = "Hibernation continues in the background."
	} else if !c.Spec.Hibernated {
		detachMessage = "The cluster is not hibernated, but it is not ready yet."
	}
	if err := k.patchCluster(ctx, c, func() { c.Spec.Hibernated = hibernated }); err != nil {
		return err
	}
	return k.waitForCluster(ctx, w, c, detachMessage, func(c *v1alpha1.EtcdCluster) (bool, error) {
		return isHibernationApplied(c, hibernated)
	})
}

// isHibernationApplied reports whether the cluster has reached the requested state. It returns an error if the cluster
// is stalled or spec.hibernated was reverted.
func isHibernationApplied(c *v1alpha1.EtcdCluster, hibernated bool) (bool, error) {
	switch {
	case c.Spec.Hibernated && !hibernated:
		return false, exitErrorf(exitFailed, "%s will not wake up: spec.hibernated was set back to true while this command was waiting", c.Name)
	case !c.Spec.Hibernated && hibernated:
		return false, exitErrorf(exitFailed, "%s will not hibernate: spec.hibernated was set back to false while this command was waiting", c.Name)
	case hibernated:
		r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
		return r != nil && r.Reason == string(reason.Hibernated) && r.ObservedGeneration == c.Generation, checkNotStalled(c)
	}
	return readyOrStalled(c)
}
