package plugin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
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
		needs.AddClaims(1, *copied.Spec.Resources.Requests.Storage(), copied.Spec.StorageClassName)
	case err != nil:
		return err
	}
	for _, quota := range quotas.Items {
		if short := beyond(quota, needs); len(short) > 0 && len(quota.Spec.Scopes) == 0 && quota.Spec.ScopeSelector == nil {
			return endWith(exitStalled, "ResourceQuota %s is too low for the new cluster, so nothing was done. Raise its %s", quota.Name, strings.Join(short, ", "))
		}
	}
	return nil
}

// usageOf counts a cluster while a Job restores it.
func usageOf(c *v1alpha1.EtcdCluster) admission.Usage {
	u, replicas := admission.Usage{}, int(c.Spec.Replicas)
	u.AddObjects(replicas+1, "pods", "count/pods")
	u.AddObjects(2, "services", "count/services")
	u.AddObjects(6, "secrets", "count/secrets") // three authorities, three certificates
	u.AddObjects(1, "count/statefulsets.apps", "count/jobs.batch")
	u.AddClaims(replicas, *c.Spec.Storage.Size, c.Spec.Storage.StorageClassName)
	for name, asked := range c.Spec.PodTemplate.Resources.Requests {
		u.Add(replicas+1, asked, name, "requests."+name)
	}
	for name, asked := range c.Spec.PodTemplate.Resources.Limits {
		u.Add(replicas+1, asked, "limits."+name)
	}
	return u
}

// beyond says of each limit that is too low how high it has to be.
func beyond(quota corev1.ResourceQuota, u admission.Usage) (short []string) {
	for _, name := range slices.Sorted(maps.Keys(u)) {
		needed := u[name].DeepCopy()
		needed.Add(quota.Status.Used[name])
		if hard, limited := quota.Spec.Hard[name]; limited && needed.Cmp(hard) > 0 {
			short = append(short, fmt.Sprintf("%s from %s to %s", name, &hard, &needed))
		}
	}
	return short
}
