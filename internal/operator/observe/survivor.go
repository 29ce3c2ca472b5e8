package observe

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// observeUnusedPVCs marks the PVCs in res that cannot hold an old member's data. Such a PVC has no member annotations,
// and is unbound or was created after the restore from a survivor started. Two clocks must agree on that: the
// operator's, through the record, and the API server's, through the creation time of the EtcdRestore.
func (res *Result) observeUnusedPVCs(c *v1alpha1.EtcdCluster) {
	var startedAt time.Time
	if r := c.Status.Record.Restore; r != nil && r.CompletionTime == nil && r.Source == v1alpha1.RestoreSourceSurvivor && r.StartTime != nil {
		startedAt = r.StartTime.Time
		if res.Restore != nil && res.Restore.CreationTimestamp.After(startedAt) {
			startedAt = res.Restore.CreationTimestamp.Time
		}
	}
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		pvc := res.PVCs[m.Name]
		if m.PVC == nil || pvc == nil || m.PVC.ClusterID != 0 || m.PVC.MemberID != 0 {
			continue
		}
		m.PVC.Unused = pvc.Spec.VolumeName == "" || !startedAt.IsZero() && pvc.CreationTimestamp.After(startedAt)
	}
}

// wakeGracePeriod is how long a cluster may take to regain its quorum after hibernation.
const wakeGracePeriod = 2 * time.Minute

// observeWaking sets res.Observation.Waking if the QuorumAvailable condition reports hibernation, or has reported
// Waking for less than wakeGracePeriod.
func (res *Result) observeWaking(c *v1alpha1.EtcdCluster, now time.Time) {
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	if quorum == nil || quorum.Status != metav1.ConditionFalse {
		return
	}
	switch reason.Reason(quorum.Reason) {
	case reason.Hibernating, reason.Hibernated:
		res.Observation.Waking = true
	case reason.Waking:
		res.Observation.Waking = now.Before(quorum.LastTransitionTime.Add(wakeGracePeriod))
	}
}

// observeQuorumLossTimeout stores in res.Observation whether the QuorumAvailable condition has reported QuorumLost for
// at least spec.quorumLoss.after.
func (res *Result) observeQuorumLossTimeout(c *v1alpha1.EtcdCluster, now time.Time) {
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	if quorum == nil || quorum.Status != metav1.ConditionFalse || quorum.Reason != string(reason.QuorumLost) {
		return
	}
	timeout := ptr.Deref(c.Spec.QuorumLoss.After, v1alpha1.Duration{Duration: v1alpha1.DefaultQuorumLossAfter}).Duration
	res.Observation.QuorumLossTimedOut = !now.Before(quorum.LastTransitionTime.Add(timeout))
}
