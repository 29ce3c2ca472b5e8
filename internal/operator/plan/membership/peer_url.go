package membership

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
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
		d := decision.Blocked(reason.WrongPeerURL, fmt.Sprintf("etcd lists %s (member ID %s) with the peer URL %s, which is not that of its pod. "+
			"Until this is corrected, Quorate adds, removes and restarts no members", replica.Name, member.Entry.ID, list.JoinQuoted(member.Entry.PeerURLs)))
		other, urlInUse := c.Etcd.Members.ByPeerURL(replica.PeerURL)
		if !urlInUse {
			return d.Advise(advice.CorrectPeerURL.With("id", member.Entry.ID, "url", replica.PeerURL))
		}
		if firstConflict == nil {
			firstConflict = d.Note(fmt.Sprintf("The member with ID %s has that pod's URL now, and needs an unused one first", other.ID)).
				Advise(advice.CorrectPeerURL.With("id", other.ID))
		}
	}
	return firstConflict
}
