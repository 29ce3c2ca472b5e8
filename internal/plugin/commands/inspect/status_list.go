package inspect

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/fleet"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// maxExplained is the number of clusters that are explained below the table, and named in the error.
	maxExplained = 5
	// longListRows is the number of clusters above which the table is followed by totals.
	longListRows = 10
)

type listOptions struct{ allNamespaces, onlyProblems bool }

// showClusters lists clusters, the most urgent first, and then stores and external backups. It connects to no member.
func showClusters(ctx context.Context, sess *session.Session, o listOptions, format output.Format) error {
	namespace := sess.Namespace
	if o.allNamespaces {
		namespace = ""
	}
	all, err := listSummaries(ctx, sess, namespace)
	if err != nil {
		return err
	}
	slices.SortFunc(all, func(a, b Summary) int {
		return cmp.Or(slices.Compare(a.urgency(), b.urgency()), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	shown := slices.DeleteFunc(slices.Clone(all), func(s Summary) bool { return o.onlyProblems && !s.hasProblem() })
	backups, err := listBackupSummaries(ctx, sess, namespace)
	if err != nil {
		fmt.Fprintf(sess.ErrOut, "Warning: stores and backups of an external etcd may be missing: %v.\n", err)
	}
	required := joinRequiredActions(o.allNamespaces, listRequiredActions(all, backups)...)
	backups = slices.DeleteFunc(backups, func(s BackupSummary) bool { return o.onlyProblems && !s.Problem })
	switch {
	case format.IsStructured():
		return cmp.Or(format.Print(sess.Out, appendItems(appendItems([]any{}, shown), backups)), required)
	case len(all) == 0 && o.allNamespaces:
		fmt.Fprintln(sess.Out, "No EtcdClusters found in any namespace. To create one, see", output.DocsURL("first-cluster.md"))
	case len(all) == 0:
		fmt.Fprintf(sess.Out, "No EtcdClusters found in namespace %s. Use -A to list all namespaces.\n", sess.Namespace)
	case len(shown) == 0:
		fmt.Fprintln(sess.Out, "No cluster has a problem.")
		printTotals(sess.Out, all, o)
	default:
		printClusterTable(sess.Out, shown, o.allNamespaces)
		printTotals(sess.Out, all, o)
	}
	printBackupTable(sess.Out, backups, o.allNamespaces)
	return required
}

// listSummaries returns the clusters in a namespace, or in all if that is empty.
func listSummaries(ctx context.Context, sess *session.Session, namespace string) (summaries []Summary, _ error) {
	var clusters []*v1alpha1.EtcdCluster
	err := sess.VisitPages(ctx, &v1alpha1.EtcdClusterList{}, func(o runtime.Object) error {
		clusters = append(clusters, o.(*v1alpha1.EtcdCluster))
		return nil
	}, client.InNamespace(namespace))
	if err != nil || len(clusters) == 0 {
		return nil, err
	}
	pods, podsErr := listMemberPods(ctx, sess, namespace, "")
	if podsErr != nil {
		fmt.Fprintf(sess.ErrOut, "Warning: the states are not compared with the pods, and may be outdated: %v.\n", podsErr)
	}

	flags, operators, now := sess.TargetFlags(), operatorCheck{}, time.Now()
	for _, c := range clusters {
		s := summarize(c)
		if podsErr == nil {
			s.addPods(pods[client.ObjectKeyFromObject(c)])
		}
		isOperatorDown := operators.isDown(ctx, sess, c.Status.Operator)
		s.Recovery = summarizeRecovery(c, recoveryFacts{now: now, isStatusOutdated: s.isOutdated || isOperatorDown})

		if namespace == "" {
			flags.Namespace = s.Namespace
		}
		s.complete(flags)
		summaries = append(summaries, s)
	}
	return summaries, nil
}

func appendItems[T any](list []any, items []T) []any {
	for _, item := range items {
		list = append(list, item)
	}
	return list
}

// urgency returns a sort key. Within a state, stalled clusters come first, and then those with broken old names or unhealthy backups.
func (s Summary) urgency() []int {
	return []int{slices.Index(fleet.States, s.State), slices.Index([]bool{s.Stalled, s.OldNamesProblem != "", s.BackupProblem != "", true}, true)}
}

func (s Summary) hasProblem() bool {
	return s.State != fleet.Ready && s.State != fleet.Hibernated || s.BackupProblem != "" || s.AgentProblem != "" || s.OldNamesProblem != ""
}

// printTotals counts the clusters by state, unless the table shows all of them at a glance.
func printTotals(out io.Writer, all []Summary, o listOptions) {
	if len(all) <= longListRows && !o.onlyProblems {
		return
	}
	counts := map[fleet.State]int{}
	for _, s := range all {
		counts[s.State]++
	}
	var totals []string
	for _, state := range fleet.States {
		if counts[state] > 0 {
			totals = append(totals, fmt.Sprintf("%d %s", counts[state], state))
		}
	}
	fmt.Fprintf(out, "\nTotal %d: %s.\n", len(all), strings.Join(totals, ", "))
	if !o.onlyProblems && slices.ContainsFunc(all, Summary.hasProblem) {
		fmt.Fprintln(out, "The most urgent clusters are at the top. Add --problems to hide the healthy ones.")
	}
}
