package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (k *kube) statusCommand() *cobra.Command {
	var allNamespaces, watch bool
	var format string
	cmd := &cobra.Command{
		Use:   "status [NAME]",
		Short: "Show the status of etcd clusters and the next step",
		Long: `Show the status of a cluster: what Quorate is doing or waiting for, your next step, members, database sizes, alarms,
certificates and backups. Without NAME, list all clusters in the namespace.

The exit code is 3 if a cluster is stalled (action required) or has no quorum.`,
		Example: `  kubectl quorate status -A
  kubectl quorate status demo
  kubectl quorate status demo -o json | jq -r .next`,
		Args:              maxArgs(1),
		ValidArgsFunction: k.completeWith(k.clusterNames),
		RunE: k.runE(func(ctx context.Context, args []string) error {
			if format != "" && format != "json" {
				return usageErrorf("unsupported output format %q: -o supports only json", format)
			}
			if len(args) == 0 {
				return k.showClusters(ctx, allNamespaces, format == "json")
			}
			return k.showCluster(ctx, args, format == "json", watch)
		}),
	}
	cmd.Flags().BoolVarP(&allNamespaces, "all-namespaces", "A", false, "list clusters in all namespaces")
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "with NAME: show progress until the cluster is Ready")
	cmd.Flags().StringVarP(&format, "output", "o", "", "output format: json")
	return cmd
}

func (k *kube) showCluster(ctx context.Context, args []string, asJSON, watch bool) error {
	c, err := k.getCluster(ctx, args)
	if err != nil {
		return err
	}
	s := summarize(c)
	if err := k.queryEtcdStatus(ctx, c, &s); err != nil {
		s.QueryError = formatQueryError(err)
	}
	s.NextBackup = k.findNextBackupTime(ctx, c)
	s.setTargetFlags(k.targetFlags())
	if asJSON {
		if err := k.printJSON(s); err != nil {
			return err
		}
		return checkNoActionRequired(c)
	}
	s.print(k.Out)
	if !watch || s.Ready {
		return checkNoActionRequired(c)
	}
	fmt.Fprintln(k.Out)
	return k.waitForCluster(ctx, waitOptions{wait: true}, c, "Quorate continues in the background.", readyOrStalled)
}

// formatQueryError returns the error as a sentence, without the advice to run the status command.
func formatQueryError(err error) string {
	if unavailable, ok := errors.AsType[*unavailableError](err); ok {
		err = unavailable.Cause
	}
	return strings.TrimSuffix(err.Error(), ".") + "."
}

func (k *kube) showClusters(ctx context.Context, allNamespaces, asJSON bool) error {
	namespace := k.namespace
	if allNamespaces {
		namespace = ""
	}
	list := &v1alpha1.EtcdClusterList{}
	if err := k.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return err
	}
	summaries := make([]Summary, len(list.Items))
	var problems []string
	for i := range list.Items {
		summaries[i] = summarize(&list.Items[i])
		flags := k.targetFlags()
		if allNamespaces {
			flags.namespace = summaries[i].Namespace
		}
		summaries[i].setTargetFlags(flags)
		if err := checkNoActionRequired(&list.Items[i]); err != nil {
			text := err.Error()
			if allNamespaces {
				text = list.Items[i].Namespace + "/" + text
			}
			problems = append(problems, text)
		}
	}
	switch {
	case asJSON:
		if err := k.printJSON(summaries); err != nil {
			return err
		}
	case len(summaries) == 0 && allNamespaces:
		fmt.Fprintln(k.Out, "No EtcdClusters found in any namespace. To create one, see", docsURL("first-cluster.md"))
	case len(summaries) == 0:
		fmt.Fprintf(k.Out, "No EtcdClusters found in namespace %s. Use -A to list all namespaces.\n", namespace)
	default:
		printClusterTable(k.Out, summaries, allNamespaces)
	}
	if len(problems) > 0 {
		return exitErrorf(exitStalled, "%s", strings.Join(problems, "; "))
	}
	return nil
}

func (k *kube) printJSON(v any) error {
	encoder := json.NewEncoder(k.Out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(v)
}

// checkNoActionRequired returns an exitStalled error if the cluster is stalled or has lost quorum. The error is brief,
// because the advice has already been printed.
func checkNoActionRequired(c *v1alpha1.EtcdCluster) error {
	if checkNotStalled(c) != nil {
		return exitErrorf(exitStalled, "%s is stalled", c.Name)
	}
	if hasLostQuorum(c) {
		return exitErrorf(exitStalled, "%s has no quorum", c.Name)
	}
	return nil
}
