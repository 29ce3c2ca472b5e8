package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportWrongPeerURL blocks membership changes while etcd lists a member with a peer URL that is not its pod's. All
// later rules match members to pods by that URL, so they would treat the member as lost and its PVC as stale.
func ReportWrongPeerURL(c *state.Cluster) *decision.Decision {
	var firstConflict *decision.Decision
	for _, member := range c.ListedMembers() {
		replica := c.ReplicaAtOtherPeerURL(member)
		if replica == nil {
			continue
		}
		d := decision.Blocked(reason.WrongPeerURL, wrongPeerURLMessage(member, replica))
		other, urlInUse := c.Etcd.Members.ByPeerURL(replica.PeerURL)
		if !urlInUse {
			return d
		}
		if firstConflict == nil {
			d.Message += fmt.Sprintf(" The member with ID %s has that URL now, so give it an unused one first.", other.ID)
			firstConflict = d
		}
	}
	return firstConflict
}

func wrongPeerURLMessage(member state.ListedMember, replica *state.Member) string {
	return fmt.Sprintf(
		"etcd lists %s (member ID %s) with the peer URL %s, which is not that of its pod. Somebody has changed it. "+
			"Do not remove the member. Until this is corrected, Quorate adds, removes and restarts no members. "+
			"To correct it, run `etcdctl member update %s --peer-urls=%s`.",
		replica.Name, member.Entry.ID, list.JoinQuoted(member.Entry.PeerURLs), member.Entry.ID, replica.PeerURL)
}
