package membership

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// CompleteHashComparison keeps a mismatch from being forgotten after a membership change. A member that joined later
// has no hash for that revision, so the old comparison no longer has a majority.
func CompleteHashComparison(c *state.Cluster) *decision.Decision {
	mismatch, found := c.UnresolvedHashMismatch()
	if !found {
		return nil
	}
	message := fmt.Sprintf("The data of the members differs (comparison at revision %d), and not every member took part.", mismatch.Revision)
	hasUncomparedVoter := slices.ContainsFunc(c.Voters(), func(l state.ListedMember) bool {
		return l.IsRunning() && l.Replica.Agent.Etcd.Comparing != nil && l.Replica.Agent.Etcd.Comparing.Round == 0
	})
	if hasUncomparedVoter {
		if d := compareKeys(c, reason.KeysDiffer, message+" Comparing all of them."); d != nil {
			return d
		}
	}
	return decision.Wait(reason.KeysDiffer, message+" Waiting for a comparison of all of them. Until then, the cluster is not scaled in.")
}
