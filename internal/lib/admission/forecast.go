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

	"github.com/quorate/quorate/internal/lib/bounds"
)

// Checker asks the API server. It changes nothing.
type Checker struct {
	Live client.Reader
	// DryRun is only sent dry runs.
	DryRun client.Writer
}

// Forecast is what is known about the next pods.
type Forecast struct {
	// Verdict is for replacing the old pods one at a time, in any order.
	Verdict
	// pod is the next pod after admission, and each what quotas count for it.
	pod    *corev1.Pod
	each   corev1.ResourceList
	old    []*corev1.Pod
	quotas []corev1.ResourceQuota
	ranges []corev1.LimitRange
}

// Check finds out whether pods from the set's template can replace the old ones.
func (c Checker) Check(ctx context.Context, set *appsv1.StatefulSet, old []*corev1.Pod) (Forecast, error) {
	pod, quotas, ranges := nextPod(set), &corev1.ResourceQuotaList{}, &corev1.LimitRangeList{}
	noQuotas, noRanges := c.list(ctx, set.Namespace, "ResourceQuotas", quotas), c.list(ctx, set.Namespace, "LimitRanges", ranges)
	var answer answer
	switch {
	case bounds.TooLong(noRanges) || ranges.Continue != "": // a dry run would return all their defaults
		answer.Verdict, ranges.Items = Verdict{TooManyRules, "LimitRanges"}, nil
	case bounds.TooLong(noQuotas) || quotas.Continue != "":
		answer.Verdict = Verdict{TooManyRules, "ResourceQuotas"}
	default:
		answer = c.dryRun(ctx, pod)
	}
	capLimitRanges(ranges.Items)
	for _, err := range []error{noQuotas, noRanges} {
		if err != nil && !bounds.TooLong(err) && !apierrors.IsForbidden(err) {
			return Forecast{}, err
		}
		if err != nil && answer.Outcome == Accepted {
			answer.Verdict = Verdict{NotChecked, err.Error()}
		}
	}
	if !answer.admitted {
		estimate(pod, ranges.Items, old)
	}
	if i := slices.IndexFunc(quotas.Items, func(q corev1.ResourceQuota) bool { return q.Name == answer.quota.Name }); i < 0 {
		quotas.Items = append(quotas.Items, answer.quota) // none, or one that cannot be listed here
	} else if !inScope(quotas.Items[i], pod) {
		pod.Spec.PriorityClassName = set.Spec.Template.Spec.PriorityClassName // the old pod's class was not the default
	}
	f := Forecast{Verdict: answer.Verdict, pod: pod, each: usage(pod), old: old, quotas: quotas.Items, ranges: ranges.Items}
	maps.Copy(f.each, answer.requested)
	f.checkQuotas()
	return f, nil
}

// checkQuotas replaces any verdict that is less certain.
func (f *Forecast) checkQuotas() {
	if f.Outcome == ExceedsQuota || f.Outcome == BreaksLimitRange {
		return
	}
	for _, q := range f.quotas {
		if why := lacks(q, growth(q, f.each, f.old)); why != "" && inScope(q, f.pod) {
			f.Verdict = Verdict{ExceedsQuota, why}
			return
		}
	}
}

// Requests are what a node must have for the next pod, with its sidecars and defaults.
func (f *Forecast) Requests() corev1.ResourceList {
	return podresources.PodRequests(capped(f.pod), podresources.PodResourcesOptions{})
}

// LargeEnough reports whether an empty node would have what a pod requests. It ignores selectors and taints,
// which admission may change: a wrong no would stop all restarts.
func LargeEnough(node *corev1.Node, requests corev1.ResourceList) bool {
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		if has, known := node.Status.Allocatable[name]; known && has.Cmp(requests[name]) < 0 {
			return false
		}
	}
	return true
}

func (c Checker) list(ctx context.Context, namespace, what string, into client.ObjectList) error {
	if err := c.Live.List(ctx, into, client.InNamespace(namespace), client.Limit(100)); err != nil {
		return fmt.Errorf("list %s: %w", what, err)
	}
	return nil
}
