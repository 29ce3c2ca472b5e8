package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// completeHashComparison keeps a mismatch from being forgotten after a membership change. A member that joined later
// has no hash for that revision, so the old comparison no longer has a majority.
func completeHashComparison(p *planner) *Decision {
	mismatch, found := p.UnresolvedHashMismatch()
	if !found {
		return nil
	}
	message := fmt.Sprintf("The data of the members differs (comparison at revision %d), and not every member took part.", mismatch.Revision)
	hasUncomparedVoter := slices.ContainsFunc(p.Voters(), func(l state.ListedMember) bool {
		return l.IsRunning() && l.Replica.Agent.Etcd.Comparing != nil && l.Replica.Agent.Etcd.Comparing.Round == 0
	})
	if hasUncomparedVoter {
		if d := p.compareKeys(reason.KeysDiffer, message+" Comparing all of them."); d != nil {
			return d
		}
	}
	return wait(reason.KeysDiffer, message+" Waiting for a comparison of all of them. Until then, the cluster is not scaled in.")
}
