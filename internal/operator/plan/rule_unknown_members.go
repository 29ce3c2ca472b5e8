package plan

import "fmt"

// unknownMembers stops changes of the membership while the member list shows
// members that are none of this cluster's pods: somebody else changes it.
func unknownMembers(w *world) *Decision {
	for _, s := range w.listedMembers() {
		if s.at == nil {
			return blocked(ReasonUnknownMember, fmt.Sprintf("etcd lists a member that is no pod of this cluster: %s. Until it is gone, Quorate adds and removes no members. Remove it: etcdctl member remove %s.", s, s.entry.ID))
		}
	}
	return nil
}
