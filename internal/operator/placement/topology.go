package placement

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const causeAntiAffinity = "pod anti-affinity"

// topology evaluates the rules of a pod that depend on where other pods run.
type topology struct {
	reader client.Reader
	pod    *corev1.Pod
	nodes  map[string]*corev1.Node
}

func (t topology) buildFilters(ctx context.Context) (filters []filter, _ error) {
	for _, constraint := range t.requiredSpread() {
		spread, err := t.buildSpreadFilter(ctx, constraint)
		if err != nil {
			return nil, err
		}
		filters = append(filters, spread)
	}
	affinity, antiAffinity := requiredTerms(t.pod)
	for i, term := range slices.Concat(affinity, antiAffinity) {
		isAnti := i >= len(affinity)
		occupied := map[string]bool{}
		err := t.visitScheduledPods(ctx, namespacesOf(term, t.pod, isAnti), term.LabelSelector, func(_ *corev1.Pod, node *corev1.Node) {
			occupied[node.Labels[term.TopologyKey]] = metav1.HasLabel(node.ObjectMeta, term.TopologyKey)
		})
		if err != nil {
			return nil, err
		}
		cause := "pod affinity"
		if isAnti {
			cause = causeAntiAffinity
		}
		filters = append(filters, filter{cause, func(n *corev1.Node) bool { return occupied[n.Labels[term.TopologyKey]] != isAnti }})
	}
	return filters, nil
}

func (t topology) requiredSpread() []corev1.TopologySpreadConstraint {
	return slices.DeleteFunc(slices.Clone(t.pod.Spec.TopologySpreadConstraints), func(c corev1.TopologySpreadConstraint) bool {
		return c.WhenUnsatisfiable != corev1.DoNotSchedule
	})
}

// buildSpreadFilter follows the documentation of corev1.TopologySpreadConstraint.
func (t topology) buildSpreadFilter(ctx context.Context, c corev1.TopologySpreadConstraint) (filter, error) {
	podsByDomain, isEligible := map[string]int32{}, map[string]bool{}
	for _, node := range t.nodes {
		if ctx.Err() == nil && t.countsForSpread(c, node) {
			podsByDomain[node.Labels[c.TopologyKey]], isEligible[node.Name] = 0, true
		}
	}
	err := t.visitScheduledPods(ctx, []string{t.pod.Namespace}, c.LabelSelector, func(other *corev1.Pod, node *corev1.Node) {
		if isEligible[node.Name] && other.DeletionTimestamp == nil {
			podsByDomain[node.Labels[c.TopologyKey]]++
		}
	})
	limit := c.MaxSkew
	if len(podsByDomain) >= max(1, int(ptr.Deref(c.MinDomains, 1))) {
		limit += slices.Min(slices.Collect(maps.Values(podsByDomain)))
	}
	if matchesLabels(c.LabelSelector, t.pod.Labels) {
		limit--
	}
	return filter{"topology spread constraints", func(n *corev1.Node) bool { return isEligible[n.Name] && podsByDomain[n.Labels[c.TopologyKey]] <= limit }}, err
}

func (t topology) countsForSpread(c corev1.TopologySpreadConstraint, node *corev1.Node) bool {
	const honor, ignore = corev1.NodeInclusionPolicyHonor, corev1.NodeInclusionPolicyIgnore
	lacksKey := func(c corev1.TopologySpreadConstraint) bool { return !metav1.HasLabel(node.ObjectMeta, c.TopologyKey) }
	return !slices.ContainsFunc(t.requiredSpread(), lacksKey) &&
		(ptr.Deref(c.NodeAffinityPolicy, honor) == ignore || selectsNode(t.pod, node)) &&
		(ptr.Deref(c.NodeTaintsPolicy, ignore) == ignore || toleratesTaints(t.pod, node))
}

// visitScheduledPods visits the selected pods that occupy a node. A nil selector selects none.
func (t topology) visitScheduledPods(ctx context.Context, namespaces []string, selector *metav1.LabelSelector, visit func(*corev1.Pod, *corev1.Node)) error {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	if selector == nil || err != nil {
		return err
	}
	for _, namespace := range namespaces {
		err := visitAll(ctx, t.reader, &corev1.PodList{}, func(pod *corev1.Pod) {
			if node := t.nodes[pod.Spec.NodeName]; node != nil && !hasFinished(pod) {
				visit(pod, node)
			}
		}, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: parsed})
		if err != nil {
			return err
		}
	}
	return nil
}

func requiredTerms(pod *corev1.Pod) (affinity, antiAffinity []corev1.PodAffinityTerm) {
	a := ptr.Deref(pod.Spec.Affinity, corev1.Affinity{})
	return ptr.Deref(a.PodAffinity, corev1.PodAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution,
		ptr.Deref(a.PodAntiAffinity, corev1.PodAntiAffinity{}).RequiredDuringSchedulingIgnoredDuringExecution
}

// namespacesOf returns the namespaces to which a term of owner applies. The operator may not read the labels of
// namespaces, so it assumes the result of a namespace selector that allows fewer nodes.
func namespacesOf(term corev1.PodAffinityTerm, owner *corev1.Pod, isAnti bool) []string {
	switch selector := term.NamespaceSelector; {
	case selector == nil && len(term.Namespaces) == 0:
		return []string{owner.Namespace}
	case selector != nil && (isAnti || len(selector.MatchLabels)+len(selector.MatchExpressions) == 0):
		return []string{metav1.NamespaceAll}
	default:
		return term.Namespaces
	}
}

// repels reports whether the required anti-affinity of a running pod selects the new pod.
func repels(running, pod *corev1.Pod) bool {
	_, antiAffinity := requiredTerms(running)
	return slices.ContainsFunc(antiAffinity, func(term corev1.PodAffinityTerm) bool {
		namespaces := namespacesOf(term, running, true)
		return matchesLabels(term.LabelSelector, pod.Labels) && (slices.Contains(namespaces, pod.Namespace) || slices.Contains(namespaces, metav1.NamespaceAll))
	})
}

func matchesLabels(selector *metav1.LabelSelector, set labels.Set) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return err == nil && parsed.Matches(set)
}
