package volume

import (
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// IsCopy reports whether the volume belongs to the member of another pod. A blank volume belongs to any pod that mounts it.
func (d Disk) IsCopy() bool { return d.ID != "" && !d.isBlank() && d.Owner != d.Host }

// isBlank reports whether the volume has neither data nor an authorization.
func (d Disk) isBlank() bool { return d.Authorization == nil && d.Contents() != memberapi.ContentsData }

// HostOf returns the host and port of a peer URL. The scheme is not part of a member's identity.
func HostOf(peerURL string) string {
	_, host, _ := strings.Cut(peerURL, "://")
	return host
}
