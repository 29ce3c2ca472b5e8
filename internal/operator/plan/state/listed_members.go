package state

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// ListedMember is one entry of the member list together with the pod that bears it.
// They are matched by peer URL, never by position.
type ListedMember struct {
	Entry etcd.Member
	// Ordinal is the pod's number; -1 for an unknown member.
	Ordinal int
	// Replica is nil for an unknown member: a member that is none of our pods.
	Replica *Member
}

// String names a listed member for people, as its pod is named. Its ID is told where it is asked for.
func (s ListedMember) String() string {
	if s.Replica == nil {
		return fmt.Sprintf("member ID %s at %s", s.Entry.ID, strings.Join(s.Entry.PeerURLs, ", "))
	}
	return string(s.Replica.Name)
}

func (s ListedMember) id() etcd.MemberID { return s.Entry.ID }

// ListedMembers joins the member list with the pods, in the order of ordinals.
func (w *Cluster) ListedMembers() []ListedMember {
	entries := make([]ListedMember, 0, len(w.Etcd.Members))
	for _, entry := range w.Etcd.Members {
		s := ListedMember{Entry: entry, Ordinal: -1}
		for i := range w.Members {
			if slices.Contains(entry.PeerURLs, w.Members[i].PeerURL) {
				s.Ordinal, s.Replica = i, &w.Members[i]
				break
			}
		}
		entries = append(entries, s)
	}
	slices.SortFunc(entries, func(a, b ListedMember) int {
		return cmp.Or(cmp.Compare(a.Ordinal, b.Ordinal), cmp.Compare(a.Entry.ID, b.Entry.ID))
	})
	return entries
}

// Voters and learners are the two kinds of listed members.
func (w *Cluster) Voters() []ListedMember {
	return slices.DeleteFunc(w.ListedMembers(), func(s ListedMember) bool { return s.Entry.IsLearner })
}

func (w *Cluster) Learners() []ListedMember {
	return slices.DeleteFunc(w.ListedMembers(), func(s ListedMember) bool { return !s.Entry.IsLearner })
}

// LeaderInQuorum is the voter that leads, if it takes part in the quorum.
func (w *Cluster) LeaderInQuorum() (ListedMember, bool) {
	lead := w.Leader()
	return list.First(w.Voters(), func(s ListedMember) bool { return s.Entry.ID == lead && w.IsInQuorum(s) })
}

// IsListed reports whether the member list counts a pod.
func (w *Cluster) IsListed(m Member) bool {
	_, ok := w.Etcd.Members.ByPeerURL(m.PeerURL)
	return ok
}

// IsStarted reports whether the listed member's own etcd has been started in its pod, and runs
// whether it has joined too, by its agent's word.
func (s ListedMember) IsStarted() bool {
	return s.Replica != nil && s.Replica.Agent != nil && s.Replica.Agent.Etcd != nil && s.Replica.Agent.Etcd.MemberID == s.Entry.ID
}

func (s ListedMember) IsRunning() bool { return s.IsStarted() && s.Replica.Runs() }

// ExplainOutOfQuorum joins what is known of listed members that do not take part.
func (w *Cluster) ExplainOutOfQuorum(entries []ListedMember) string {
	return JoinCauses(list.Map(entries, w.explainAbsence))
}

func (w *Cluster) explainAbsence(s ListedMember) Explanation {
	switch {
	case s.Replica == nil:
		return Explanation{s.String(), unknownMemberCause}
	case w.LossEvidence(s) != "":
		return Explanation{s.String(), w.LossEvidence(s)}
	default:
		return s.Replica.explainNotReady()
	}
}

const unknownMemberCause = "it is no pod of this cluster"

// ExplainNotReady says of each what it lacks.
func (w *Cluster) ExplainNotReady(entries []ListedMember) string {
	return JoinCauses(list.Map(entries, func(s ListedMember) Explanation {
		if w.IsInQuorum(s) && !w.IsCaughtUp(s) {
			return Explanation{s.String(), "it is catching up with the leader"}
		}
		return w.explainAbsence(s)
	}))
}

func JoinListedNames(entries []ListedMember) string {
	parts := list.Map(entries, ListedMember.String)
	slices.Sort(parts)
	return strings.Join(parts, " and ")
}

// JoinNamesByID are members by name where they have one.
func (w *Cluster) JoinNamesByID(of []etcd.MemberID) string {
	names := make([]string, len(of))
	for i, id := range of {
		names[i] = id.String()
		for _, s := range w.ListedMembers() {
			if s.Entry.ID == id && s.Replica != nil {
				names[i] = string(s.Replica.Name)
			}
		}
	}
	return strings.Join(names, ", ")
}

// DescribeUnknownMember names a member that is none of the pods.
func DescribeUnknownMember(entry etcd.Member) string {
	return ListedMember{Entry: entry}.String() + ": " + unknownMemberCause
}

// MembersListedByAgents are all members that any agent lists.
func (w *Cluster) MembersListedByAgents() etcd.Members {
	var all etcd.Members
	for _, m := range w.Members {
		if m.Agent == nil {
			continue
		}
		for _, listed := range m.Agent.Listed {
			if _, known := all.ByID(listed.ID); !known {
				all = append(all, listed)
			}
		}
	}
	return all
}

func (w *Cluster) KnownIDs(m Member) []etcd.MemberID {
	ids := []etcd.MemberID{PVCMemberID(m), AuthorizedMemberID(m)}
	for _, listed := range w.MembersListedByAgents() {
		if slices.Contains(listed.PeerURLs, m.PeerURL) {
			ids = append(ids, listed.ID)
		}
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id etcd.MemberID) bool { return id == 0 })
}
