package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// urlOverlay overrides peer URLs. In the model itself, each member has the peer URL of its pod.
type urlOverlay struct {
	// updated holds the peer URLs that a user has set, by member name.
	updated map[etcd.MemberName]string
}

// updatePeerURL simulates "etcdctl member update". The value is member:host, such as "demo-2:demo-3". A host that is
// not a pod name is outside the cluster.
func (u *urlOverlay) updatePeerURL(value string) {
	name, host, _ := strings.Cut(value, ":")
	if u.updated == nil {
		u.updated = map[etcd.MemberName]string{}
	}
	u.updated[etcd.MemberName(name)] = fmt.Sprintf("https://%s.demo-peers:2380", host)
}

func (u *urlOverlay) applyTo(o *state.Observation) {
	for i, entry := range o.Etcd.Members {
		url, updated := u.updated[entry.Name]
		if !updated {
			continue
		}
		o.Etcd.Members[i].PeerURLs = []string{url}
		ordinal := slices.IndexFunc(peerURLs[:], func(urls []string) bool { return urls[0] == url })
		for n := len(o.Members); n <= ordinal; n++ {
			o.Members = append(o.Members, state.Member{Name: memberNames[n], PeerURL: peerURLs[n][0], Pod: state.PodAbsent, ClientState: state.ClientsDrained})
		}
	}
}
