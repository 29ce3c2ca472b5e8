package plugin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

type restartOptions struct {
	waiting
	force bool
}

func (k *kube) restartCommand() *cobra.Command {
	var dryRun bool
	options := restartOptions{waiting: waiting{wait: true}}
	cmd := &cobra.Command{
		Use:   "restart [NAME] [MEMBER...]",
		Short: "Restart members one at a time",
		Long: `Restart all members, or the specified ones, one at a time and the leader last. Each pod is evicted, as in a node drain,
once all other members are ready. The command then waits until the member is ready again. Clients that retry failed
requests are not affected.

You do not need this command after a spec change: Quorate restarts the members automatically.`,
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
			fmt.Fprintf(k.Out, "Restart order: %s.\n", strings.Join(order, ", "))
			warning, err := k.checkNewPods(ctx, c, options, order...)
			if err != nil {
				fmt.Fprintln(k.Out, notRestarted(order))
				return err
			}
			fmt.Fprint(k.ErrOut, warning)
			if dryRun {
				fmt.Fprintln(k.Out, "Nothing was done (dry run).")
				return nil
			}
			for i, name := range order {
				if err := k.restart(ctx, options, c, name, order[i+1:]); err != nil {
					return err
				}
			}
			fmt.Fprintln(k.Out, "Done: the restarted members are ready.")
			return nil
		}),
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only print the restart order, and check the new pods")
	cmd.Flags().BoolVar(&options.force, "force", false, "evict a member even if its new pod may not start; the PodDisruptionBudget still applies")
	cmd.Flags().DurationVar(&options.timeout, "timeout", 0, "how long to wait for each member, such as 5m; 0 means no limit")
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
		return nil, fmt.Errorf("%s has no running members. `kubectl quorate status %s` shows why", c.Name, c.Name)
	}
	return order, nil
}

// restart evicts the pod of one member, and waits until it is ready again. One timeout covers both.
func (k *kube) restart(ctx context.Context, options restartOptions, c *v1alpha1.EtcdCluster, name string, left []string) error {
	if options.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, options.timeout)
		defer cancel()
	}
	evicted, err := k.evictMember(ctx, options, c, name, left)
	if err != nil {
		return err
	}
	return k.awaitRestarted(ctx, options.waiting, c, name, evicted, left)
}

// evictMember evicts the pod of a member once all others are ready, and returns the UID of that pod.
func (k *kube) evictMember(ctx context.Context, options restartOptions, c *v1alpha1.EtcdCluster, name string, left []string) (types.UID, error) {
	pod := &corev1.Pod{}
	err := k.followRestart(ctx, c, options.waiting, notRestarted(append([]string{name}, left...)), func(ctx context.Context) (string, bool, error) {
		if err := active(c); err != nil {
			return "", false, err
		}
		if others := othersNotReady(c, name); others != "" {
			return fmt.Sprintf("Waiting for %s to be ready before restarting %s.", others, name), false, stalled(c)
		}
		if _, err := k.checkNewPods(ctx, c, options, name); err != nil {
			return "", false, err
		}
		err := k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, pod)
		if err == nil {
			err = k.evict(ctx, pod)
		}
		switch {
		case apierrors.IsNotFound(err):
			return "", false, endWith(exitFailed, "%s has no pod, so there is nothing to restart. The pod is being recreated, or cannot be created. `kubectl quorate status %s` shows why", name, c.Name)
		case apierrors.IsTooManyRequests(err):
			return fmt.Sprintf("Cannot evict %s yet: its PodDisruptionBudget protects the quorum. Retrying.", name), false, nil
		case err != nil:
			return "", false, err
		}
		return "Evicted " + name + ".", true, nil
	})
	return pod.UID, err
}

// awaitRestarted waits until a member is ready in a new pod. It does not promise that: the node may be dead.
func (k *kube) awaitRestarted(ctx context.Context, w waiting, c *v1alpha1.EtcdCluster, name string, evicted types.UID, left []string) error {
	state := fmt.Sprintf("%s was evicted, but its restart is not confirmed yet. Check `kubectl quorate status %s`.", name, c.Name)
	if len(left) > 0 {
		state += " " + notRestarted(left)
	}
	return k.followRestart(ctx, c, w, state, func(ctx context.Context) (string, bool, error) {
		if err := active(c); err != nil {
			return "", false, err
		}
		pod := &corev1.Pod{}
		switch err := k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, pod); {
		case apierrors.IsNotFound(err):
			return fmt.Sprintf("Waiting for the pod %s to be recreated.%s", name, whyNotReady(c, name)), false, nil
		case err != nil:
			return "", false, err
		case pod.UID != evicted && isPodReady(pod) && memberOf(c, name) != nil && memberOf(c, name).Ready && othersNotReady(c, name) == "":
			return name + " is ready again.", true, nil
		}
		return fmt.Sprintf("Waiting for %s to be ready.%s", name, whyNotReady(c, name)), false, nil
	})
}

// followRestart is followObject that also prints the state of the restart when an error ends it. After a timeout or
// Ctrl-C, the error itself has that state.
func (k *kube) followRestart(ctx context.Context, c *v1alpha1.EtcdCluster, w waiting, state string, ask look) error {
	err := k.followObject(ctx, c, w, state, ask)
	if err != nil && !strings.HasSuffix(err.Error(), state) {
		k.sayf(k.Out, "%s", state)
	}
	return err
}

// whyNotReady is the member's message, or else the Ready condition's, after a space. It is empty while the status shows no problem.
func whyNotReady(c *v1alpha1.EtcdCluster, name string) string {
	if m := memberOf(c, name); m != nil && !m.Ready && m.Message != "" {
		return " " + m.Message
	}
	if meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionReady) {
		return " " + conditionText(c.Status.Conditions, v1alpha1.ConditionReady)
	}
	return ""
}

func notRestarted(names []string) string { return "Not restarted: " + strings.Join(names, ", ") + "." }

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

// evict asks for the very pod that was seen to go. Ctrl-C and --timeout do not cancel the request: it would be unknown
// whether the pod was evicted.
func (k *kube) evict(ctx context.Context, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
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
