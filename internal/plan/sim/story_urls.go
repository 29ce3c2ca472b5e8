package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plan"
)

// toldURLs are peer URLs that differ from those of the World, where each member has that of its pod.
type toldURLs struct {
	// updated are those that somebody gave to members, by their names.
	updated map[etcd.MemberName]string
}

// update reads "demo-2:demo-3", for etcdctl member update. What is no pod's name is a host elsewhere.
func (u *toldURLs) update(value string) {
	name, host, _ := strings.Cut(value, ":")
	if u.updated == nil {
		u.updated = map[etcd.MemberName]string{}
	}
	u.updated[etcd.MemberName(name)] = fmt.Sprintf("https://%s.demo-peers:2380", host)
}

func (u *toldURLs) overlay(o *plan.Observation) {
	for i, entry := range o.Etcd.Members {
		url, updated := u.updated[entry.Name]
		if !updated {
			continue
		}
		o.Etcd.Members[i].PeerURLs = []string{url}
		for n := len(o.Members); n <= slices.Index(peerURLs[:], url); n++ {
			o.Members = append(o.Members, plan.Member{Name: names[n], PeerURL: peerURLs[n], Pod: plan.PodAbsent, Clients: plan.ClientsGone})
		}
	}
}
