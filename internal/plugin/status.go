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
		Short: "Show how etcd clusters are, and what to do",
		Long: `Show how a cluster is: what Quorate does or waits for, what you do next, members, database, alarms,
certificates and backups. Without NAME, all clusters of the namespace in short.

It exits with 3 where a cluster is stalled, so that you must act, or has no quorum.`,
		Example: `  kubectl quorate status -A
  kubectl quorate status demo
  kubectl quorate status demo -o json | jq -r .next`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.verb(func(ctx context.Context, args []string) error {
			if output != "" && output != "json" {
				return badUsage("-o takes json, and not %q", output)
			}
			if len(args) == 0 {
				return k.showAll(ctx, all, output == "json")
			}
			return k.showOne(ctx, args, output == "json", watch)
		}),
	}
	cmd.Flags().BoolVarP(&all, "all-namespaces", "A", false, "clusters of all namespaces")
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "with NAME: show what happens until the cluster is Ready")
	cmd.Flags().StringVarP(&output, "output", "o", "", "json: for programs")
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
	return k.followCluster(ctx, waiting{wait: true}, c, "Quorate goes on without you.", untilReady)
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
		fmt.Fprintln(k.Out, "There is no EtcdCluster in this Kubernetes. docs/first-cluster.md shows how to make one.")
	case len(all) == 0:
		fmt.Fprintf(k.Out, "There is no EtcdCluster in the namespace %s. With -A you see those of all namespaces.\n", namespace)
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
