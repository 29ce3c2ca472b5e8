package session

import (
	"context"
	"slices"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// AddEtcdUserFlag registers --etcd-user for a command that connects to the etcd of a cluster.
func (s *Session) AddEtcdUserFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&s.EtcdUser, "etcd-user", "", "EtcdUser to connect as, with the credentials in its Secret")
	_ = cmd.RegisterFlagCompletionFunc("etcd-user", s.CompleteWith(func(ctx context.Context, args []string) ([]string, error) {
		c, err := s.GetCluster(ctx, args)
		if err != nil {
			return nil, err
		}
		users, err := s.ListEtcdUsers(ctx, c)
		return namesOf(users, (*v1alpha1.EtcdUser).GetName), err
	}))
}

// ListEtcdUsers returns the EtcdUsers of a cluster.
func (s *Session) ListEtcdUsers(ctx context.Context, c *v1alpha1.EtcdCluster) ([]v1alpha1.EtcdUser, error) {
	list := &v1alpha1.EtcdUserList{}
	err := s.List(ctx, list, client.InNamespace(c.Namespace))
	return slices.DeleteFunc(list.Items, func(u v1alpha1.EtcdUser) bool { return u.Spec.ClusterName != c.Name }), err
}
