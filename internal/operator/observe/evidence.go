package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// evidence looks for proof that the data of members that do not answer is
// gone: their volume was deleted, or is pinned to nodes of which none comes
// back. All of it is read from the API server itself. A cluster at rest, and
// one without a member to lose, cost no request; a node that is not ready, or
// a time that passes, proves nothing.
func (o *Observer) evidence(ctx context.Context, s *Result) error {
	if !s.Observation.WasFormed() || s.hibernates() {
		return nil
	}
	for i := range s.Observation.Members {
		m := &s.Observation.Members[i]
		if m.Agent != nil {
			continue
		}
		if err := o.evidenceOn(ctx, s, m); err != nil {
			return err
		}
	}
	return nil
}

func (o *Observer) evidenceOn(ctx context.Context, s *Result, m *state.Member) error {
	pod, claim := s.Pods[m.Name], s.Claims[m.Name]
	if pod != nil && pod.DeletionTimestamp == nil && o.Now().Sub(pod.CreationTimestamp.Time) < patience {
		return nil // it is only just starting
	}
	placed := false
	if pod != nil && pod.Spec.NodeName != "" {
		node := &corev1.Node{}
		found, err := o.getLive(ctx, pod.Spec.NodeName, node)
		if apierrors.IsForbidden(err) {
			blind(m, "nodes")
			return nil
		}
		if err != nil {
			return err
		}
		m.NodeGone = !found
		placed = found && !outOfService(*node) && pod.Status.Phase == corev1.PodRunning
	}
	if claim == nil || placed && claim.Status.Phase == corev1.ClaimBound {
		return nil // it runs where its volume is
	}
	loss, err := o.volumeLoss(ctx, claim)
	if apierrors.IsForbidden(err) {
		blind(m, "PersistentVolumes and nodes")
		return nil
	}
	m.VolumeLossEvidence = loss
	return err
}

// blind says that evidence cannot be had, so that nobody waits for it.
func blind(m *state.Member, of string) {
	note := fmt.Sprintf(" (the operator may not read %s, so it cannot tell whether the member is lost)", of)
	m.AgentFailure.Message += note
	if m.Problem != nil {
		m.Problem.Message += note
	}
}

// volumeLoss says why the volume behind a claim is gone for good.
func (o *Observer) volumeLoss(ctx context.Context, claim *corev1.PersistentVolumeClaim) (string, error) {
	if claim.Spec.VolumeName == "" {
		return "", nil // it never had one: there is nothing to lose
	}
	volume := &corev1.PersistentVolume{}
	found, err := o.getLive(ctx, claim.Spec.VolumeName, volume)
	switch {
	case err != nil:
		return "", err
	case !found:
		return fmt.Sprintf("its volume %s was deleted", claim.Spec.VolumeName), nil
	case claim.Status.Phase == corev1.ClaimLost:
		return fmt.Sprintf("its PVC %q has lost its volume %s", claim.Name, claim.Spec.VolumeName), nil
	}
	nodes := pinnedTo(volume)
	var losses []string
	for _, node := range nodes {
		loss, err := o.nodeLoss(ctx, node)
		if err != nil || loss == "" {
			return "", err
		}
		losses = append(losses, loss)
	}
	if len(losses) == 0 {
		return "", nil
	}
	return fmt.Sprintf("its volume %s is pinned to %s", volume.Name, strings.Join(losses, " and to ")), nil
}

// pinned is one way in which a volume names a node.
type pinned struct {
	value   string
	byLabel bool // by its hostname label, otherwise by its name
}

// pinnedTo lists the nodes that a volume can ever be used on; none when it is
// not bound to nodes by name. A zone proves nothing: other nodes may come.
func pinnedTo(volume *corev1.PersistentVolume) []pinned {
	if volume.Spec.NodeAffinity == nil || volume.Spec.NodeAffinity.Required == nil {
		return nil
	}
	var all []pinned
	for _, term := range volume.Spec.NodeAffinity.Required.NodeSelectorTerms {
		nodes := slices.Concat(named(term.MatchExpressions, corev1.LabelHostname), named(term.MatchFields, "metadata.name"))
		if len(nodes) == 0 {
			return nil // this term alone lets it go elsewhere
		}
		all = append(all, nodes...)
	}
	return all
}

// named are the nodes that requirements list under a key.
func named(requirements []corev1.NodeSelectorRequirement, key string) (nodes []pinned) {
	for _, r := range requirements {
		if r.Key == key && r.Operator == corev1.NodeSelectorOpIn {
			for _, value := range r.Values {
				nodes = append(nodes, pinned{value, key == corev1.LabelHostname})
			}
		}
	}
	return nodes
}

// nodeLoss says why a node does not come back; empty when it may.
func (o *Observer) nodeLoss(ctx context.Context, p pinned) (string, error) {
	node := &corev1.Node{}
	found, err := o.getLive(ctx, p.value, node)
	if err != nil {
		return "", err
	}
	var nodes []corev1.Node
	if found {
		nodes = append(nodes, *node)
	}
	if p.byLabel {
		list := &corev1.NodeList{}
		if err := o.Live.List(ctx, list, client.MatchingLabels{corev1.LabelHostname: p.value}); err != nil {
			return "", fmt.Errorf("list the nodes of host %s: %w", p.value, err)
		}
		nodes = append(nodes, list.Items...)
	}
	if slices.ContainsFunc(nodes, func(n corev1.Node) bool { return !outOfService(n) }) {
		return "", nil
	}
	if len(nodes) > 0 {
		return fmt.Sprintf("node %q, which is tainted %s", p.value, corev1.TaintNodeOutOfService), nil
	}
	return fmt.Sprintf("node %q, which was deleted", p.value), nil
}

func outOfService(n corev1.Node) bool {
	return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService })
}
