package volume

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// IsCopy reports whether the volume belongs to a member of another pod. One that holds
// nothing belongs to whoever mounts it.
func (d Disk) IsCopy() bool { return !d.isBlank() && d.Owner() != d.Host }

// isBlank reports whether the volume holds nothing, and nothing was ever to be put there.
func (d Disk) isBlank() bool { return d.Authorized == nil && d.Contents() != memberapi.ContentsData }

// Owner is where peers find the member whose data this is: as recorded, otherwise as the
// member's own database lists it, or its authorization. Never as the pod says that has mounted
// it: that may have a copy, which would take the member's place among its peers.
func (d Disk) Owner() string {
	if d.Record.Owner != "" || d.Authorized == nil {
		return cmp.Or(d.Record.Owner, d.Host)
	}
	if self, ok := d.Database.Members.ByID(d.Authorized.MemberID); ok && len(self.PeerURLs) > 0 {
		return HostOf(self.PeerURLs[0])
	}
	peers := d.Authorized.Members
	if len(peers) == 0 || slices.ContainsFunc(peers, func(p memberapi.Peer) bool { return HostOf(p.PeerURL) == d.Host }) {
		return d.Host
	}
	return HostOf(peers[len(peers)-1].PeerURL)
}

// HostOf is the host and port of a peer URL: its scheme says nothing of who it is.
func HostOf(peerURL string) string {
	_, host, _ := strings.Cut(peerURL, "://")
	return host
}
