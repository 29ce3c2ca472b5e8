package plugin

import (
	"context"
	"fmt"
	"regexp"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (k *kube) approveCommand() *cobra.Command {
	var all, dryRun bool
	var w waitOptions
	cmd := &cobra.Command{
		Use:   "approve [NAME]",
		Short: "Approve the next member restart of a supervised update",
		Long: `Approve the next member restart when spec.update.mode is Supervised. The command prints which member restarts and why,
and waits until that member is ready again.`,
		Example: `  kubectl quorate approve demo
  kubectl quorate approve demo --all    # one at a time, until all members are updated`,
		Args:              maxArgs(1),
		ValidArgsFunction: k.completeWith(k.clusterNames),
		RunE: k.runEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			return k.approve(ctx, c, w, all, dryRun)
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "approve every restart of this update, one at a time")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only print what would be approved")
	w.addFlags(cmd.Flags())
	return cmd
}

// asked is the approval that the condition names: of one member, for one change.
var asked = regexp.MustCompile(regexp.QuoteMeta(v1alpha1.AnnotationApprove) + `=([a-z0-9-]+@([0-9A-Za-z]+))`)

func approvalAsked(c *v1alpha1.EtcdCluster) (approval, change, message string) {
	s := findTrueCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
	if s == nil {
		return "", "", ""
	}
	if found := asked.FindStringSubmatch(s.Message); found != nil {
		return found[1], found[2], s.Message
	}
	return "", "", ""
}

func (k *kube) approve(ctx context.Context, c *v1alpha1.EtcdCluster, w waitOptions, all, dryRun bool) error {
	if err := checkActive(c); err != nil {
		return err
	}
	approval, change, message := approvalAsked(c)
	if approval == "" {
		if c.Spec.Update.Mode != v1alpha1.UpdateSupervised {
			return fmt.Errorf("%s is not waiting for approval: spec.update.mode is not Supervised, so members restart automatically", c.Name)
		}
		return fmt.Errorf("%s is not waiting for approval. Run `kubectl quorate status %s` to see its state", c.Name, c.Name)
	}
	k.printLinef(k.Out, "%s", message)
	if dryRun {
		fmt.Fprintln(k.Out, "Nothing was approved (dry run).")
		return nil
	}
	for {
		if err := k.patchCluster(ctx, c, func() { metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationApprove, approval) }); err != nil {
			return err
		}
		fmt.Fprintf(k.Out, "Approved: %s.\n", approval)
		next := ""
		err := k.waitForCluster(ctx, w, c, "The restart continues in the background.", func(c *v1alpha1.EtcdCluster) (bool, error) {
			switch next, _, _ = approvalAsked(c); next {
			case approval:
				return false, nil // not seen yet
			case "":
				return readyOrStalled(c)
			default:
				return true, nil
			}
		})
		if err != nil || next == "" || !w.wait {
			return err
		}
		if _, of, message := approvalAsked(c); !all || of != change {
			k.printLinef(k.Out, "%s\nTo approve this restart: kubectl quorate approve %s", message, c.Name)
			return nil
		}
		approval = next
	}
}
