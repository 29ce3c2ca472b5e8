package session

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
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
)

// completionTimeout is short because the shell blocks until completion returns.
const completionTimeout = 3 * time.Second

// CompleteWith returns a shell completion function that offers the results of listNames. Errors result in no completions.
func (s *Session) CompleteWith(listNames func(ctx context.Context, args []string) ([]string, error)) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(context.Background(), completionTimeout)
		defer cancel()
		if s.LoadConfig() != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		names, _ := listNames(ctx, args)
		return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, prefix) }), cobra.ShellCompDirectiveNoFileComp
	}
}

// ClusterNames lists the completions of a command whose only argument is a cluster.
func (s *Session) ClusterNames(ctx context.Context, args []string) ([]string, error) {
	if len(args) > 0 {
		return nil, nil
	}
	clusters, err := s.ListClusters(ctx)
	return namesOf(clusters, (*v1alpha1.EtcdCluster).GetName), err
}

// ClusterThenMemberNames lists clusters for the first argument, and that cluster's members for later arguments.
func (s *Session) ClusterThenMemberNames(ctx context.Context, args []string) ([]string, error) {
	if len(args) == 0 {
		return s.ClusterNames(ctx, args)
	}
	c, err := s.GetCluster(ctx, args)
	if err != nil {
		return nil, err
	}
	return etcdcluster.MemberNames(c), nil
}

func (s *Session) contextNames(context.Context, []string) ([]string, error) {
	config, err := s.flags.ToRawKubeConfigLoader().RawConfig()
	return slices.Collect(maps.Keys(config.Contexts)), err
}

func (s *Session) namespaceNames(ctx context.Context, _ []string) ([]string, error) {
	list, err := s.Clientset.CoreV1().Namespaces().List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	return namesOf(list.Items, (*corev1.Namespace).GetName), nil
}
