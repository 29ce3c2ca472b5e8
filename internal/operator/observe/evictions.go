package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/placement"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const (
	// defaultDrainGracePeriod lets two replacements fit into the 15 minutes after which EKS gives up a drain.
	defaultDrainGracePeriod = 5 * time.Minute
	// placementCacheTTL keeps a waiting cluster from listing all nodes at every poll.
	placementCacheTTL = 30 * time.Second
	placementTimeout  = 10 * time.Second
)

// observeEvictions sets the Problem and the Eviction of each member whose local volume is on a cordoned node. It sends
// requests only for unschedulable pods, and reads from the API server.
func (o *Observer) observeEvictions(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pod, pvc := res.Pods[m.Name], res.PVCs[m.Name]
		if m.Pod != state.PodPending || m.Problem == nil || m.Problem.Reason != reason.Unschedulable || pvc == nil || m.VolumeLossEvidence != "" {
			continue
		}
		node, err := o.findVolumeNode(ctx, pvc)
		if err != nil && !apierrors.IsForbidden(err) {
			return err
		}
		if node == nil || len(placement.CordonTaints(node)) == 0 {
			o.adviseOnNodes(ctx, c, m.Problem, node)
			continue
		}
		m.Problem = describeCordon(node, m.Problem.Transient)
		since := res.findEvictionTime(c, m, node, o.Now())
		if since.IsZero() {
			continue
		}
		deadline := since.Add(ptr.Deref(c.Spec.Maintenance.NodeDrain.GracePeriod, metav1.Duration{Duration: defaultDrainGracePeriod}).Duration)
		m.Eviction = &state.Eviction{Since: since.Unix(), Deadline: deadline.UTC().Format(time.RFC3339), Expired: !o.Now().Before(deadline)}
		m.Problem.Transient = !m.Eviction.Expired
		if !res.Desired.KeepEvictedMembers {
			m.Eviction.PlacementObstacle = o.findPlacementObstacle(ctx, res, pod)
		}
	}
	return nil
}

// needsSerialEvictions reports whether a budget that only protects the quorum would let drains evict two members with
// local volumes. Neither would then be replaced, because a replacement needs all other voters.
func (o *Observer) needsSerialEvictions(ctx context.Context, res *Result) bool {
	if replicas := res.Desired.Replicas; o.Volumes == nil || res.Desired.KeepEvictedMembers || replicas-etcd.Quorum(replicas) < 2 {
		return false
	}
	return slices.ContainsFunc(res.Observation.Members, func(m state.Member) bool {
		pvc := res.PVCs[m.Name]
		if pvc == nil || pvc.Spec.VolumeName == "" {
			return false
		}
		volume, err := o.getCachedVolume(ctx, pvc)
		return err == nil && findLocalNode(volume, pvc.Annotations[annotationSelectedNode]) != ""
	})
}

// findVolumeNode returns the only node that can use the volume of a PVC, or nil if there is no such node.
func (o *Observer) findVolumeNode(ctx context.Context, pvc *corev1.PersistentVolumeClaim) (*corev1.Node, error) {
	if pvc.Spec.VolumeName == "" {
		return nil, nil
	}
	volume := &corev1.PersistentVolume{}
	if _, err := o.getLive(ctx, pvc.Spec.VolumeName, volume); err != nil || volume.Spec.NodeAffinity == nil {
		return nil, err
	}
	ref := nodeRef{value: findLocalNode(volume, pvc.Annotations[annotationSelectedNode])}
	if pinned := findPinnedNodes(volume); len(pinned) == 1 {
		ref = pinned[0]
	}
	if ref.value == "" {
		return nil, nil
	}
	nodes, err := o.getNodes(ctx, ref)
	if nodes = slices.CompactFunc(nodes, func(a, b corev1.Node) bool { return a.Name == b.Name }); len(nodes) != 1 {
		return nil, err
	}
	return &nodes[0], nil
}

func describeCordon(node *corev1.Node, transient bool) *state.Problem {
	return &state.Problem{
		Reason: reason.VolumeOnCordonedNode, Transient: transient, Causes: []state.Cause{state.CauseNodeCordoned, state.CauseVolumeNodeAffinity},
		Message: fmt.Sprintf("its volume is on the cordoned node %q", node.Name), Advice: adviseOnCordon(node),
	}
}

