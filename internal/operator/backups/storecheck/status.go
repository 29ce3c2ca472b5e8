package storecheck

import (
	"math"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

// WriteStatus sets the fields about the last check, and the condition StoreChecked.
func (p *Part) WriteStatus(out *scope.Status) {
	if found := p.Findings; p.WasRecorded {
		out.LastStoreCheckTime, out.StoredClusters, out.Recovery = scope.TimeOrNil(found.StartedAt), found.StoredClusters, found.Recovery
		out.UnreadableBackups = int32(min(max(found.UnreadableCount, 0), math.MaxInt32))
		out.Record.LastStoreCheckJobUID, out.Record.LastStoreCheckFailed = string(p.job.UID), !found.Failure.IsEmpty()
		out.Record.LastStoreCheckScope, out.Record.LastStoreCheckInputs = p.job.Annotations[resource.AnnotationStoreCheckScope], resource.InputsOf(p.job)

		why, m := found.Summary()
		out.SetCondition(v1alpha1.ConditionStoreChecked, scope.Condition{Status: status.ConditionStatus(why == reason.StoreChecked), Reason: why, Message: m})
	}

	if !p.Observation.CreateError.IsEmpty() { // The last result is outdated, and no other is on its way.
		out.Recovery = nil
	}
}
