package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportUnknownMembers blocks membership changes while etcd lists a member that is not one of the cluster's pods,
// because that shows that the membership is being changed from outside.
func ReportUnknownMembers(c *state.Cluster) *decision.Decision {
	for _, member := range c.ListedMembers() {
		if member.Replica == nil {
			return decision.Blocked(reason.UnknownMember, fmt.Sprintf(
				"etcd lists a member that is no pod of this cluster: %s. "+
					"Until it is gone, Quorate adds and removes no members",
				member), advice.RemoveUnknownMember.With("id", member.Entry.ID).Proven())
		}
	}
	return nil
}