// findEvictionTime returns the start of the grace period, or zero for a voter that was not evicted. The status keeps
// that time across restarts of the operator. A newer pod or taint reveals an uncordon that the operator has missed.
func (res *Result) findEvictionTime(c *v1alpha1.EtcdCluster, member *state.Member, node *corev1.Node, now time.Time) time.Time {
	pod := res.Pods[member.Name]
	earliest := pod.CreationTimestamp.Time
	for _, taint := range placement.CordonTaints(node) {
		if taint.TimeAdded != nil && taint.TimeAdded.After(earliest) {
			earliest = taint.TimeAdded.Time
		}
	}
	for _, m := range c.Status.Members {
		if m.Name == pod.Name && m.EvictionTime != nil && !m.EvictionTime.Time.Before(earliest) {
			return m.EvictionTime.Time
		}
	}
	entry, listed := res.Observation.EntryOf(*member)
	isJoining := res.Observation.HasQuorum() && (!listed || entry.IsLearner)
	switch {
	case !isJoining && !res.wasServingAt(pod.CreationTimestamp):
		return time.Time{}
	case now.Before(earliest): // The clock of the API server is ahead.
		return earliest
	default:
		return now.Truncate(time.Second)
	}
}

// wasServingAt reports whether a pod has been Ready, or running, since before a time. An evicted pod leaves no trace.
// This tells its successor from a pod that was created together with all others, as after hibernation.
func (res *Result) wasServingAt(t metav1.Time) bool {
	for _, pod := range res.Pods {
		wasReady := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue && c.LastTransitionTime.Before(&t)
		})
		// Readiness alone is not enough, because all pods may lose it during an election.
		if wasReady || pod.Status.Phase == corev1.PodRunning && t.Sub(pod.CreationTimestamp.Time) > time.Minute {
			return true
		}
	}
	return false
}

// findPlacementObstacle returns Eviction.PlacementObstacle. A confirming observer uses no earlier result.
func (o *Observer) findPlacementObstacle(ctx context.Context, res *Result, pod *corev1.Pod) string {
	if o.Placements != nil && !o.isConfirming() {
		if cached, found := o.Placements.Get(pod.UID); found {
			return cached.(string)
		}
	}
	obstacle, err := o.checkPlacement(ctx, res, client.ObjectKeyFromObject(pod))
	if apierrors.IsForbidden(err) {
		obstacle = "the operator may not list the pods and volumes of all namespaces, so it cannot tell whether another node has room"
	} else if err != nil {
		log.FromContext(ctx).Error(err, "search for a node", "member", pod.Name)
		obstacle = "the search for another node failed (see the operator's log)"
	}
	if o.Placements != nil {
		o.Placements.Set(pod.UID, obstacle, placementCacheTTL)
	}
	return obstacle
}

func (o *Observer) checkPlacement(ctx context.Context, res *Result, key client.ObjectKey) (string, error) {
	if res.statefulSet == nil || len(res.statefulSet.Spec.VolumeClaimTemplates) == 0 {
		return "no StatefulSet would create its PVC", nil
	}
	ctx, cancel := context.WithTimeout(ctx, placementTimeout)
	defer cancel()
	pod := &corev1.Pod{} // A cached pod lacks its tolerations and spread constraints.
	if err := o.Live.Get(ctx, key, pod); err != nil {
		return "", err
	}
	pvc := res.statefulSet.Spec.VolumeClaimTemplates[0].DeepCopy()
	pvc.Namespace, pvc.Name = pod.Namespace, pvc.Name+"-"+pod.Name
	return placement.FindObstacle(ctx, o.Live, pod, pvc)
}

// observeCordons marks the members in res whose node is cordoned, because a drain may follow.
func (o *Observer) observeCordons(ctx context.Context, res *Result) error {
	if o.CordonedNodes == nil {
		return nil
	}
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pod := res.Pods[m.Name]
		if pod == nil || pod.Spec.NodeName == "" {
			continue
		}
		node := &corev1.Node{}
		found, err := GetIfExists(ctx, o.CordonedNodes, "node", "", pod.Spec.NodeName, node)
		if err != nil {
			return err
		}
		m.Cordoned = found && node.Spec.Unschedulable
	}
	return nil
}
