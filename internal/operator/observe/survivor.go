package observe

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// unused notes the claims whose volumes cannot hold an old member's data: those that
// have no volume yet, and those without a mark that were made after the restore from a
// survivor had begun. Both clocks have to say so, the operator's and, by the
// EtcdRestore, the API server's.
func (s *Result) unused(c *v1alpha1.EtcdCluster) {
	var begun time.Time
	if r := c.Status.Restore; r != nil && r.CompletedAt == nil && r.Source == v1alpha1.RestoreFromSurvivor && r.StartedAt != nil {
		begun = r.StartedAt.Time
		if s.Restore != nil && s.Restore.CreationTimestamp.After(begun) {
			begun = s.Restore.CreationTimestamp.Time
		}
	}
	for i := range s.Observation.Members {
		m := &s.Observation.Members[i]
		live := s.Claims[m.Name]
		if m.Claim == nil || live == nil || m.Claim.Formed != 0 || m.Claim.Member != 0 {
			continue
		}
		m.Claim.Unused = live.Spec.VolumeName == "" || !begun.IsZero() && live.CreationTimestamp.After(begun)
	}
}

// wakePatience is how long a cluster that was hibernated may take until it has a quorum again.
const wakePatience = 2 * time.Minute

// waking notes whether the condition has said until now that the cluster was hibernated, or wakes.
func (s *Result) waking(c *v1alpha1.EtcdCluster, now time.Time) {
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	if quorum == nil || quorum.Status != metav1.ConditionFalse {
		return
	}
	switch reason.Reason(quorum.Reason) {
	case reason.Hibernating, reason.Hibernated:
		s.Observation.Waking = true
	case reason.Waking:
		s.Observation.Waking = now.Before(quorum.LastTransitionTime.Add(wakePatience))
	}
}

// lostLong notes whether the condition has said for long enough that quorum is lost.
func (s *Result) lostLong(c *v1alpha1.EtcdCluster, now time.Time) {
	lost := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	if lost == nil || lost.Status != metav1.ConditionFalse || lost.Reason != string(reason.QuorumLost) {
		return
	}
	after := duration(c.Spec.QuorumLossAfter, v1alpha1.DefaultQuorumLossAfter)
	s.Observation.LostLong = !now.Before(lost.LastTransitionTime.Add(after))
}
