package plugin

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (k *kube) statusCommand() *cobra.Command {
	var all, watch bool
	var output string
	cmd := &cobra.Command{
		Use:   "status [NAME]",
		Short: "Show the status of etcd clusters and the next step",
		Long: `Show the status of a cluster: what Quorate is doing or waiting for, your next step, members, database sizes, alarms,
certificates and backups. Without NAME, list all clusters in the namespace.

The exit code is 3 if a cluster is stalled (action required) or has no quorum.`,
		Example: `  kubectl quorate status -A
  kubectl quorate status demo
  kubectl quorate status demo -o json | jq -r .next`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.verb(func(ctx context.Context, args []string) error {
			if output != "" && output != "json" {
				return badUsage("unsupported output format %q: -o supports only json", output)
			}
			if len(args) == 0 {
				return k.showAll(ctx, all, output == "json")
			}
			return k.showOne(ctx, args, output == "json", watch)
		}),
	}
	cmd.Flags().BoolVarP(&all, "all-namespaces", "A", false, "list clusters in all namespaces")
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "with NAME: show progress until the cluster is Ready")
	cmd.Flags().StringVarP(&output, "output", "o", "", "output format: json")
	return cmd
}

func (k *kube) showOne(ctx context.Context, args []string, asJSON, watch bool) error {
	c, err := k.cluster(ctx, args)
	if err != nil {
		return err
	}
	s := summarize(c)
	if err := k.askMembers(ctx, c, &s); err != nil {
		s.Unasked = unasked(err)
	}
	s.NextBackup = k.nextBackup(ctx, c)
	s.setScope(k.scope())
	if asJSON {
		if err := k.printJSON(s); err != nil {
			return err
		}
		return alarming(c)
	}
	s.print(k.Out)
	if !watch || s.Ready {
		return alarming(c)
	}
	fmt.Fprintln(k.Out)
	return k.followCluster(ctx, waiting{wait: true}, c, "Quorate continues in the background.", untilReady)
}

// unasked is why etcd was not asked, without the advice to type the command that says so.
func unasked(err error) string {
	why, _, _ := strings.Cut(err.Error(), ". `kubectl quorate status ")
	return strings.TrimSuffix(why, ".") + "."
}

func (k *kube) showAll(ctx context.Context, everywhere, asJSON bool) error {
	namespace := k.namespace
	if everywhere {
		namespace = ""
	}
	list := &v1alpha1.EtcdClusterList{}
	if err := k.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return err
	}
	all := make([]Summary, len(list.Items))
	var alarms []string
	for i := range list.Items {
		all[i] = summarize(&list.Items[i])
		where := k.scope()
		if everywhere {
			where.namespace = all[i].Namespace
		}
		all[i].setScope(where)
		if err := alarming(&list.Items[i]); err != nil {
			text := err.Error()
			if everywhere {
				text = list.Items[i].Namespace + "/" + text
			}
			alarms = append(alarms, text)
		}
	}
	switch {
	case asJSON:
		if err := k.printJSON(all); err != nil {
			return err
		}
	case len(all) == 0 && everywhere:
		fmt.Fprintln(k.Out, "No EtcdClusters found in any namespace. To create one, see docs/first-cluster.md.")
	case len(all) == 0:
		fmt.Fprintf(k.Out, "No EtcdClusters found in namespace %s. Use -A to list all namespaces.\n", namespace)
	default:
		printAll(k.Out, all, everywhere)
	}
	if len(alarms) > 0 {
		return endWith(exitStalled, "%s", strings.Join(alarms, "; "))
	}
	return nil
}

func (k *kube) printJSON(v any) error {
	encoder := json.NewEncoder(k.Out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(v)
}

// alarming is an error where somebody should look at a cluster now. What to do was printed.
func alarming(c *v1alpha1.EtcdCluster) error {
	if stalled(c) != nil {
		return endWith(exitStalled, "%s is stalled", c.Name)
	}
	if lostQuorum(c) {
		return endWith(exitStalled, "%s has no quorum", c.Name)
	}
	return nil
}
