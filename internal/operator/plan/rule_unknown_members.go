package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
)

// reportUnknownMembers stops changes of the membership while the member list shows
// members that are none of this cluster's pods: somebody else changes it.
func reportUnknownMembers(w *planner) *Decision {
	for _, s := range w.ListedMembers() {
		if s.Replica == nil {
			return blocked(reason.UnknownMember, fmt.Sprintf("etcd lists a member that is no pod of this cluster: %s. Until it is gone, Quorate adds and removes no members. Remove it: etcdctl member remove %s.", s, s.Entry.ID))
		}
	}
	return nil
}
