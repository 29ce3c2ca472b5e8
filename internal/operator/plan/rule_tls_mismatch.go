package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// reapplyAdvice explains how to change an immutable field without losing data.
const reapplyAdvice = "Make sure that spec.storage.whenDeleted is Retain, and that the PVCs have no ownerReferences. " +
	"Then delete the EtcdCluster and apply it again"

// reportTLSMismatch reports volumes that were created with TLS while the spec disables it, or the reverse. etcd stores
// the peer URLs in its data, so the members cannot reach each other, although none of them is lost.
func reportTLSMismatch(p *planner) *Decision {
	i := slices.IndexFunc(p.Members, p.hasOtherScheme)
	if i < 0 {
		return nil
	}
	volumeMode, specValue, fix := "with TLS", "true", "without spec.tls.disabled, and with the spec.tls that it had before"
	if usesTLS(p.Members[i].PeerURL) {
		volumeMode, specValue, fix = "without TLS", "not set", "with spec.tls.disabled: true"
	}
	return blocked(reason.TLSMismatch, tlsMismatchMessage(volumeMode, specValue, fix))
}

// hasOtherScheme reports whether a volume was authorized for its pod's peer URL with a different scheme, and no member
// list shows that the URL was updated since.
func (p *planner) hasOtherScheme(m state.Member) bool {
	if !p.HasClusterData(m) {
		return false
	}
	schemeDiffers := slices.ContainsFunc(m.Agent.Volume.Authorization.Members, func(peer memberapi.Peer) bool {
		return peer.PeerURL != m.PeerURL && trimScheme(peer.PeerURL) == trimScheme(m.PeerURL)
	})
	if !schemeDiffers {
		return false
	}
	_, urlUpdated := p.MembersListedByAgents().ByPeerURL(m.PeerURL)
	return !urlUpdated && !slices.ContainsFunc(p.Members, p.IsListed)
}

func usesTLS(url string) bool { return strings.HasPrefix(url, "https:") }

func trimScheme(url string) string {
	_, rest, _ := strings.Cut(url, "://")
	return rest
}

func tlsMismatchMessage(volumeMode, specValue, fix string) string {
	return fmt.Sprintf(
		"The volumes hold a cluster that was made %s, but spec.tls.disabled is %s. "+
			"The members' addresses in the data do not fit their pods. "+
			"No data is lost, and no recovery is needed. %s %s. To change TLS, restore a backup into a new cluster.",
		volumeMode, specValue, reapplyAdvice, fix)
}
