package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// toldURLs are peer URLs that differ from those of the World, where each member has that of its pod.
type toldURLs struct {
	// updated are those that somebody gave to members, by their names.
	updated map[etcd.MemberName]string
	// pods is the scheme that the spec gives to pods, data the one that their volumes have; empty: both https.
	pods, data string
}

// update reads "demo-2:demo-3", for etcdctl member update. What is no pod's name is a host elsewhere.
func (u *toldURLs) update(value string) {
	name, host, _ := strings.Cut(value, ":")
	if u.updated == nil {
		u.updated = map[etcd.MemberName]string{}
	}
	u.updated[etcd.MemberName(name)] = fmt.Sprintf("https://%s.demo-peers:2380", host)
}

func (u *toldURLs) overlay(o *state.Observation) {
	if u.pods != "" {
		u.overlaySchemes(o)
	}
	for i, entry := range o.Etcd.Members {
		url, updated := u.updated[entry.Name]
		if !updated {
			continue
		}
		o.Etcd.Members[i].PeerURLs = []string{url}
		at := slices.IndexFunc(peerURLs[:], func(urls []string) bool { return urls[0] == url })
		for n := len(o.Members); n <= at; n++ {
			o.Members = append(o.Members, state.Member{Name: names[n], PeerURL: peerURLs[n][0], Pod: state.PodAbsent, Clients: state.ClientsGone})
		}
	}
}

func (u *toldURLs) overlaySchemes(o *state.Observation) {
	with := func(scheme, url string) string { return scheme + strings.TrimPrefix(url, "https") }
	lists := []etcd.Members{o.Etcd.Members}
	for i := range o.Members {
		m := &o.Members[i]
		if m.Agent != nil && m.Agent.Volume.Authorization != nil {
			m.Agent.Volume.Authorization.Members = []memberapi.Peer{{Name: m.Name, PeerURL: with(u.data, m.PeerURL)}}
			lists = append(lists, m.Agent.Listed)
		}
		m.PeerURL = with(u.pods, m.PeerURL)
	}
	for _, list := range lists {
		for i := range list {
			list[i].PeerURLs = []string{with(u.data, list[i].PeerURLs[0])}
		}
	}
}
