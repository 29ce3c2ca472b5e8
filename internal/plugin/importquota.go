package plugin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// fitsQuotas is an error where the namespace has no room for the new cluster and its copy. It counts only what the
// manifests ask for, and only in quotas without scopes: it may miss a quota, but never refuses an import that would fit.
func (k *kube) fitsQuotas(ctx context.Context, made *v1alpha1.EtcdCluster, copied *corev1.PersistentVolumeClaim) error {
	quotas := &corev1.ResourceQuotaList{}
	if err := k.List(ctx, quotas, client.InNamespace(made.Namespace)); err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	needs := usageOf(made)
	switch err := k.Get(ctx, client.ObjectKeyFromObject(copied), &corev1.PersistentVolumeClaim{}); {
	case apierrors.IsNotFound(err): // that of an earlier try is counted already
		needs.addClaims(1, *copied.Spec.Resources.Requests.Storage(), copied.Spec.StorageClassName)
	case err != nil:
		return err
	}
	for _, quota := range quotas.Items {
		if short := needs.beyond(quota); len(short) > 0 && len(quota.Spec.Scopes) == 0 && quota.Spec.ScopeSelector == nil {
			return endWith(exitStalled, "ResourceQuota %s is too low for the new cluster, so nothing was done. Raise its %s", quota.Name, strings.Join(short, ", "))
		}
	}
	return nil
}

// usage is what objects take of a quota, under each name that a quota has for it.
type usage corev1.ResourceList

var oneObject = resource.MustParse("1")

// usageOf counts a cluster while a Job restores it.
func usageOf(c *v1alpha1.EtcdCluster) usage {
	u, pods := usage{}, c.Spec.Replicas+1
	u.add(pods, oneObject, "pods", "count/pods")
	u.add(2, oneObject, "services", "count/services")
	u.add(6, oneObject, "secrets", "count/secrets") // three authorities, three certificates
	u.add(1, oneObject, "count/statefulsets.apps", "count/jobs.batch")
	u.addClaims(c.Spec.Replicas, *c.Spec.Storage.Size, c.Spec.Storage.StorageClassName)
	for name, asked := range c.Spec.PodTemplate.Resources.Requests {
		u.add(pods, asked, name, "requests."+name)
	}
	for name, asked := range c.Spec.PodTemplate.Resources.Limits {
		u.add(pods, asked, "limits."+name)
	}
	return u
}

func (u usage) addClaims(count int32, size resource.Quantity, class *string) {
	u.add(count, oneObject, "persistentvolumeclaims", "count/persistentvolumeclaims")
	u.add(count, size, "requests.storage")
	if class != nil {
		ofClass := corev1.ResourceName(*class + ".storageclass.storage.k8s.io/")
		u.add(count, oneObject, ofClass+"persistentvolumeclaims")
		u.add(count, size, ofClass+"requests.storage")
	}
}

func (u usage) add(count int32, each resource.Quantity, names ...corev1.ResourceName) {
	for _, name := range names {
		sum := each.DeepCopy()
		sum.Mul(int64(count))
		sum.Add(u[name])
		u[name] = sum
	}
}

// beyond says of each limit that is too low how high it has to be.
func (u usage) beyond(quota corev1.ResourceQuota) (short []string) {
	for _, name := range slices.Sorted(maps.Keys(u)) {
		needed := u[name].DeepCopy()
		needed.Add(quota.Status.Used[name])
		if hard, limited := quota.Spec.Hard[name]; limited && needed.Cmp(hard) > 0 {
			short = append(short, fmt.Sprintf("%s from %s to %s", name, &hard, &needed))
		}
	}
	return short
}
