package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
)

// reportUnknownMembers blocks membership changes while etcd lists a member that is not one of the cluster's pods,
// because that shows that the membership is being changed from outside.
func reportUnknownMembers(p *planner) *Decision {
	for _, member := range p.ListedMembers() {
		if member.Replica == nil {
			return blocked(reason.UnknownMember, fmt.Sprintf(
				"etcd lists a member that is no pod of this cluster: %s. "+
					"Until it is gone, Quorate adds and removes no members. Remove it: etcdctl member remove %s.",
				member, member.Entry.ID))
		}
	}
	return nil
}
