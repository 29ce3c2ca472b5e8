package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// urlOverlay overrides peer URLs. In the model itself, each member has the peer URL of its pod.
type urlOverlay struct {
	// updated holds the peer URLs that a user has set, by member name.
	updated map[etcd.MemberName]string
	// podScheme is the URL scheme that the spec gives to pods, and dataScheme the one stored on their volumes. If they
	// are empty, both are https.
	podScheme, dataScheme string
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
	if u.podScheme != "" {
		u.overlaySchemes(o)
	}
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

func (u *urlOverlay) overlaySchemes(o *state.Observation) {
	withScheme := func(scheme, url string) string { return scheme + strings.TrimPrefix(url, "https") }
	lists := []etcd.Members{o.Etcd.Members}
	for i := range o.Members {
		m := &o.Members[i]
		if m.Agent != nil && m.Agent.Volume.Authorization != nil {
			m.Agent.Volume.Authorization.Members = []memberapi.Peer{{Name: m.Name, PeerURL: withScheme(u.dataScheme, m.PeerURL)}}
			lists = append(lists, m.Agent.LocalMembers)
		}
		m.PeerURL = withScheme(u.podScheme, m.PeerURL)
	}
	for _, list := range lists {
		for i := range list {
			list[i].PeerURLs = []string{withScheme(u.dataScheme, list[i].PeerURLs[0])}
		}
	}
}
