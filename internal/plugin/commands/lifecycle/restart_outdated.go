package lifecycle

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// restartOutdated requests a rollout of each cluster that would get new agents from it. The operator queues them.
func restartOutdated(ctx context.Context, sess *session.Session, options restartOptions) error {
	clusters, err := listOutdated(ctx, sess, options)
	if err != nil {
		return err
	}
	var selected []*v1alpha1.EtcdCluster
	for _, c := range clusters {
		if etcdcluster.NeedsRestartForAgents(c) && isReadyAndActive(c) {
			selected = append(selected, c)
		}
	}
	if len(selected) == 0 {
		fmt.Fprintln(sess.Out, "No cluster would get new agents from a restart now.")
	} else if proceed, err := confirmRestarts(ctx, sess, options, selected); !proceed {
		return err
	}
	for _, c := range selected {
		// A cluster that refuses the request, for example by RBAC, must not hold up the others.
		if _, err := requestRestart(ctx, sess, c); ctx.Err() != nil {
			return exit.Errorf(exit.Interrupted, "interrupted. Run the command again for the remaining clusters")
		} else if err != nil {
			fmt.Fprintf(sess.ErrOut, "Warning: cannot restart %s: %v.\n", client.ObjectKeyFromObject(c), err)
		}
	}
	if err := waitForEach(ctx, sess, options.WaitOptions, clusters, "restart", "Requested restarts continue in the background.", isRestarting); err != nil {
		return err
	}
	err = reportStillOutdated(sess, clusters)
	if err == nil && options.Wait && len(clusters) > 0 {
		fmt.Fprintln(sess.Out, "Done: the members run the operator's image.")
	}
	return err
}

// listOutdated returns the clusters whose MembersUpToDate condition is False, once their image is validated.
func listOutdated(ctx context.Context, sess *session.Session, options restartOptions) (clusters []*v1alpha1.EtcdCluster, _ error) {
	namespace := client.InNamespace(sess.Namespace)
	if options.allNamespaces {
		namespace = ""
	}
	flagsByOperator := map[string]session.FlagValues{}
	isStale := func(c *v1alpha1.EtcdCluster) bool {
		if flagsByOperator[c.Status.Operator] == nil {
			flagsByOperator[c.Status.Operator] = sess.OperatorFlags(ctx, c.Status.Operator)
		}
		return hasStatusOfFormerOperator(c, flagsByOperator[c.Status.Operator])
	}
	err := sess.VisitPages(ctx, &v1alpha1.EtcdClusterList{}, func(o runtime.Object) error {
		c := o.(*v1alpha1.EtcdCluster)
		if !c.Spec.Hibernated && c.Labels[v1alpha1.LabelDrill] == "" && (etcdcluster.AgentProblem(c) != "" || isStale(c)) {
			clusters = append(clusters, c)
		}
		return nil
	}, namespace)
	switch {
	case err != nil:
		return nil, err
	case options.Wait:
		return clusters, waitForEach(ctx, sess, options.WaitOptions, clusters, "validate the member image", "Nothing was done.", func(c *v1alpha1.EtcdCluster) bool {
			return isStale(c) || etcdcluster.AgentProblem(c) == reason.MemberImagePending && isReadyAndActive(c)
		})
	case slices.ContainsFunc(clusters, isStale):
		return nil, exit.Errorf(exit.Stalled, "the new operator has not seen all clusters yet, so nothing was done. Run the command without --wait=false")
	}
	return clusters, nil
}

// hasStatusOfFormerOperator reports whether a cluster counts as up to date, although the operator's flags name another
// member image. That lasts from an upgrade until the new operator has reconciled the cluster.
func hasStatusOfFormerOperator(c *v1alpha1.EtcdCluster, flags session.FlagValues) bool {
	image, pattern, digests := c.Status.Record.MemberImage, flags.Last("--member-image"), strings.Join(flags["--member-digest"], ",")
	isKnown := image != nil && pattern != "" && !strings.Contains(pattern+digests, "$(") // Only the kubelet can expand a variable.
	if !isKnown || c.DeletionTimestamp != nil || !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionMembersUpToDate) {
		return false
	}
	_, digest, hasDigest := strings.Cut(image.Name, "@")
	isCurrent := image.Name == strings.ReplaceAll(pattern, "{version}", image.Version) || hasDigest && strings.Contains(digests, digest)
	return !isCurrent
}

