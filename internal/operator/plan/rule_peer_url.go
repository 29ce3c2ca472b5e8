package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// reportWrongPeerURL stops changes of the membership while etcd lists a member at another address than that of
// its pod. Every rule below finds a member's pod by that address, and would take the member for
// lost and its volume for a leftover.
func reportWrongPeerURL(w *planner) *Decision {
	var first *Decision
	for _, s := range w.ListedMembers() {
		home := w.ReplicaAtOtherPeerURL(s)
		if home == nil {
			continue
		}
		d := blocked(reason.WrongPeerURL, fmt.Sprintf("etcd lists %s (member ID %s) with the peer URL %s, which is not that of its pod. Somebody has changed it. Do not remove the member. Until this is corrected, Quorate adds, removes and restarts no members. Correct it: etcdctl member update %s --peer-urls=%s",
			home.Name, s.Entry.ID, list.JoinQuoted(s.Entry.PeerURLs), s.Entry.ID, home.PeerURL))
		other, taken := w.Etcd.Members.ByPeerURL(home.PeerURL)
		if !taken {
			return d
		}
		if first == nil {
			d.Message += fmt.Sprintf(" (the member with ID %s has that URL now: give it an unused one first).", other.ID)
			first = d
		}
	}
	return first
}
