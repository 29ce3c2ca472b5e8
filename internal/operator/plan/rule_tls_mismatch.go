package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// applyAgain is how a field is changed that cannot be changed.
const applyAgain = "Make sure that spec.storage.whenDeleted is Retain, and that the PVCs have no ownerReferences. Then delete the EtcdCluster and apply it again"

// reportTLSMismatch answers volumes that were made with TLS under a spec without it, or the reverse. etcd has the
// peer URLs in its data, so the members do not find each other, although none of them is lost.
func reportTLSMismatch(w *planner) *Decision {
	i := slices.IndexFunc(w.Members, w.hasOtherScheme)
	if i < 0 {
		return nil
	}
	made, spec, want := "with TLS", "true", "without spec.tls.disabled, and with the spec.tls that it had before"
	if usesTLS(w.Members[i].PeerURL) {
		made, spec, want = "without TLS", "not set", "with spec.tls.disabled: true"
	}
	return blocked(reason.TLSMismatch, fmt.Sprintf("The volumes hold a cluster that was made %s, but spec.tls.disabled is %s. The members' addresses in the data do not fit their pods. No data is lost, and no recovery is needed. %s %s. To change TLS, restore a backup into a new cluster.", made, spec, applyAgain, want))
}

// hasOtherScheme reports whether a volume was authorized for its pod's peer URL with another scheme,
// and no member list says that somebody has changed it since.
func (w *planner) hasOtherScheme(m state.Member) bool {
	if !w.HasClusterData(m) {
		return false
	}
	other := slices.ContainsFunc(m.Agent.Volume.Authorization.Members, func(p memberapi.Peer) bool {
		return p.PeerURL != m.PeerURL && address(p.PeerURL) == address(m.PeerURL)
	})
	if !other {
		return false
	}
	_, changed := w.MembersListedByAgents().ByPeerURL(m.PeerURL)
	return !changed && !slices.ContainsFunc(w.Members, w.IsListed)
}

func usesTLS(url string) bool { return strings.HasPrefix(url, "https:") }

// address is a URL without its scheme.
func address(url string) string {
	_, rest, _ := strings.Cut(url, "://")
	return rest
}
