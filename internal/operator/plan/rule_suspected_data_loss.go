package plan

import "fmt"

// suspectedDataLoss has data looked at again that one start of a pod has found lost or
// corrupt. No etcd runs there, so this costs nobody anything, with a quorum or without.
func suspectedDataLoss(w *world) *Decision {
	suspects := keep(w.Members, func(m Member) bool { return m.suspected() && w.runsNoVoter(m) })
	if len(suspects) == 0 {
		return nil
	}
	return act(RecreatePods{memberNames(suspects)}, ReasonCheckingData, fmt.Sprintf("%s. Restarting the pod of %s to check again, before the data counts as lost.", whys(suspects), join(memberNames(suspects))))
}
