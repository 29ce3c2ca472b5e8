package plugin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// cluster reads the EtcdCluster that the arguments begin with, or the only one of the namespace.
func (k *kube) cluster(ctx context.Context, args []string) (*v1alpha1.EtcdCluster, error) {
	if len(args) > 0 {
		c := &v1alpha1.EtcdCluster{}
		err := k.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: clusterName(args[0])}, c)
		if apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("there is no EtcdCluster %s in the namespace %s. Run `kubectl quorate status -A` to list all clusters", clusterName(args[0]), k.namespace)
		}
		return c, err
	}
	all, err := k.clusters(ctx)
	if err != nil {
		return nil, err
	}
	if len(all) > 1 {
		names := namesOf(all, (*v1alpha1.EtcdCluster).GetName)
		return nil, badUsage("there are %d etcd clusters in the namespace %s. Specify one of them: %s", len(names), k.namespace, strings.Join(names, ", "))
	}
	return &all[0], nil
}

// clusters are those of the namespace; it is an error that there is none.
func (k *kube) clusters(ctx context.Context) ([]v1alpha1.EtcdCluster, error) {
	list := &v1alpha1.EtcdClusterList{}
	err := k.List(ctx, list, client.InNamespace(k.namespace))
	if err == nil && len(list.Items) == 0 {
		err = fmt.Errorf("there is no EtcdCluster in the namespace %s. Specify another namespace with -n, or run `kubectl quorate status -A` to list all clusters", k.namespace)
	}
	return list.Items, err
}

func namesOf[T any](items []T, name func(*T) string) []string {
	names := make([]string, len(items))
	for i := range items {
		names[i] = name(&items[i])
	}
	return names
}

// clusterName takes a name as `kubectl get` prints it, too.
func clusterName(arg string) string { return arg[strings.LastIndex(arg, "/")+1:] }

// change writes what edit changes of an EtcdCluster, and nothing else.
func (k *kube) change(ctx context.Context, c *v1alpha1.EtcdCluster, edit func()) error {
	before := c.DeepCopy()
	edit()
	return k.Patch(ctx, c, client.MergeFrom(before), client.FieldOwner("kubectl-quorate"))
}

func memberOf(c *v1alpha1.EtcdCluster, name string) *v1alpha1.MemberStatus {
	i := slices.IndexFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return &c.Status.Members[i]
}

func memberNames(c *v1alpha1.EtcdCluster) []string {
	return namesOf(c.Status.Members, func(m *v1alpha1.MemberStatus) string { return m.Name })
}

func noMember(c *v1alpha1.EtcdCluster, name string) error {
	return badUsage("%s has no member %s. Its members are: %s", c.Name, name, strings.Join(memberNames(c), ", "))
}
