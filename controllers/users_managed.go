package controllers

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/users"
)

// usersManagedFieldManager owns status.record.usersManaged. It applies nothing else, so no outdated status can remove the field.
const usersManagedFieldManager = "quorate-users-managed"

// recordUsersManaged sets status.record.usersManaged, also in cluster, before Quorate creates the first user. The PVCs get a
// copy, from which an EtcdCluster that is created again on them restores the field.
func (r *EtcdUserReconciler) recordUsersManaged(ctx context.Context, cluster *v1alpha1.EtcdCluster) error {
	pvcs := &corev1.PersistentVolumeClaimList{}
	if err := r.Observer.Cached.List(ctx, pvcs, client.InNamespace(cluster.Namespace), client.MatchingLabels(resource.Selector(cluster.Name))); err != nil {
		return fmt.Errorf("list PVCs: %w", err)
	}
	if !cluster.Status.Record.UsersManaged {
		if !cluster.Spec.Auth.IsManaged() && !slices.ContainsFunc(pvcs.Items, func(pvc corev1.PersistentVolumeClaim) bool {
			return pvc.Annotations[v1alpha1.AnnotationUsersManaged] == "true" && pvc.Annotations[v1alpha1.AnnotationFormed] == cluster.Status.ClusterID
		}) {
			return nil
		}
		status := users.ClusterStatus{Record: v1alpha1.ClusterRecord{UsersManaged: true}}
		if _, err := r.applyStatusAs(ctx, usersManagedFieldManager, v1alpha1.KindEtcdCluster, cluster, status); err != nil {
			return err
		}
		cluster.Status.Record.UsersManaged = true
	}
	for _, pvc := range pvcs.Items {
		if pvc.Annotations[v1alpha1.AnnotationUsersManaged] == "true" {
			continue
		}
		annotated := pvc.DeepCopy()
		metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, v1alpha1.AnnotationUsersManaged, "true")
		if err := r.Client.Patch(ctx, annotated, client.MergeFrom(&pvc), client.FieldOwner(usersFieldManager)); client.IgnoreNotFound(err) != nil {
			log.FromContext(ctx).Error(err, "Cannot annotate the PVC", "pvc", pvc.Name) // That must not delay a revocation.
		}
	}
	return nil
}
