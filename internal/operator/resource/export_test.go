package resource

import corev1 "k8s.io/api/core/v1"

// ImmutableDrift is the part of Drift that the API server refuses to fix in a
// live StatefulSet: it must be deleted, its pods orphaned, and created anew.
// Empty for every other kind.
func ImmutableDrift(live, want Object) string {
	if want.GetObjectKind().GroupVersionKind().Kind != "StatefulSet" {
		return ""
	}
	have, should := child(decided(live), "spec"), child(decided(want), "spec")
	for _, field := range []string{"serviceName", "selector", "podManagementPolicy", "volumeClaimTemplates"} {
		if path := compare("spec."+field, have[field], should[field]); path != "" {
			return path
		}
		if has(have, field) && !has(should, field) {
			return "spec." + field
		}
	}
	return ""
}

// MemberImageOf returns the image of the member container.
func MemberImageOf(spec corev1.PodSpec) string { return memberContainer(spec).Image }
