package session

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// GetCluster returns the EtcdCluster named by args[0]. Without arguments, it returns the only one in the namespace.
func (s *Session) GetCluster(ctx context.Context, args []string) (*v1alpha1.EtcdCluster, error) {
	if len(args) > 0 {
		c := &v1alpha1.EtcdCluster{}
		err := s.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: ObjectName(args[0])}, c)
		if apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("there is no EtcdCluster %s in the namespace %s. Run `kubectl quorate status -A` to list all clusters",
				ObjectName(args[0]), s.Namespace)
		}
		return c, err
	}
	clusters, err := s.ListClusters(ctx)
	if err != nil {
		return nil, err
	}
	if len(clusters) > 1 {
		names := namesOf(clusters, (*v1alpha1.EtcdCluster).GetName)
		return nil, exit.UsageErrorf("there are %d etcd clusters in the namespace %s. Specify one of them: %s", len(names), s.Namespace, strings.Join(names, ", "))
	}
	return &clusters[0], nil
}

// ListClusters returns the EtcdClusters in the namespace, or an error if there are none.
func (s *Session) ListClusters(ctx context.Context) ([]v1alpha1.EtcdCluster, error) {
	list := &v1alpha1.EtcdClusterList{}
	err := s.List(ctx, list, client.InNamespace(s.Namespace))
	if err == nil && len(list.Items) == 0 {
		err = fmt.Errorf("there is no EtcdCluster in the namespace %s. "+
			"Specify another namespace with -n, or run `kubectl quorate status -A` to list all clusters", s.Namespace)
	}
	return list.Items, err
}

// namesOf returns the name of each item.
func namesOf[T any](items []T, name func(*T) string) []string {
	names := make([]string, len(items))
	for i := range items {
		names[i] = name(&items[i])
	}
	return names
}

// ObjectName strips the optional resource type from an argument, as in the output of `kubectl get -o name`.
func ObjectName(arg string) string { return arg[strings.LastIndex(arg, "/")+1:] }

// PatchCluster calls mutate and sends only its changes to c as a merge patch.
func (s *Session) PatchCluster(ctx context.Context, c *v1alpha1.EtcdCluster, mutate func()) error {
	before := c.DeepCopy()
	mutate()
	return s.Patch(ctx, c, client.MergeFrom(before), client.FieldOwner("kubectl-quorate"))
}
