package plugin

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// A shell does not wait long for what may follow.
const completeWithin = 3 * time.Second

// complete asks Kubernetes for names. Where it does not answer there are none.
func (k *kube) complete(names func(context.Context) ([]string, error), typed string) ([]string, cobra.ShellCompDirective) {
	ctx, cancel := context.WithTimeout(context.Background(), completeWithin)
	defer cancel()
	if k.connect() != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	all, _ := names(ctx)
	return slices.DeleteFunc(all, func(name string) bool { return !strings.HasPrefix(name, typed) }), cobra.ShellCompDirectiveNoFileComp
}

func (k *kube) completeClusters(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return k.complete(func(ctx context.Context) ([]string, error) {
		all, err := k.clusters(ctx)
		return namesOf(all, (*v1alpha1.EtcdCluster).GetName), err
	}, typed)
}

// completeMembers gives the cluster first, and then its members.
func (k *kube) completeMembers(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return k.completeClusters(cmd, args, typed)
	}
	return k.complete(func(ctx context.Context) ([]string, error) {
		c, err := k.cluster(ctx, args)
		if err != nil {
			return nil, err
		}
		return memberNames(c), nil
	}, typed)
}

func (k *kube) completeBackups(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	return k.complete(func(ctx context.Context) ([]string, error) {
		c, err := k.cluster(ctx, args)
		if err != nil {
			return nil, err
		}
		backups, err := k.backupsOf(ctx, c)
		return namesOf(backups, (*v1alpha1.EtcdBackup).GetName), err
	}, typed)
}

// completeFlags completes kubectl's own flags.
func (k *kube) completeFlags(root *cobra.Command) {
	_ = root.RegisterFlagCompletionFunc("context", func(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return k.complete(func(context.Context) ([]string, error) {
			config, err := k.flags.ToRawKubeConfigLoader().RawConfig()
			return slices.Collect(maps.Keys(config.Contexts)), err
		}, typed)
	})
	_ = root.RegisterFlagCompletionFunc("namespace", func(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return k.complete(func(ctx context.Context) ([]string, error) {
			list, err := k.clientset.CoreV1().Namespaces().List(ctx, listAll)
			if err != nil {
				return nil, err
			}
			return namesOf(list.Items, (*corev1.Namespace).GetName), nil
		}, typed)
	})
}
