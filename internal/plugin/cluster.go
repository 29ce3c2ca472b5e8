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

// getCluster returns the EtcdCluster named by args[0]. Without arguments, it returns the only one in the namespace.
func (k *kube) getCluster(ctx context.Context, args []string) (*v1alpha1.EtcdCluster, error) {
	if len(args) > 0 {
		c := &v1alpha1.EtcdCluster{}
		err := k.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: objectName(args[0])}, c)
		if apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("there is no EtcdCluster %s in the namespace %s. Run `kubectl quorate status -A` to list all clusters", objectName(args[0]), k.namespace)
		}
		return c, err
	}
	clusters, err := k.listClusters(ctx)
	if err != nil {
		return nil, err
	}
	if len(clusters) > 1 {
		names := namesOf(clusters, (*v1alpha1.EtcdCluster).GetName)
		return nil, usageErrorf("there are %d etcd clusters in the namespace %s. Specify one of them: %s", len(names), k.namespace, strings.Join(names, ", "))
	}
	return &clusters[0], nil
}

// listClusters returns the EtcdClusters in the namespace, or an error if there are none.
func (k *kube) listClusters(ctx context.Context) ([]v1alpha1.EtcdCluster, error) {
	list := &v1alpha1.EtcdClusterList{}
	err := k.List(ctx, list, client.InNamespace(k.namespace))
	if err == nil && len(list.Items) == 0 {
		err = fmt.Errorf("there is no EtcdCluster in the namespace %s. Specify another namespace with -n, or run `kubectl quorate status -A` to list all clusters", k.namespace)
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

// objectName strips the optional resource type from an argument, as in the output of `kubectl get -o name`.
func objectName(arg string) string { return arg[strings.LastIndex(arg, "/")+1:] }

// patchCluster calls mutate and sends only its changes to c as a merge patch.
func (k *kube) patchCluster(ctx context.Context, c *v1alpha1.EtcdCluster, mutate func()) error {
	before := c.DeepCopy()
	mutate()
	return k.Patch(ctx, c, client.MergeFrom(before), client.FieldOwner("kubectl-quorate"))
}

// findMember returns the status of the named member, or nil.
func findMember(c *v1alpha1.EtcdCluster, name string) *v1alpha1.MemberStatus {
	i := slices.IndexFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return &c.Status.Members[i]
}

// memberNames returns the names in status.members, in the same order.
func memberNames(c *v1alpha1.EtcdCluster) []string {
	return namesOf(c.Status.Members, func(m *v1alpha1.MemberStatus) string { return m.Name })
}

func unknownMemberError(c *v1alpha1.EtcdCluster, name string) error {
	return usageErrorf("%s has no member %s. Its members are: %s", c.Name, name, strings.Join(memberNames(c), ", "))
}
