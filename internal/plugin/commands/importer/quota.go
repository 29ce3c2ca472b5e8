package importer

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
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// checkQuotas returns an error if the new cluster would exceed a ResourceQuota. It counts only the
// resources in the manifests and ignores scoped quotas, so it may miss a violation but never rejects an import that
// would fit.
func checkQuotas(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster) error {
	quotas := &corev1.ResourceQuotaList{}
	if err := sess.List(ctx, quotas, client.InNamespace(target.Namespace)); err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	usage := estimateUsage(target)
	for _, quota := range quotas.Items {
		if exceeded := findExceededLimits(quota, usage); len(exceeded) > 0 && len(quota.Spec.Scopes) == 0 && quota.Spec.ScopeSelector == nil {
			return exit.Errorf(exit.Stalled, "ResourceQuota %s is too low for the new cluster, so nothing was done. Raise its %s",
				quota.Name, strings.Join(exceeded, ", "))
		}
	}
	return nil
}

// estimateUsage returns the quota usage of a cluster together with the Job that copies the data.
func estimateUsage(c *v1alpha1.EtcdCluster) admission.Usage {
	u, replicas := admission.Usage{}, int(c.Spec.Replicas)
	u.AddObjects(replicas+1, "pods", "count/pods")
	u.AddObjects(2, "services", "count/services")
	u.AddObjects(6, "secrets", "count/secrets") // three CAs and three certificates
	u.AddObjects(1, "count/statefulsets.apps", "count/jobs.batch")
	u.AddPVCs(replicas, c.Spec.Storage.Size, c.Spec.Storage.StorageClassName)
	addResources(u, replicas, c.Spec.PodTemplate.Resources)
	addResources(u, 1, c.Spec.Bootstrap.Job.Resources)
	return u
}

func addResources(u admission.Usage, pods int, resources corev1.ResourceRequirements) {
	for name, request := range resources.Requests {
		u.Add(pods, request, name, "requests."+name)
	}
	for name, limit := range resources.Limits {
		u.Add(pods, limit, "limits."+name)
	}
}

// findExceededLimits returns "RESOURCE from LIMIT to NEEDED" for each limit that the additional usage would exceed.
func findExceededLimits(quota corev1.ResourceQuota, usage admission.Usage) (exceeded []string) {
	for _, name := range slices.Sorted(maps.Keys(usage)) {
		needed := usage[name].DeepCopy()
		needed.Add(quota.Status.Used[name])
		if hard, limited := quota.Spec.Hard[name]; limited && needed.Cmp(hard) > 0 {
			exceeded = append(exceeded, fmt.Sprintf("%s from %s to %s", name, &hard, &needed))
		}
	}
	return exceeded
}
