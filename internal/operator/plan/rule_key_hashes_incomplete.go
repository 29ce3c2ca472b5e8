package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// completeHashComparison keeps a difference from being forgotten when the members change: one that has
// joined since has no hash of that revision, so no majority names anybody any more.
func completeHashComparison(w *planner) *Decision {
	at, found := w.UnresolvedHashMismatch()
	if !found {
		return nil
	}
	message := fmt.Sprintf("The data of the members differs (comparison at revision %d), and not every member took part.", at.Revision)
	neverAsked := slices.ContainsFunc(w.Voters(), func(s state.ListedMember) bool {
		return s.IsRunning() && s.Replica.Agent.Etcd.Comparing != nil && s.Replica.Agent.Etcd.Comparing.Round == 0
	})
	if neverAsked {
		if d := w.compare(reason.KeysDiffer, message+" Comparing all of them."); d != nil {
			return d
		}
	}
	return wait(reason.KeysDiffer, message+" Waiting for a comparison of all of them. Until then, the cluster is not scaled in.")
}
