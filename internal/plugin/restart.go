package plugin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (k *kube) restartCommand() *cobra.Command {
	var dryRun bool
	w := waiting{wait: true}
	cmd := &cobra.Command{
		Use:   "restart [NAME] [MEMBER...]",
		Short: "Restart members, one after the other",
		Long: `Restart members, all or those that are named, one after the other and the leader last. Each is evicted as in a drain,
once all others serve, and awaited. Clients notice nothing, provided that they try again what fails.

A change of the spec needs no restart by hand: Quorate restarts the members for it.`,
		Example: `  kubectl quorate restart demo
  kubectl quorate restart demo demo-1`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: k.complete(k.clusterThenMemberNames),
		RunE: k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, args []string) error {
			if err := active(c); err != nil {
				return err
			}
			order, err := restartOrder(c, args[min(1, len(args)):])
			if err != nil {
				return err
			}
			fmt.Fprintf(k.Out, "Restarting, one after the other: %s.\n", strings.Join(order, ", "))
			if dryRun {
				fmt.Fprintln(k.Out, "Nothing was done: --dry-run.")
				return nil
			}
			for i, name := range order {
				if err := k.restart(ctx, w, c, name, order[i+1:]); err != nil {
					return err
				}
			}
			fmt.Fprintln(k.Out, "Done: all of them serve.")
			return nil
		}),
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only say in which order")
	cmd.Flags().DurationVar(&w.timeout, "timeout", 0, "how long to wait for each member, such as 5m; 0 is as long as it takes")
	return cmd
}

// restartOrder is the highest ordinal first, and the leader last.
func restartOrder(c *v1alpha1.EtcdCluster, wanted []string) ([]string, error) {
	for _, name := range wanted {
		if memberOf(c, name) == nil {
			return nil, noMember(c, name)
		}
	}
	order := slices.DeleteFunc(memberNames(c), func(name string) bool { return len(wanted) > 0 && !slices.Contains(wanted, name) })
	slices.Reverse(order)
	if i := slices.Index(order, c.Status.Leader); i >= 0 {
		order = append(slices.Delete(order, i, i+1), c.Status.Leader)
	}
	if len(order) == 0 {
		return nil, fmt.Errorf("%s has no members that run. `kubectl quorate status %s` says why", c.Name, c.Name)
	}
	return order, nil
}

// restart evicts the pod of one member, and waits until it serves again.
func (k *kube) restart(ctx context.Context, w waiting, c *v1alpha1.EtcdCluster, name string, left []string) error {
	goesOn := fmt.Sprintf("%s comes back without you.", name)
	if len(left) > 0 {
		goesOn += " These were not restarted: " + strings.Join(left, ", ") + "."
	}
	var before types.UID
	return k.followObject(ctx, c, w, goesOn, func(ctx context.Context) (string, bool, error) {
		if err := active(c); err != nil {
			return "", false, err
		}
		if before == "" && othersNotReady(c, name) != "" {
			return fmt.Sprintf("Waiting for %s before %s restarts.", othersNotReady(c, name), name), false, stalled(c)
		}
		pod := &corev1.Pod{}
		err := k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, pod)
		switch {
		case apierrors.IsNotFound(err) && before != "":
			return fmt.Sprintf("%s: its pod is made anew.", name), false, nil
		case err != nil:
			return "", false, err
		case before == "":
			if err := k.evict(ctx, pod); err != nil {
				if apierrors.IsTooManyRequests(err) {
					return fmt.Sprintf("%s may not go now, for its PodDisruptionBudget protects the quorum: trying again.", name), false, nil
				}
				return "", false, err
			}
			before = pod.UID
			return name + " restarts.", false, nil
		case pod.UID != before && isPodReady(pod) && memberOf(c, name) != nil && memberOf(c, name).Ready && othersNotReady(c, name) == "":
			return name + " serves again.", true, nil
		}
		return "", false, nil
	})
}

// othersNotReady names the members beside one that do not serve; empty when all do.
func othersNotReady(c *v1alpha1.EtcdCluster, name string) string {
	var away []string
	for _, m := range c.Status.Members {
		if m.Name != name && !m.Ready {
			away = append(away, m.Name)
		}
	}
	return strings.Join(away, ", ")
}

// evict asks for the very pod that was seen to go.
func (k *kube) evict(ctx context.Context, pod *corev1.Pod) error {
	return k.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name},
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	})
}

func isPodReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}
