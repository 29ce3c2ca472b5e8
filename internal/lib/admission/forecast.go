package admission

import (
	"context"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	podresources "k8s.io/component-helpers/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// Checker runs admission checks against the API server. It does not modify any object.
type Checker struct {
	// APIReader lists ResourceQuotas and LimitRanges.
	APIReader client.Reader
	// DryRun is the client for dry-run requests. It receives no other writes.
	DryRun client.Writer
}

// Forecast is the predicted admission result for the next pods of a StatefulSet.
type Forecast struct {
	// Verdict assumes that the old pods are replaced one at a time, in any order.
	Verdict
	// QuotaExtension makes room in the quota if the outcome is ExceedsQuota.
	QuotaExtension advice.Advice
	// pod is the next pod after admission, and podUsage is its quota usage.
	pod         *corev1.Pod
	podUsage    corev1.ResourceList
	oldPods     []*corev1.Pod
	quotas      []corev1.ResourceQuota
	limitRanges []corev1.LimitRange
}

// Check predicts whether pods from the StatefulSet's template can replace oldPods. It returns an error if
// ResourceQuotas or LimitRanges cannot be listed. A missing permission or an oversized list is reported in the Verdict
// instead.
func (c Checker) Check(ctx context.Context, set *appsv1.StatefulSet, oldPods []*corev1.Pod) (Forecast, error) {
	pod, quotas, ranges := buildNextPod(set), &corev1.ResourceQuotaList{}, &corev1.LimitRangeList{}
	quotasErr, rangesErr := c.list(ctx, set.Namespace, "ResourceQuotas", quotas), c.list(ctx, set.Namespace, "LimitRanges", ranges)
	var result dryRunResult
	switch {
	case bounds.IsTooLarge(rangesErr) || ranges.Continue != "": // The response to a dry run would contain the defaults of all LimitRanges.
		result.Verdict, ranges.Items = Verdict{TooManyRules, "LimitRanges"}, nil
	case bounds.IsTooLarge(quotasErr) || quotas.Continue != "":
		result.Verdict = Verdict{TooManyRules, "ResourceQuotas"}
	default:
		result = c.dryRun(ctx, pod)
	}
	capLimitRanges(ranges.Items)
	for _, err := range []error{quotasErr, rangesErr} {
		if err != nil && !bounds.IsTooLarge(err) && !apierrors.IsForbidden(err) {
			return Forecast{}, err
		}
		if err != nil && result.Outcome == Accepted {
			result.Verdict = Verdict{NotChecked, err.Error()}
		}
	}
	if !result.admitted {
		simulateAdmission(pod, ranges.Items, oldPods)
	}
	if i := slices.IndexFunc(quotas.Items, func(q corev1.ResourceQuota) bool { return q.Name == result.quota.Name }); i < 0 {
		quotas.Items = append(quotas.Items, result.quota) // The quota is either empty or one that the list did not return.
	} else if !isInScope(quotas.Items[i], pod) {
		pod.Spec.PriorityClassName = set.Spec.Template.Spec.PriorityClassName // The old pod's PriorityClass was not the default.
	}
	f := Forecast{Verdict: result.Verdict, pod: pod, podUsage: computePodUsage(pod), oldPods: oldPods, quotas: quotas.Items, limitRanges: ranges.Items}
	maps.Copy(f.podUsage, result.requested)
	f.checkQuotas()
	return f, nil
}

// checkQuotas sets the verdict to ExceedsQuota if the calculated usage exceeds a quota. This overrides any less
// certain verdict.
func (f *Forecast) checkQuotas() {
	if f.Outcome == LacksResources || f.Outcome == BreaksLimitRange {
		return
	}
	for _, q := range f.quotas {
		needed := peakUsageIncrease(q, f.podUsage, f.oldPods)
		if message := checkQuota(q, needed); message != "" && isInScope(q, f.pod) {
			f.Verdict, f.QuotaExtension = Verdict{ExceedsQuota, message}, adviseExtension(q, needed)
			return
		}
	}
}

// Requests returns the total resource requests of the next pod, including sidecars and defaults.
func (f *Forecast) Requests() corev1.ResourceList {
	return podresources.PodRequests(CopyWithCappedAmounts(f.pod), podresources.PodResourcesOptions{})
}

// CanFitOnNode reports whether the requests would fit on the node if it ran no other pods. It ignores selectors and
// taints, because admission may change the pod's placement and a false negative would block all restarts.
func CanFitOnNode(node *corev1.Node, requests corev1.ResourceList) bool {
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		if allocatable, known := node.Status.Allocatable[name]; known && allocatable.Cmp(requests[name]) < 0 {
			return false
		}
	}
	return true
}

func (c Checker) list(ctx context.Context, namespace, kind string, result client.ObjectList) error {
	if err := c.APIReader.List(ctx, result, client.InNamespace(namespace), client.Limit(100)); err != nil {
		return fmt.Errorf("list %s: %w", kind, err)
	}
	return nil
}
