package plugin

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (k *kube) hibernateCommand() *cobra.Command {
	var agreed consent
	var w waiting
	cmd := &cobra.Command{
		Use:   "hibernate [NAME]",
		Short: "Stop all members and keep the data",
		Long: `Stop all members of a cluster at once. Its volumes, certificates and Services are kept, and ` + "`wake`" + ` starts the same
cluster again. The cluster is unavailable to clients until then.`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			if err := paused(c); err != nil {
				return err
			}
			if goOn, err := k.agree(ctx, agreed, fmt.Sprintf("All members of %s will stop. The cluster will be unavailable until you wake it. All data is kept.", c.Name)); !goOn {
				return err
			}
			return k.setHibernated(ctx, c, w, true)
		}),
	}
	agreed.addFlags(cmd.Flags())
	w.addFlags(cmd.Flags())
	return cmd
}

func (k *kube) wakeCommand() *cobra.Command {
	var w waiting
	cmd := &cobra.Command{
		Use:               "wake [NAME]",
		Short:             "Start a hibernated cluster again",
		Long:              "Start the members of a hibernated cluster with their existing data, and wait until they are ready.",
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			if !c.Spec.Hibernated && isReady(c) {
				fmt.Fprintf(k.Out, "%s is already running.\n", c.Name)
				return nil
			}
			if err := paused(c); err != nil {
				return err
			}
			if !c.Spec.Hibernated && lostQuorum(c) {
				return endWith(exitStalled, "%s is not hibernated, but it has no quorum. Run `kubectl quorate status %s` for next steps", c.Name, c.Name)
			}
			return k.setHibernated(ctx, c, w, false)
		}),
	}
	w.addFlags(cmd.Flags())
	return cmd
}

// setHibernated sets spec.hibernated, and waits until it is so.
func (k *kube) setHibernated(ctx context.Context, c *v1alpha1.EtcdCluster, w waiting, hibernated bool) error {
	goesOn := "The cluster continues to wake up in the background."
	if hibernated {
		goesOn = "Hibernation continues in the background."
	} else if !c.Spec.Hibernated {
		goesOn = "The cluster is not hibernated, but it is not ready yet."
	}
	if err := k.change(ctx, c, func() { c.Spec.Hibernated = hibernated }); err != nil {
		return err
	}
	return k.followCluster(ctx, w, c, goesOn, func(c *v1alpha1.EtcdCluster) (bool, error) {
		return hibernationDone(c, hibernated)
	})
}

// hibernationDone reports whether a cluster is hibernated, or has woken, as it was told.
func hibernationDone(c *v1alpha1.EtcdCluster, hibernated bool) (bool, error) {
	switch {
	case c.Spec.Hibernated && !hibernated:
		return false, endWith(exitFailed, "%s will not wake up: spec.hibernated was set back to true while this command was waiting", c.Name)
	case !c.Spec.Hibernated && hibernated:
		return false, endWith(exitFailed, "%s will not hibernate: spec.hibernated was set back to false while this command was waiting", c.Name)
	case hibernated:
		r := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
		return r != nil && r.Reason == reasonHibernated && r.ObservedGeneration == c.Generation, stalled(c)
	}
	return untilReady(c)
}
