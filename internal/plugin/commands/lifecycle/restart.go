package lifecycle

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
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

type restartOptions struct {
	session.WaitOptions
	force, dryRun                bool
	outdated, allNamespaces, yes bool
}

// NewRestartCommand returns the command `kubectl quorate restart`.
func NewRestartCommand(sess *session.Session) *cobra.Command {
	var options restartOptions
	cmd := &cobra.Command{
		Use:   "restart [NAME] [MEMBER...]",
		Short: "Restart members one at a time",
		Long: `Restart all members in a rollout, one at a time and the leader last. The command sets spec.update.restartAfter and shows
the progress. Approvals and the operator's limit on concurrent rollouts apply. Clients that retry failed requests are
not affected.

With MEMBER, the command itself evicts each of these pods, as in a node drain, once all other members are ready.
--timeout then applies to each member.

With --outdated, the command restarts every Ready cluster whose members lack the operator's member image, as after an
upgrade of Quorate. It first waits until the operator has validated that image, and skips clusters that cannot use it.

You do not need this command after a spec change: Quorate restarts the members automatically.`,
		Example: `  kubectl quorate restart demo
  kubectl quorate restart demo demo-1
  kubectl quorate restart --outdated -A`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: sess.CompleteWith(sess.ClusterThenMemberNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			switch {
			case options.outdated && (len(args) > 0 || options.force):
				return exit.UsageErrorf("--outdated selects the clusters itself, so it cannot be combined with NAME or --force")
			case options.outdated:
				return restartOutdated(ctx, sess, options)
			case options.allNamespaces:
				return exit.UsageErrorf("--all-namespaces needs --outdated")
			}
			c, err := sess.GetCluster(ctx, args)
			if err != nil {
				return err
			}
			return restart(ctx, sess, c, options, args[min(1, len(args)):])
		}),
	}
	cmd.Flags().BoolVar(&options.dryRun, "dry-run", false, "only print the restart order, and check the new pods")
	cmd.Flags().BoolVar(&options.force, "force", false, "skip the check of the new pods; a rollout's own checks and the PodDisruptionBudget still apply")
	cmd.Flags().BoolVar(&options.outdated, "outdated", false, "restart all clusters in the namespace whose members lack the operator's member image")
	cmd.Flags().BoolVarP(&options.allNamespaces, "all-namespaces", "A", false, "with --outdated, restart clusters in all namespaces")
	cmd.Flags().BoolVarP(&options.yes, "yes", "y", false, "with --outdated, skip the confirmation prompt")
	options.AddFlags(cmd.Flags())
	return cmd
}

// restart evicts the selected members, or requests a rollout if none is selected. It checks the new pods in both
// cases, because a rollout that is on hold would start unexpectedly later.
func restart(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options restartOptions, selected []string) error {
	if len(selected) > 0 && !options.Wait {
		return exit.UsageErrorf("--wait=false cannot be combined with MEMBER, because the command itself evicts those pods")
	}
	if err := etcdcluster.CheckActive(c); err != nil {
		return err
	}
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	if len(selected) == 0 && quorum != nil && quorum.Status != metav1.ConditionTrue {
		return exit.Errorf(exit.Stalled, "%s has no quorum that answers, which a rollout needs. `kubectl quorate status %s` says what to do", c.Name, c.Name)
	}
	order, err := restartOrder(c, selected)
	if err != nil {
		return err
	}
	sess.PrintTarget()
	fmt.Fprintf(sess.Out, "Restart order: %s.\n", strings.Join(order, ", "))
	warning, err := checkNewPods(ctx, sess, c, options, order...)
	if err != nil {
		fmt.Fprintln(sess.Out, formatNotRestarted(order))
		return err
	}
	if len(selected) == 0 && !options.dryRun { // The operator makes the checks that this user may not make.
		return restartCluster(ctx, sess, c, options.WaitOptions)
	}
	fmt.Fprint(sess.ErrOut, warning)
	if options.dryRun {
		fmt.Fprintln(sess.Out, "Nothing was done (dry run).")
		return nil
	}
	for i, name := range order {
		if err := restartMember(ctx, sess, options, c, name, order[i+1:]); err != nil {
			return err
		}
	}
	fmt.Fprintln(sess.Out, "Done: the restarted members are ready.")
	return nil
}

// parseMemberName returns the member that an argument names.
func parseMemberName(c *v1alpha1.EtcdCluster, arg string) (string, error) {
	name, err := session.Pods.ParseName(arg)
	if err == nil && etcdcluster.FindMember(c, name) == nil {
		err = unknownMemberError(c, name)
	}
	return name, err
}

// restartOrder returns the selected members, or all if none is selected, by descending ordinal with the leader last.
func restartOrder(c *v1alpha1.EtcdCluster, args []string) ([]string, error) {
	var selected []string
	for _, arg := range args {
		name, err := parseMemberName(c, arg)
		if err != nil {
			return nil, err
		}
		selected = append(selected, name)
	}
	order := slices.DeleteFunc(etcdcluster.MemberNames(c), func(name string) bool { return len(selected) > 0 && !slices.Contains(selected, name) })
	slices.Reverse(order)
	if i := slices.Index(order, c.Status.Leader); i >= 0 {
		order = append(slices.Delete(order, i, i+1), c.Status.Leader)
	}
	if len(order) == 0 {
		return nil, fmt.Errorf("%s has no running members. `kubectl quorate status %s` shows why", c.Name, c.Name)
	}
	return order, nil
}

