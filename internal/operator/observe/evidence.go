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

// observeLossEvidence stores in res the evidence that unreachable members have lost their data: the volume was
// deleted, or all nodes that it is pinned to are permanently gone. A NotReady node or elapsed time is not evidence.
//
// Nodes and volumes are read from the API server. No request is sent in steady state, or for a cluster that is
// unformed or hibernated.
func (o *Observer) observeLossEvidence(ctx context.Context, res *Result) error {
	if !res.Observation.WasFormed() || res.shouldHibernate() {
		return nil
	}
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		if m.Agent != nil {
			continue
		}
		if err := o.observeMemberLoss(ctx, res, m); err != nil {
			return err
		}
	}
	return nil
}

// observeMemberLoss sets m.NodeDeleted and m.VolumeLossEvidence for one unreachable member.
func (o *Observer) observeMemberLoss(ctx context.Context, res *Result, m *state.Member) error {
	pod, pvc := res.Pods[m.Name], res.PVCs[m.Name]
	if pod != nil && pod.DeletionTimestamp == nil && o.Now().Sub(pod.CreationTimestamp.Time) < diagnosisDelay {
		return nil // The pod was only just created.
	}
	runsOnLiveNode := false
	if pod != nil && pod.Spec.NodeName != "" {
		node := &corev1.Node{}
		found, err := o.getLive(ctx, pod.Spec.NodeName, node)
		if apierrors.IsForbidden(err) {
			noteMissingPermission(m, "nodes")
			return nil
		}
		if err != nil {
			return err
		}
		m.NodeDeleted = !found
		runsOnLiveNode = found && !isOutOfService(*node) && pod.Status.Phase == corev1.PodRunning
	}
	if pvc == nil || runsOnLiveNode && pvc.Status.Phase == corev1.ClaimBound {
		return nil // A running pod has its volume.
	}
	loss, err := o.observeVolumeLoss(ctx, pvc)
	if apierrors.IsForbidden(err) {
		noteMissingPermission(m, "PersistentVolumes and nodes")
		return nil
	}
	m.VolumeLossEvidence = loss
	return err
}

// noteMissingPermission adds to the member's messages that a loss cannot be detected, so that the user does not wait
// for a replacement.
func noteMissingPermission(m *state.Member, resources string) {
	note := fmt.Sprintf(" (the operator may not read %s, so it cannot tell whether the member is lost)", resources)
	m.AgentFailure.Message += note
	if m.Problem != nil {
		m.Problem.Message += note
	}
}

// observeVolumeLoss returns the evidence that a PVC's volume is permanently gone, or "" if there is none.
func (o *Observer) observeVolumeLoss(ctx context.Context, pvc *corev1.PersistentVolumeClaim) (string, error) {
	if pvc.Spec.VolumeName == "" {
		return "", nil // The PVC was never bound, so it had no data to lose.
	}
	volume := &corev1.PersistentVolume{}
	found, err := o.getLive(ctx, pvc.Spec.VolumeName, volume)
	switch {
	case err != nil:
		return "", err
	case !found:
		return fmt.Sprintf("its volume %s was deleted", pvc.Spec.VolumeName), nil
	case pvc.Status.Phase == corev1.ClaimLost:
		return fmt.Sprintf("its PVC %q has lost its volume %s", pvc.Name, pvc.Spec.VolumeName), nil
	}
	nodes := findPinnedNodes(volume)
	var losses []string
	for _, node := range nodes {
		loss, err := o.observeNodeLoss(ctx, node)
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

// nodeRef identifies a node in the node affinity of a volume.
type nodeRef struct {
	value   string
	byLabel bool // If true, value is the hostname label instead of the node name.
}

// findPinnedNodes returns the only nodes that can ever use a volume, or nil if the volume is not restricted to named
// nodes. A zone restriction does not count, because new nodes can join the zone.
func findPinnedNodes(volume *corev1.PersistentVolume) []nodeRef {
	if volume.Spec.NodeAffinity == nil || volume.Spec.NodeAffinity.Required == nil {
		return nil
	}
	var pinnedNodes []nodeRef
	for _, term := range volume.Spec.NodeAffinity.Required.NodeSelectorTerms {
		nodes := slices.Concat(collectNodeRefs(term.MatchExpressions, corev1.LabelHostname), collectNodeRefs(term.MatchFields, "metadata.name"))
		if len(nodes) == 0 {
			return nil // Terms are ORed, so this term allows other nodes.
		}
		pinnedNodes = append(pinnedNodes, nodes...)
	}
	return pinnedNodes
}

// collectNodeRefs returns the nodes that the In requirements list for a key.
func collectNodeRefs(requirements []corev1.NodeSelectorRequirement, key string) (nodes []nodeRef) {
	for _, r := range requirements {
		if r.Key == key && r.Operator == corev1.NodeSelectorOpIn {
			for _, value := range r.Values {
				nodes = append(nodes, nodeRef{value, key == corev1.LabelHostname})
			}
		}
	}
	return nodes
}

// observeNodeLoss returns the evidence that a node is permanently gone, or "" if the node may return.
func (o *Observer) observeNodeLoss(ctx context.Context, ref nodeRef) (string, error) {
	nodes, err := o.getNodes(ctx, ref)
	if err != nil {
		return "", err
	}
	if slices.ContainsFunc(nodes, func(n corev1.Node) bool { return !isOutOfService(n) }) {
		return "", nil
	}
	if len(nodes) > 0 {
		return fmt.Sprintf("node %q, which is tainted %s", ref.value, corev1.TaintNodeOutOfService), nil
	}
	return fmt.Sprintf("node %q, which was deleted", ref.value), nil
}

// getNodes reads the nodes that ref may mean. A node that matches by name and by label appears twice.
func (o *Observer) getNodes(ctx context.Context, ref nodeRef) ([]corev1.Node, error) {
	node := &corev1.Node{}
	found, err := o.getLive(ctx, ref.value, node)
	if err != nil {
		return nil, err
	}
	var nodes []corev1.Node
	if found {
		nodes = append(nodes, *node)
	}
	if ref.byLabel {
		list := &corev1.NodeList{}
		if err := o.Live.List(ctx, list, client.MatchingLabels{corev1.LabelHostname: ref.value}); err != nil {
			return nil, fmt.Errorf("list the nodes of host %s: %w", ref.value, err)
		}
		nodes = append(nodes, list.Items...)
	}
	return nodes, nil
}

func isOutOfService(n corev1.Node) bool {
	return slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService })
}
