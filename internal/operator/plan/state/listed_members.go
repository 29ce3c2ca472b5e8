package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// ListedMember is an entry of etcd's member list, together with the replica that runs it. The two are matched by peer
// URL, never by position.
type ListedMember struct {
	Entry etcd.Member
	// Ordinal is the ordinal of the pod, or -1 for an unknown member.
	Ordinal int
	// Replica is nil for an unknown member, whose peer URL matches none of the cluster's pods.
	Replica *Member
}

// String returns the name of the member's pod or, for an unknown member, its ID and peer URLs.
func (l ListedMember) String() string {
	if l.Replica == nil {
		return fmt.Sprintf("member ID %s at %s", l.Entry.ID, strings.Join(l.Entry.PeerURLs, ", "))
	}
	return string(l.Replica.Name)
}

// MemberID implements hashvote.Voter.
func (l ListedMember) MemberID() etcd.MemberID { return l.Entry.ID }

// ListedMembers matches the member list with the replicas, and returns it sorted by ordinal.
func (c *Cluster) ListedMembers() []ListedMember {
	members := make([]ListedMember, 0, len(c.Etcd.Members))
	for _, entry := range c.Etcd.Members {
		member := ListedMember{Entry: entry, Ordinal: -1}
		for i := range c.Members {
			if slices.Contains(entry.PeerURLs, c.Members[i].PeerURL) {
				member.Ordinal, member.Replica = i, &c.Members[i]
				break
			}
		}
		members = append(members, member)
	}
	slices.SortFunc(members, func(a, b ListedMember) int {
		return cmp.Or(cmp.Compare(a.Ordinal, b.Ordinal), cmp.Compare(a.Entry.ID, b.Entry.ID))
	})
	return members
}

// Voters returns the listed members that are not learners, sorted by ordinal.
func (c *Cluster) Voters() []ListedMember {
	return slices.DeleteFunc(c.ListedMembers(), func(l ListedMember) bool { return l.Entry.IsLearner })
}

// Learners returns the listed members that are learners, sorted by ordinal.
func (c *Cluster) Learners() []ListedMember {
	return slices.DeleteFunc(c.ListedMembers(), func(l ListedMember) bool { return !l.Entry.IsLearner })
}

// LeaderInQuorum returns the leader, or false if there is none that takes part in the quorum.
func (c *Cluster) LeaderInQuorum() (ListedMember, bool) {
	leader := c.Leader()
	return list.First(c.Voters(), func(l ListedMember) bool { return l.Entry.ID == leader && c.IsInQuorum(l) })
}

// IsListed reports whether the member list has an entry with the replica's peer URL.
func (c *Cluster) IsListed(m Member) bool {
	_, ok := c.Etcd.Members.ByPeerURL(m.PeerURL)
	return ok
}

// IsStarted reports whether the agent has started etcd with this member's ID.
func (l ListedMember) IsStarted() bool {
	return l.Replica != nil && l.Replica.Agent != nil && l.Replica.Agent.Etcd != nil && l.Replica.Agent.Etcd.MemberID == l.Entry.ID
}

// IsRunning reports whether etcd has started with this member's ID and has joined the cluster, according to the agent.
func (l ListedMember) IsRunning() bool { return l.IsStarted() && l.Replica.IsRunning() }

// JoinListedNames formats the sorted names of members for a message: "demo-0 and demo-1".
func JoinListedNames(members []ListedMember) string {
	parts := list.Map(members, ListedMember.String)
	slices.Sort(parts)
	return strings.Join(parts, " and ")
}

// JoinNamesByID formats members for a message. It uses the pod name if there is one, and the ID otherwise.
func (c *Cluster) JoinNamesByID(ids []etcd.MemberID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = id.String()
		for _, member := range c.ListedMembers() {
			if member.Entry.ID == id && member.Replica != nil {
				names[i] = string(member.Replica.Name)
			}
		}
	}
	return strings.Join(names, ", ")
}

// MembersListedByAgents returns the union of the agents' local member lists. It needs no quorum, and may be outdated.
func (c *Cluster) MembersListedByAgents() etcd.Members {
	var union etcd.Members
	for _, m := range c.Members {
		if m.Agent == nil {
			continue
		}
		for _, listed := range m.Agent.LocalMembers {
			if _, known := union.ByID(listed.ID); !known {
				union = append(union, listed)
			}
		}
	}
	return union
}

// KnownIDs returns all member IDs that a replica may have according to its PVC, its volume and the agents' member
// lists, sorted.
func (c *Cluster) KnownIDs(m Member) []etcd.MemberID {
	ids := []etcd.MemberID{PVCMemberID(m), AuthorizedMemberID(m)}
	for _, listed := range c.MembersListedByAgents() {
		if slices.Contains(listed.PeerURLs, m.PeerURL) {
			ids = append(ids, listed.ID)
		}
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id etcd.MemberID) bool { return id == 0 })
}

// FindVoter returns the voter whose replica has the name, and false if there is none.
func (c *Cluster) FindVoter(name etcd.MemberName) (ListedMember, bool) {
	return list.First(c.Voters(), HasName(name))
}

// HasName returns a predicate that matches the member whose replica has the name.
func HasName(name etcd.MemberName) func(ListedMember) bool {
	return func(l ListedMember) bool { return l.Replica != nil && l.Replica.Name == name }
}
