package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/admission"
)

// shortage says which ResourceQuota leaves no room for what a restore in place makes once
// the members have stopped; empty where all do, or where quotas may not be read.
func (o *Observer) shortage(ctx context.Context, c *v1alpha1.EtcdCluster, verified bool) (string, error) {
	if c.Spec.Storage.Size == nil {
		return "", nil
	}
	quotas := &corev1.ResourceQuotaList{}
	if err := o.Live.List(ctx, quotas, client.InNamespace(c.Namespace), client.Limit(100)); err != nil && !unreadable(err) {
		return "", fmt.Errorf("list ResourceQuotas: %w", err)
	}
	if len(quotas.Items) == 0 {
		return "", nil
	}
	class, err := o.classOfNewClaims(ctx, c)
	if err != nil {
		return "", err
	}
	all := needs(c, class)
	all["count/statefulsets.apps"] = quantity.Quantity{} // it is created again, which a lowered quota refuses
	if verified {                                        // the Job that did so stays with its pod, and another one fills the volumes
		one := quantity.MustParse("1")
		all["count/jobs.batch"], all["count/pods"] = one, one
	}
	for _, q := range quotas.Items {
		if why := admission.Lacks(q, all); why != "" && admission.CountsClaims(q) {
			return why, nil
		}
	}
	return "", nil
}

// classOfNewClaims is the StorageClass that the spec names. Where it names none, the default is taken to be
// what the cluster's newest claim has; nil where there is no claim.
func (o *Observer) classOfNewClaims(ctx context.Context, c *v1alpha1.EtcdCluster) (*string, error) {
	if class := c.Spec.Storage.StorageClassName; class != nil {
		return class, nil
	}
	claims := &corev1.PersistentVolumeClaimList{}
	if err := o.Cached.List(ctx, claims, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name}); err != nil {
		return nil, fmt.Errorf("list PVCs: %w", err)
	}
	if len(claims.Items) == 0 {
		return nil, nil
	}
	return slices.MaxFunc(claims.Items, func(a, b corev1.PersistentVolumeClaim) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	}).Spec.StorageClassName, nil
}

// needs is what a quota may count of a volume for each member.
func needs(c *v1alpha1.EtcdCluster, class *string) corev1.ResourceList {
	count := quantity.NewQuantity(int64(c.Spec.Replicas), quantity.DecimalSI)
	storage := c.Spec.Storage.Size.DeepCopy()
	storage.Mul(int64(c.Spec.Replicas))
	all := corev1.ResourceList{corev1.ResourcePersistentVolumeClaims: *count, "count/persistentvolumeclaims": *count, corev1.ResourceRequestsStorage: storage}
	if class != nil {
		of := corev1.ResourceName(*class + ".storageclass.storage.k8s.io/")
		all[of+corev1.ResourcePersistentVolumeClaims], all[of+corev1.ResourceRequestsStorage] = *count, storage
	}
	return all
}
