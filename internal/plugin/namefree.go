package plugin

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// nameFree is an error where a cluster of that name is, or was: it would go on with the data that its volumes have. So
// it is where something else has a name that the cluster needs, above all the etcd of an import: its StatefulSet would be
// in the way while writes are refused, and without it the new members would live on its volumes.
func (k *kube) nameFree(ctx context.Context, made *v1alpha1.EtcdCluster) error {
	switch err := k.Get(ctx, client.ObjectKeyFromObject(made), &v1alpha1.EtcdCluster{}); {
	case err == nil:
		return badUsage("EtcdCluster %s already exists, so nothing was done. Choose another name for --into", made.Name)
	case !apierrors.IsNotFound(err):
		return err
	}
	for _, needed := range []struct {
		kind, name string
		object     client.Object
	}{
		{"StatefulSet", made.Name, &appsv1.StatefulSet{}},
		{"Service", peersService(made.Name), &corev1.Service{}},
		{"Service", clientService(made.Name), &corev1.Service{}},
	} {
		switch err := k.Get(ctx, client.ObjectKey{Namespace: made.Namespace, Name: needed.name}, needed.object); {
		case err == nil:
			return badUsage("%s %s already exists and the new cluster needs that name, so nothing was done. Choose another name for --into", needed.kind, needed.name)
		case !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err): // who may not see it is told later
			return err
		}
	}
	claims := &corev1.PersistentVolumeClaimList{}
	if err := k.List(ctx, claims, client.InNamespace(made.Namespace)); err != nil {
		return err
	}
	for _, c := range claims.Items {
		switch {
		case c.Labels[v1alpha1.LabelCluster] == made.Name:
			return badUsage("PVCs of an earlier EtcdCluster %[1]s still hold its data, so nothing was done. Choose another name for --into, or delete them: kubectl delete pvc -l %[2]s=%[1]s", made.Name, v1alpha1.LabelCluster)
		case isMemberClaim(made.Name, c.Name):
			return badUsage("the new cluster would use the existing PVC %s, which does not belong to it, so nothing was done. Choose another name for --into", c.Name)
		}
	}
	return nil
}
