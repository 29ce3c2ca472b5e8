package rollout

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecheckSuspectedDataLoss restarts pods that found their data lost or corrupt in a single start, so that they check
// it again. No etcd runs in these pods, so this is safe with or without a quorum.
func RecheckSuspectedDataLoss(c *state.Cluster) *decision.Decision {
	suspects := list.Filter(c.Members, func(m state.Member) bool { return m.IsDataLossSuspected() && canRecreatePod(c, m) })
	if len(suspects) == 0 {
		return nil
	}
	return decision.Act(action.RecreatePods{Members: state.MemberNames(suspects)}, reason.CheckingData, fmt.Sprintf(
		"%s. Restarting the pod of %s to check again, before the data counts as lost.",
		state.NotReadyMessages(suspects), list.Join(state.MemberNames(suspects))))
}