// restartMember evicts the pod of one member and waits until the member is ready again. One timeout covers both steps.
func restartMember(ctx context.Context, sess *session.Session, options restartOptions, c *v1alpha1.EtcdCluster, name string, remaining []string) error {
	if options.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, options.Timeout)
		defer cancel()
	}
	evictedUID, err := evictMember(ctx, sess, options, c, name, remaining)
	if err != nil {
		return err
	}
	return waitForRestart(ctx, sess, options.WaitOptions, c, name, evictedUID, remaining)
}

// evictMember evicts the pod of a member once all other members are ready, and returns the UID of that pod.
func evictMember(
	ctx context.Context, sess *session.Session, options restartOptions, c *v1alpha1.EtcdCluster, name string, remaining []string,
) (types.UID, error) {
	pod := &corev1.Pod{}
	detachMessage := formatNotRestarted(append([]string{name}, remaining...))
	err := waitForRestartStep(ctx, sess, c, options.WaitOptions, detachMessage, func(ctx context.Context) (string, bool, error) {
		if err := etcdcluster.CheckActive(c); err != nil {
			return "", false, err
		}
		if notReady := notReadyMembersExcept(c, name); notReady != "" {
			return fmt.Sprintf("Waiting for %s to be ready before restarting %s.", notReady, name), false, etcdcluster.CheckNotStalled(c)
		}
		if _, err := checkNewPods(ctx, sess, c, options, name); err != nil {
			return "", false, err
		}
		err := sess.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, pod)
		if err == nil {
			err = evictPod(ctx, sess, pod)
		}
		switch {
		case apierrors.IsNotFound(err):
			return "", false, exit.Errorf(exit.Failed, "%s has no pod, so there is nothing to restart. "+
				"The pod is being recreated, or cannot be created. `kubectl quorate status %s` shows why", name, c.Name)
		case apierrors.IsTooManyRequests(err):
			return fmt.Sprintf("Cannot evict %s yet: its PodDisruptionBudget protects the quorum. Retrying.", name), false, nil
		case err != nil:
			return "", false, err
		}
		return "Evicted " + name + ".", true, nil
	})
	return pod.UID, err
}

// waitForRestart waits until a member is ready in a new pod. Its messages do not promise that the member returns,
// because the node may have failed.
func waitForRestart(
	ctx context.Context, sess *session.Session, w session.WaitOptions, c *v1alpha1.EtcdCluster, name string, evictedUID types.UID, remaining []string,
) error {
	detachMessage := fmt.Sprintf("%s was evicted, but its restart is not confirmed yet. Check `kubectl quorate status %s`.", name, c.Name)
	if len(remaining) > 0 {
		detachMessage += " " + formatNotRestarted(remaining)
	}
	return waitForRestartStep(ctx, sess, c, w, detachMessage, func(ctx context.Context) (string, bool, error) {
		if err := etcdcluster.CheckActive(c); err != nil {
			return "", false, err
		}
		pod, member := &corev1.Pod{}, etcdcluster.FindMember(c, name)
		switch err := sess.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, pod); {
		case apierrors.IsNotFound(err):
			return fmt.Sprintf("Waiting for the pod %s to be recreated.%s", name, notReadySuffix(c, name)), false, nil
		case err != nil:
			return "", false, err
		case pod.UID != evictedUID && etcdcluster.IsPodReady(pod) && member != nil && member.Ready && notReadyMembersExcept(c, name) == "":
			return name + " is ready again.", true, nil
		}
		return fmt.Sprintf("Waiting for %s to be ready.%s", name, notReadySuffix(c, name)), false, nil
	})
}

// waitForRestartStep is like WaitForObject, but also prints detachMessage if polling fails. After a timeout or Ctrl-C,
// the error already includes it.
func waitForRestartStep(
	ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions, detachMessage string, poll session.PollFunc,
) error {
	err := sess.WaitForObject(ctx, c, w, detachMessage, poll)
	if err != nil && !session.IsDetached(err) {
		sess.PrintLinef(sess.Out, "%s", detachMessage)
	}
	return err
}

// notReadySuffix returns a space followed by the member's message, or else by the Ready condition. It returns "" if
// the status shows no problem.
func notReadySuffix(c *v1alpha1.EtcdCluster, name string) string {
	if m := etcdcluster.FindMember(c, name); m != nil && !m.Ready && m.Message != "" {
		return " " + m.Message
	}
	if meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionReady) {
		return " " + etcdcluster.FormatCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	}
	return ""
}

func formatNotRestarted(names []string) string {
	return "Not restarted: " + strings.Join(names, ", ") + "."
}

// notReadyMembersExcept returns the comma-separated names of the other members that are not ready, or "" if all are ready.
func notReadyMembersExcept(c *v1alpha1.EtcdCluster, name string) string {
	var notReady []string
	for _, m := range c.Status.Members {
		if m.Name != name && !m.Ready {
			notReady = append(notReady, m.Name)
		}
	}
	return strings.Join(notReady, ", ")
}

// evictPod evicts the pod, with its UID as a precondition. Ctrl-C and --timeout do not cancel the request, because it
// would then be unknown whether the pod was evicted.
func evictPod(ctx context.Context, sess *session.Session, pod *corev1.Pod) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	return sess.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name},
		DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	})
}
