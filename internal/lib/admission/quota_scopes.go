package admission

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// isInScope reports whether the quota applies to the pod.
func isInScope(q corev1.ResourceQuota, pod *corev1.Pod) bool {
	return !slices.ContainsFunc(scopeRequirements(q), func(scope corev1.ScopedResourceSelectorRequirement) bool { return !matchesPod(scope, pod.Spec) })
}

// appliesToMemberPVCs reports whether the quota applies to member PVCs, which have no VolumeAttributesClass.
func appliesToMemberPVCs(q corev1.ResourceQuota) bool {
	return !slices.ContainsFunc(scopeRequirements(q), func(scope corev1.ScopedResourceSelectorRequirement) bool {
		return scope.ScopeName != corev1.ResourceQuotaScopeVolumeAttributesClass || !matchesClass(scope, "")
	})
}

func scopeRequirements(q corev1.ResourceQuota) (requirements []corev1.ScopedResourceSelectorRequirement) {
	for _, scope := range q.Spec.Scopes {
		requirements = append(requirements, corev1.ScopedResourceSelectorRequirement{ScopeName: scope, Operator: corev1.ScopeSelectorOpExists})
	}
	if q.Spec.ScopeSelector != nil {
		requirements = append(requirements, q.Spec.ScopeSelector.MatchExpressions...)
	}
	return requirements
}

func matchesPod(scope corev1.ScopedResourceSelectorRequirement, pod corev1.PodSpec) bool {
	switch scope.ScopeName {
	case corev1.ResourceQuotaScopeTerminating:
		return pod.ActiveDeadlineSeconds != nil
	case corev1.ResourceQuotaScopeNotTerminating:
		return pod.ActiveDeadlineSeconds == nil
	case corev1.ResourceQuotaScopeBestEffort:
		return isBestEffort(pod)
	case corev1.ResourceQuotaScopeNotBestEffort:
		return !isBestEffort(pod)
	case corev1.ResourceQuotaScopePriorityClass:
		return matchesClass(scope, pod.PriorityClassName)
	case corev1.ResourceQuotaScopeCrossNamespacePodAffinity:
		return hasCrossNamespaceAffinity(pod.Affinity)
	default:
		return false
	}
}

func isBestEffort(pod corev1.PodSpec) bool {
	return !slices.ContainsFunc(slices.Concat(pod.Containers, pod.InitContainers), func(c corev1.Container) bool {
		r := c.Resources
		return !r.Requests.Cpu().IsZero() || !r.Requests.Memory().IsZero() || !r.Limits.Cpu().IsZero() || !r.Limits.Memory().IsZero()
	})
}

func matchesClass(scope corev1.ScopedResourceSelectorRequirement, class string) bool {
	switch scope.Operator {
	case corev1.ScopeSelectorOpIn:
		return slices.Contains(scope.Values, class)
	case corev1.ScopeSelectorOpNotIn:
		return !slices.Contains(scope.Values, class)
	case corev1.ScopeSelectorOpDoesNotExist:
		return class == ""
	default:
		return class != ""
	}
}

func hasCrossNamespaceAffinity(affinity *corev1.Affinity) bool {
	if affinity == nil {
		return false
	}
	var terms []corev1.PodAffinityTerm
	for _, a := range []*corev1.PodAffinity{affinity.PodAffinity, (*corev1.PodAffinity)(affinity.PodAntiAffinity)} {
		if a == nil {
			continue
		}
		terms = append(terms, a.RequiredDuringSchedulingIgnoredDuringExecution...)
		for _, weighted := range a.PreferredDuringSchedulingIgnoredDuringExecution {
			terms = append(terms, weighted.PodAffinityTerm)
		}
	}
	return slices.ContainsFunc(terms, func(t corev1.PodAffinityTerm) bool { return len(t.Namespaces) > 0 || t.NamespaceSelector != nil })
}
