package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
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

func (s listedMember) id() etcd.MemberID { return s.entry.ID }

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

// leaderInQuorum is the voter that leads, if it takes part in the quorum.
func (w *world) leaderInQuorum() (listedMember, bool) {
	lead := w.Leader()
	return first(w.voters(), func(s listedMember) bool { return s.entry.ID == lead && w.inQuorum(s) })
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
			parts[i] = describeUnknown(s.entry)
		case w.loss(s) != "":
			parts[i] = fmt.Sprintf("%s: %s", s.at.Name, w.loss(s))
		default:
			parts[i] = s.at.Why()
		}
	}
	return joinCauses(parts)
}

// whyNotReady says of each what it lacks.
func (w *world) whyNotReady(entries []listedMember) string {
	return joinCauses(collect(entries, func(s listedMember) string {
		if w.inQuorum(s) && !w.caughtUp(s) {
			return fmt.Sprintf("%s: it is catching up with the leader", s.at.Name)
		}
		return w.whyOutOfQuorum([]listedMember{s})
	}))
}

// replaceAdvice tells how a person can declare members lost that do not answer. It names none that
// the others need for their quorum: where several are merely slow, following all of it would lose that.
func (w *world) replaceAdvice(entries []listedMember) string {
	var ids []string
	then := ""
	for _, s := range entries {
		switch {
		case s.at == nil, !w.canBeRemoved(s), s.at.failsHandshake(): // the last is there, and lacks only certificates
			continue
		case s.at.hasForeignVolume():
			then = " Its present volume belongs to another pod: give that back first."
		case s.at.diskHangs(), s.at.refuses() && (s.at.Agent.Reason == memberapi.ReasonVolumeUnusable || s.at.Agent.Reason == memberapi.ReasonForeignData):
		case s.at.Agent != nil || s.at.Pod != PodRunning && s.at.Trouble == nil:
			continue
		}
		ids = append(ids, fmt.Sprintf("etcd.quorate.dev/replace=%s for %s", s.entry.ID, s.at.Name))
	}
	if len(ids) == 0 {
		return ""
	}
	return " Only if a member's data will never come back, have it replaced: annotate the EtcdCluster with " + strings.Join(ids, " or ") + "." + then
}

func listedNames(entries []listedMember) string {
	parts := collect(entries, listedMember.String)
	slices.Sort(parts)
	return strings.Join(parts, " and ")
}

// names are members by name where they have one.
func (w *world) names(of []etcd.MemberID) string {
	names := make([]string, len(of))
	for i, id := range of {
		names[i] = id.String()
		for _, s := range w.listedMembers() {
			if s.entry.ID == id && s.at != nil {
				names[i] = string(s.at.Name)
			}
		}
	}
	return strings.Join(names, ", ")
}

// describeUnknown names a member that is none of the pods.
func describeUnknown(entry etcd.Member) string {
	return listedMember{entry: entry}.String() + ": it is no pod of this cluster"
}
