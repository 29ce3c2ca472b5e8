package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// recheckSuspectedDataLoss has data looked at again that one start of a pod has found lost or
// corrupt. No etcd runs there, so this costs nobody anything, with a quorum or without.
func recheckSuspectedDataLoss(w *planner) *Decision {
	suspects := list.Filter(w.Members, func(m state.Member) bool { return m.IsDataLossSuspected() && w.runsNoVoter(m) })
	if len(suspects) == 0 {
		return nil
	}
	return act(action.RecreatePods{Members: state.MemberNames(suspects)}, reason.CheckingData, fmt.Sprintf("%s. Restarting the pod of %s to check again, before the data counts as lost.", state.NotReadyMessages(suspects), list.Join(state.MemberNames(suspects))))
}
