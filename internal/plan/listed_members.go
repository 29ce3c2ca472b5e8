package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/etcd"
)

// listedMember is one entry of the member list together with the pod that bears it.
// They are matched by peer URL, never by position.
type listedMember struct {
	entry etcd.Member
	// ordinal is the pod's number; -1 for an unknown member.
	ordinal int
	// at is nil for an unknown member: a member that is none of our pods.
	at *Member
}

// String names a listed member for people, as its pod is named. Its ID is told where it is asked for.
func (s listedMember) String() string {
	if s.at == nil {
		return fmt.Sprintf("member ID %s at %s", s.entry.ID, strings.Join(s.entry.PeerURLs, ", "))
	}
	return string(s.at.Name)
}

// listedMembers joins the member list with the pods, in the order of ordinals.
func (w *world) listedMembers() []listedMember {
	entries := make([]listedMember, 0, len(w.Etcd.Members))
	for _, entry := range w.Etcd.Members {
		s := listedMember{entry: entry, ordinal: -1}
		for i := range w.Members {
			if slices.Contains(entry.PeerURLs, w.Members[i].PeerURL) {
				s.ordinal, s.at = i, &w.Members[i]
				break
			}
		}
		entries = append(entries, s)
	}
	slices.SortFunc(entries, func(a, b listedMember) int {
		return cmp.Or(cmp.Compare(a.ordinal, b.ordinal), cmp.Compare(a.entry.ID, b.entry.ID))
	})
	return entries
}

// voters and learners are the two kinds of listed members.
func (w *world) voters() []listedMember {
	return slices.DeleteFunc(w.listedMembers(), func(s listedMember) bool { return s.entry.IsLearner })
}

func (w *world) learners() []listedMember {
	return slices.DeleteFunc(w.listedMembers(), func(s listedMember) bool { return !s.entry.IsLearner })
}

// listed reports whether the member list counts a pod.
func (w *world) listed(m Member) bool {
	_, ok := w.Etcd.Members.ByPeerURL(m.PeerURL)
	return ok
}

// up reports whether the listed member's own etcd has been started in its pod, and runs
// whether it has joined too, by its agent's word.
func (s listedMember) up() bool {
	return s.at != nil && s.at.Agent != nil && s.at.Agent.Etcd != nil && s.at.Agent.Etcd.MemberID == s.entry.ID
}

func (s listedMember) runs() bool { return s.up() && s.at.Runs() }

// whyOutOfQuorum joins what is known of listed members that do not take part.
func (w *world) whyOutOfQuorum(entries []listedMember) string {
	parts := make([]string, len(entries))
	for i, s := range entries {
		switch {
		case s.at == nil:
			parts[i] = s.String() + ": it is no pod of this cluster"
		case w.loss(s) != "":
			parts[i] = fmt.Sprintf("%s: %s", s.at.Name, w.loss(s))
		default:
			parts[i] = s.at.Why()
		}
	}
	return strings.Join(parts, "; ")
}
