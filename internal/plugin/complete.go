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

// A shell does not wait long for what may follow.
const completeWithin = 3 * time.Second

// complete asks Kubernetes for the names that may follow some arguments. Where it does not answer there are none.
func (k *kube) complete(names func(ctx context.Context, args []string) ([]string, error)) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(context.Background(), completeWithin)
		defer cancel()
		if k.connect() != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		all, _ := names(ctx, args)
		return slices.DeleteFunc(all, func(name string) bool { return !strings.HasPrefix(name, typed) }), cobra.ShellCompDirectiveNoFileComp
	}
}

func (k *kube) clusterNames(ctx context.Context, args []string) ([]string, error) {
	if len(args) > 0 {
		return nil, nil
	}
	all, err := k.clusters(ctx)
	return namesOf(all, (*v1alpha1.EtcdCluster).GetName), err
}

// clusterThenMemberNames gives the cluster first, and then its members.
func (k *kube) clusterThenMemberNames(ctx context.Context, args []string) ([]string, error) {
	if len(args) == 0 {
		return k.clusterNames(ctx, args)
	}
	c, err := k.cluster(ctx, args)
	if err != nil {
		return nil, err
	}
	return memberNames(c), nil
}

func (k *kube) backupNames(ctx context.Context, args []string) ([]string, error) {
	c, err := k.cluster(ctx, args)
	if err != nil {
		return nil, err
	}
	backups, err := k.backupsOf(ctx, c)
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