func isReadyAndActive(c *v1alpha1.EtcdCluster) bool {
	return etcdcluster.IsReady(c) && etcdcluster.CheckActive(c) == nil
}

// isRestarting reports whether a rollout is expected to update the members without a person.
func isRestarting(c *v1alpha1.EtcdCluster) bool {
	problem := etcdcluster.AgentProblem(c)
	inProgress := c.Status.ObservedGeneration < c.Generation || problem == reason.RollingOut || problem == "" && !etcdcluster.IsReady(c)
	return inProgress && c.DeletionTimestamp == nil && etcdcluster.CheckActive(c) == nil && etcdcluster.CheckNotStalled(c) == nil
}

func confirmRestarts(ctx context.Context, sess *session.Session, options restartOptions, clusters []*v1alpha1.EtcdCluster) (bool, error) {
	var list strings.Builder
	for _, c := range clusters {
		list.WriteString("\n  " + client.ObjectKeyFromObject(c).String())
		if patch := etcdcluster.PatchOfNextRestart(c); patch != "" {
			list.WriteString(" (also gets etcd " + patch + ")")
		}
		if c.Spec.Replicas == 1 {
			list.WriteString(" (one member: clients wait until it is back)")
		}
	}
	fmt.Fprintf(sess.Out, "Clusters to restart:%s\n", &list)
	confirm := session.ConfirmOptions{Yes: options.yes, DryRun: options.dryRun, AllNamespaces: options.allNamespaces}
	return sess.Confirm(ctx, confirm, "They all start at once, unless the operator has the flag --max-concurrent-rollouts.")
}

// waitForEach updates the clusters until none is busy. It polls one at a time, because the list of a fleet is large.
func waitForEach(
	ctx context.Context, sess *session.Session, w session.WaitOptions, clusters []*v1alpha1.EtcdCluster, verb, detachMessage string,
	isBusy func(*v1alpha1.EtcdCluster) bool,
) error {
	next := 0
	return sess.WaitFor(ctx, w, detachMessage, func(ctx context.Context) (string, bool, error) {
		for ; next < len(clusters); next++ {
			c, key := clusters[next], client.ObjectKeyFromObject(clusters[next])
			if !isBusy(c) {
				continue
			}
			switch err := sess.Get(ctx, key, c); {
			case apierrors.IsNotFound(err):
				c.Status.Conditions = nil // A deleted cluster is not outdated.
			case err != nil || isBusy(c):
				return fmt.Sprintf("Waiting for %s to %s (%d of %d).", key, verb, next+1, len(clusters)), false, err
			}
		}
		return "", true, nil
	})
}

// reportStillOutdated lists the clusters that were skipped or have stalled, and returns an exit.Stalled error if there are any.
func reportStillOutdated(sess *session.Session, clusters []*v1alpha1.EtcdCluster) error {
	count := 0
	for _, c := range clusters {
		if isRestarting(c) || etcdcluster.AgentProblem(c) == "" && etcdcluster.CheckNotStalled(c) == nil {
			continue
		}
		conditionType := v1alpha1.ConditionMembersUpToDate
		if !isReadyAndActive(c) {
			conditionType = v1alpha1.ConditionReady
		}
		flags := sess.TargetFlags()
		flags.Namespace, count = c.Namespace, count+1
		cause := flags.AddToCommands(etcdcluster.FormatCondition(c.Status.Conditions, c.Status.Diagnoses, conditionType))
		fmt.Fprintf(sess.Out, "Not updated: %s: %s\n", client.ObjectKeyFromObject(c), strings.TrimSuffix(cause, "\n"))
	}
	if count == 0 {
		return nil
	}
	return exit.Errorf(exit.Stalled, "%d of %d outdated clusters were not updated. To try again, repeat this command", count, len(clusters))
}
