package plugin

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// completionTimeout is short because the shell blocks until completion returns.
const completionTimeout = 3 * time.Second

// completeWith returns a shell completion function that offers the results of listNames. Errors result in no completions.
func (k *kube) completeWith(listNames func(ctx context.Context, args []string) ([]string, error)) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(context.Background(), completionTimeout)
		defer cancel()
		if k.loadConfig() != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		names, _ := listNames(ctx, args)
		return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, prefix) }), cobra.ShellCompDirectiveNoFileComp
	}
}

// clusterNames lists the completions of a command whose only argument is a cluster.
func (k *kube) clusterNames(ctx context.Context, args []string) ([]string, error) {
	if len(args) > 0 {
		return nil, nil
	}
	clusters, err := k.listClusters(ctx)
	return namesOf(clusters, (*v1alpha1.EtcdCluster).GetName), err
}

// clusterThenMemberNames lists clusters for the first argument, and that cluster's members for later arguments.
func (k *kube) clusterThenMemberNames(ctx context.Context, args []string) ([]string, error) {
	if len(args) == 0 {
		return k.clusterNames(ctx, args)
	}
	c, err := k.getCluster(ctx, args)
	if err != nil {
		return nil, err
	}
	return memberNames(c), nil
}

func (k *kube) backupNames(ctx context.Context, args []string) ([]string, error) {
	c, err := k.getCluster(ctx, args)
	if err != nil {
		return nil, err
	}
	backups, err := k.listBackups(ctx, c)
	return namesOf(backups, (*v1alpha1.EtcdBackup).GetName), err
}

func (k *kube) contextNames(context.Context, []string) ([]string, error) {
	config, err := k.flags.ToRawKubeConfigLoader().RawConfig()
	return slices.Collect(maps.Keys(config.Contexts)), err
}

func (k *kube) namespaceNames(ctx context.Context, _ []string) ([]string, error) {
	list, err := k.clientset.CoreV1().Namespaces().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	return namesOf(list.Items, (*corev1.Namespace).GetName), nil
}
