package plugin

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// fitsQuotas is an error where the members and the Job that restores them cannot run at once. It counts only what the
// manifest asks for, and only in quotas for all pods: it may miss a quota, but never refuses an import that would fit.
func (k *kube) fitsQuotas(ctx context.Context, made *v1alpha1.EtcdCluster) error {
	quotas := &corev1.ResourceQuotaList{}
	if err := k.List(ctx, quotas, client.InNamespace(made.Namespace)); err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	pods, each := int64(made.Spec.Replicas)+1, corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1")}
	for name, asked := range made.Spec.PodTemplate.Resources.Requests {
		each[name], each["requests."+name] = asked, asked
	}
	for name, asked := range made.Spec.PodTemplate.Resources.Limits {
		each["limits."+name] = asked
	}
	for _, quota := range quotas.Items {
		if len(quota.Spec.Scopes) > 0 || quota.Spec.ScopeSelector != nil {
			continue
		}
		for name, needed := range each.DeepCopy() {
			needed.Mul(pods)
			needed.Add(quota.Status.Used[name])
			if hard, limited := quota.Spec.Hard[name]; limited && needed.Cmp(hard) > 0 {
				return endWith(exitStalled, "ResourceQuota %s has no room for %d more pods like the old ones, so nothing was done. Raise its %s from %s to %s",
					quota.Name, pods, name, &hard, &needed)
			}
		}
	}
	return nil
}
