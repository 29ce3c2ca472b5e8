package volume

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// IsCopy reports whether the volume belongs to the member of another pod. A blank volume belongs to any pod that mounts it.
func (d Disk) IsCopy() bool { return !d.isBlank() && d.Owner() != d.Host }

// isBlank reports whether the volume has neither data nor an authorization.
func (d Disk) isBlank() bool { return d.Authorization == nil && d.Contents() != memberapi.ContentsData }

// Owner returns the peer address of the member that owns the data. It uses the record, then the member list in the
// database, then the authorization. It does not trust the address of the pod, because a pod with a copy of the volume
// would take the member's place in the cluster.
func (d Disk) Owner() string {
	if d.Record.Owner != "" || d.Authorization == nil {
		return cmp.Or(d.Record.Owner, d.Host)
	}
	if self, ok := d.Database.Members.ByID(d.Authorization.MemberID); ok && len(self.PeerURLs) > 0 {
		return HostOf(self.PeerURLs[0])
	}
	peers := d.Authorization.Members
	if len(peers) == 0 || slices.ContainsFunc(peers, func(p memberapi.Peer) bool { return HostOf(p.PeerURL) == d.Host }) {
		return d.Host
	}
	return HostOf(peers[len(peers)-1].PeerURL)
}

// HostOf returns the host and port of a peer URL. The scheme is not part of a member's identity.
func HostOf(peerURL string) string {
	_, host, _ := strings.Cut(peerURL, "://")
	return host
}
