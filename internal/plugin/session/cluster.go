package session

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
)

// GetCluster returns the EtcdCluster named by args[0]. Without arguments, it returns the only one in the namespace.
func (s *Session) GetCluster(ctx context.Context, args []string) (*v1alpha1.EtcdCluster, error) {
	if len(args) > 0 {
		return s.getNamedCluster(ctx, args[0])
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

func (s *Session) getNamedCluster(ctx context.Context, arg string) (*v1alpha1.EtcdCluster, error) {
	name, err := Clusters.ParseName(arg)
	if err != nil {
		return nil, err
	}
	c := &v1alpha1.EtcdCluster{}
	// "etcd" is both the short name of the type and a common name for a namespace.
	prefix, _, hasPrefix := strings.Cut(arg, "/")
	mayBeNamespace := hasPrefix && prefix == Clusters.short && prefix != s.Namespace && s.TargetFlags().Namespace == ""
	if mayBeNamespace && s.Get(ctx, client.ObjectKey{Namespace: prefix, Name: name}, c) == nil {
		return nil, exit.UsageErrorf("%q is ambiguous, because the namespace %s has an EtcdCluster %s, so nothing was done. Add -n %s or -n %s",
			arg, prefix, name, prefix, s.Namespace)
	}
	err = s.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, c)
	if apierrors.IsNotFound(err) {
		return nil, s.explainMissingCluster(ctx, name)
	}
	return c, err
}

// explainMissingCluster names the PVCs from which a deleted cluster can resume, if there are any and the user may list them.
func (s *Session) explainMissingCluster(ctx context.Context, name string) error {
	pvcs := &corev1.PersistentVolumeClaimList{}
	_ = s.List(ctx, pvcs, client.InNamespace(s.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: name})
	left := slices.DeleteFunc(pvcs.Items, func(pvc corev1.PersistentVolumeClaim) bool {
		return pvc.Status.Phase != corev1.ClaimBound || pvc.DeletionTimestamp != nil
	})
	if len(left) == 0 {
		return fmt.Errorf("there is no EtcdCluster %s in the namespace %s. Run `kubectl quorate status -A` to list all clusters", name, s.Namespace)
	}
	return fmt.Errorf("there is no EtcdCluster %s in the namespace %s, but its PVCs are left: %s. "+
		"To get the cluster back with their data, apply its manifest again. To delete the data instead, see %s",
		name, s.Namespace, strings.Join(namesOf(left, (*corev1.PersistentVolumeClaim).GetName), ", "), output.DocsURL("uninstall.md#delete-a-cluster"))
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

// PatchCluster calls mutate and sends only its changes to c as a merge patch.
func (s *Session) PatchCluster(ctx context.Context, c *v1alpha1.EtcdCluster, mutate func()) error {
	before := c.DeepCopy()
	mutate()
	return s.Patch(ctx, c, client.MergeFrom(before), client.FieldOwner("kubectl-quorate"))
}

// IsExternal reports whether a name has the form external.SECRETNAME, for an etcd that Quorate only backs up.
func IsExternal(name string) bool { return strings.HasPrefix(name, v1alpha1.ExternalSourcePrefix) }

// GetSource is GetCluster for a command that also accepts an external etcd. For that, the result has only a name and a namespace.
func (s *Session) GetSource(ctx context.Context, args []string) (*v1alpha1.EtcdCluster, error) {
	if len(args) > 0 && IsExternal(args[0]) {
		return &v1alpha1.EtcdCluster{Namespace: s.Namespace, Name: args[0]}, nil
	}
	return s.GetCluster(ctx, args)
}
