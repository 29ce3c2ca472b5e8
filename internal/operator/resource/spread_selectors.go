package resource

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/podsettings"
)

// memberPodLabels returns the labels of the first member's pod, including those that the StatefulSet controller adds.
func memberPodLabels(c *v1alpha1.EtcdCluster) labels.Set {
	set := mergeMaps(podsettings.ForMembers(c.Spec).Metadata.Labels, mergeMaps(Labels(c.Name), servingSelector(c.Name)))
	set[appsv1.StatefulSetPodNameLabel], set[appsv1.PodIndexLabel], set[appsv1.ControllerRevisionHashLabelKey] = string(names.Pod(c.Name, 0)), "0", ""
	return set
}

// missesMembers reports whether a selector does not match the members. It is false for nil, and for an invalid
// selector, which the API server rejects with a better message.
func missesMembers(c *v1alpha1.EtcdCluster, selector *metav1.LabelSelector) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return selector != nil && err == nil && !parsed.Matches(memberPodLabels(c))
}

// IgnoresNodeSharing reports whether the spec has a constraint that would let members share nodes, if it selected them.
func IgnoresNodeSharing(c *v1alpha1.EtcdCluster) bool {
	return slices.ContainsFunc(c.Spec.PodTemplate.TopologySpreadConstraints, func(s corev1.TopologySpreadConstraint) bool {
		return s.TopologyKey == corev1.LabelHostname && s.WhenUnsatisfiable == corev1.ScheduleAnyway && missesMembers(c, s.LabelSelector)
	})
}

// DescribeIneffectiveSelectors returns a message about the selectors in spec.podTemplate that should keep members apart
// but match none. It is empty if there are none.
func DescribeIneffectiveSelectors(c *v1alpha1.EtcdCluster) (m message.Message) {
	if DrillScheduleName(c) != "" {
		return m // A drill inherits the selectors of its source, but not the labels.
	}
	const maxListed, maxSelectorLength = 3, 120
	var found []string
	toPath := strings.NewReplacer(".", "/", "[", "/", "]", "")
	add := func(selector *metav1.LabelSelector, fieldFormat string, index int) {
		if field := fmt.Sprintf(fieldFormat, index); len(found) < maxListed {
			found = append(found, fmt.Sprintf("spec.podTemplate.%s (%s)", field, bounds.Truncate(metav1.FormatLabelSelector(selector), maxSelectorLength)))
			m = m.Advise(advice.SelectMembers.With("field", field, "path", toPath.Replace(field)))
		}
	}
	for i, constraint := range c.Spec.PodTemplate.TopologySpreadConstraints {
		if missesMembers(c, constraint.LabelSelector) {
			add(constraint.LabelSelector, "topologySpreadConstraints[%d]", i)
		}
	}
	antiAffinity := cmp.Or(cmp.Or(c.Spec.PodTemplate.Affinity, &corev1.Affinity{}).PodAntiAffinity, &corev1.PodAntiAffinity{})
	for i, term := range antiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		if isIneffectiveAntiAffinity(c, term) {
			add(term.LabelSelector, "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[%d]", i)
		}
	}
	for i, weighted := range antiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		if term := weighted.PodAffinityTerm; isIneffectiveAntiAffinity(c, term) {
			add(term.LabelSelector, "affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[%d].podAffinityTerm", i)
		}
	}
	if len(found) == 0 {
		return m
	}
	return m.Join(message.Newf("The labelSelector in %s matches no member. It does not keep members apart, and does not replace the default spread.",
		strings.Join(found, " and in ")))
}

// isIneffectiveAntiAffinity reports whether a term matches no pod at all, or is evidently meant for the members and misses
// them. A term may rightly keep members away from another application, another EtcdCluster or another namespace.
func isIneffectiveAntiAffinity(c *v1alpha1.EtcdCluster, term corev1.PodAffinityTerm) bool {
	if term.LabelSelector == nil {
		return true
	}
	if !missesMembers(c, term.LabelSelector) || term.NamespaceSelector != nil || len(term.Namespaces) > 0 && !slices.Contains(term.Namespaces, c.Namespace) {
		return false
	}
	parsed, _ := metav1.LabelSelectorAsSelector(term.LabelSelector) // missesMembers has parsed it.
	requirements, _ := parsed.Requirements()
	if i := slices.IndexFunc(requirements, func(r labels.Requirement) bool { return r.Key() == v1alpha1.LabelCluster }); i >= 0 {
		return requirements[i].Matches(memberPodLabels(c))
	}
	return slices.ContainsFunc(requirements, func(r labels.Requirement) bool {
		// A cluster often has the name of its application, so the name alone is no evidence.
		nameMeansMembers := strings.Contains(c.Name, appNameEtcd) || r.Key() == labelInstance && len(requirements) == 1
		return r.Operator() != selection.NotIn && (r.Values().Has(appNameEtcd) || nameMeansMembers && r.Values().Has(c.Name))
	})
}
