package plan

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// What is true of a cluster is judged here, each question in one function. Rules, status and
// restores ask it, and none of them judges by itself. What is true of one member is in facts_member.go, the
// evidence for a loss in lost_member_evidence.go, that for wrong keys in key_hashes.go.

// formed reports whether the cluster was recorded as formed.
func (w *world) formed() bool { return w.Record.ClusterID != 0 }

// HasQuorum reports whether etcd itself, asked through a linearizable read,
// answered as the cluster of that ID.
func (w *Observation) HasQuorum(id etcd.ClusterID) bool {
	return w.Etcd.Reached && w.Etcd.ClusterID == id
}

// hasQuorum reports that of the recorded cluster.
func (w *Observation) hasQuorum() bool { return w.HasQuorum(w.Record.ClusterID) }

// Leader is the member that leads by the word of the highest term; zero when
// nobody knows.
func (w *Observation) Leader() etcd.MemberID {
	var lead etcd.MemberID
	var term uint64
	for _, m := range w.Members {
		if e := m.running(); e != nil && e.Leader != 0 && (lead == 0 || e.Term > term) {
			lead, term = e.Leader, e.Term
		}
	}
	return lead
}

// EntryOf finds a pod's member in the member list. One that runs is found by its ID: it votes
// even where somebody has changed its peer URL.
func (w *Observation) EntryOf(m Member) (etcd.Member, bool) {
	if e := m.running(); e != nil {
		if entry, listed := w.Etcd.Members.ByID(e.MemberID); listed {
			return entry, true
		}
	}
	return w.Etcd.Members.ByPeerURL(m.PeerURL)
}

// HealthyVoters counts the voters of the member list that serve.
func (w *Observation) HealthyVoters() (count int) {
	for _, m := range w.Members {
		if entry, listed := w.EntryOf(m); listed && !entry.IsLearner && m.Healthy() {
			count++
		}
	}
	return count
}

// LacksClientService reports whether the Service for clients is missing, being deleted, or somebody else's.
func (w *Observation) LacksClientService() bool {
	return slices.ContainsFunc(w.Objects, func(o Object) bool {
		return o.ForClients && (o.State == ObjectMissing || o.State == ObjectLeaving || o.State == ObjectTaken)
	})
}

// LostAuthority reports whether a certificate authority is lost that members and clients trust.
func (w *Observation) LostAuthority() bool {
	return len(w.Certificates.LostAuthorities) > 0 && w.WasFormed()
}

// OnDeletedClaims names the members whose data ends with their pod; empty where there is none.
func (w *Observation) OnDeletedClaims() string {
	return join(memberNames(keep(w.Members, Member.keepsDeletedClaim)))
}

// Leaderless reports whether a member says itself that it finds no quorum.
func (w *Observation) Leaderless() bool { return slices.ContainsFunc(w.Members, leaderless) }

// FormedClaims counts the claims that are marked as those of a formed cluster.
func (w *Observation) FormedClaims() int {
	return len(keep(w.Members, func(m Member) bool { return m.Claim != nil && m.Claim.Formed != 0 }))
}

// KnownVoters counts the voters without a linearizable answer. A voter whose claim was made anew
// bears no mark, but the others still list it.
func (w *Observation) KnownVoters() int {
	count := w.FormedClaims()
	for _, m := range w.Members {
		if m.Agent != nil {
			count = max(count, len(m.Agent.Listed.Voters()))
		}
	}
	return count
}

// inQuorum reports whether a voter takes part in the quorum: it runs, follows the
// leader that the others follow, its data is good, and it answers: not one that
// copies its database. Kubernetes' own
// readiness comes later and means less: a CORRUPT alarm makes all unready.
func (w *world) inQuorum(s listedMember) bool {
	lead := w.Leader()
	return s.runs() && !s.entry.IsLearner && lead != 0 && s.at.Agent.Etcd.Leader == lead && !s.at.Agent.Etcd.Defragmenting && w.loss(s) == ""
}

// inQuorumWithout are the voters in the quorum other than one.
func (w *world) inQuorumWithout(id etcd.MemberID) []listedMember {
	return slices.DeleteFunc(w.voters(), func(s listedMember) bool { return s.entry.ID == id || !w.inQuorum(s) })
}

// outOfQuorum are the voters, other than one, that do not take part.
func (w *world) outOfQuorum(but etcd.MemberID) []listedMember {
	return slices.DeleteFunc(w.voters(), func(s listedMember) bool { return s.entry.ID == but || w.inQuorum(s) })
}

// healthyWithout are the voters other than one that can acknowledge the next write. One that is far behind follows the
// leader, and answers, long before it can.
func (w *world) healthyWithout(id etcd.MemberID) []listedMember {
	return slices.DeleteFunc(w.inQuorumWithout(id), func(s listedMember) bool { return !w.caughtUp(s) })
}

// canBeRemoved reports whether the voters that remain without one are a quorum of
// themselves by those that are healthy: only then may it be taken away.
func (w *world) canBeRemoved(s listedMember) bool {
	if s.entry.IsLearner {
		return true
	}
	return etcd.HasQuorum(len(w.healthyWithout(s.entry.ID)), len(w.voters())-1)
}

// caughtUp reports whether a running member holds nearly all that the leader
// holds: not further behind than a moment's writes, nor than a tenth of the
// log, which etcd refuses.
func (w *world) caughtUp(s listedMember) bool {
	if !s.runs() {
		return false
	}
	var newest uint64
	for _, other := range w.listedMembers() {
		if other.runs() {
			newest = max(newest, other.at.Agent.Etcd.Index)
		}
	}
	has := s.at.Agent.Etcd.AppliedIndex
	return has+maxGap >= newest && has*10 >= newest*9
}

// livesElsewhere is the pod that has a listed member's data, where the member's peer URL is not that
// pod's; nil otherwise. The list has the name under which the member last started. The pod's agent must
// confirm it or, while that does not answer or cannot tell, the claim.
func (w *world) livesElsewhere(s listedMember) *Member {
	if s.at != nil && s.at.Name == s.entry.Name {
		return nil
	}
	for i, m := range w.Members {
		if m.Name != s.entry.Name || slices.Contains(s.entry.PeerURLs, m.PeerURL) {
			continue
		}
		found, _ := w.verdictOf(m)
		unread := m.Agent == nil || found == verdictUnknown
		if w.holds(m) && authorizedMember(m) == s.entry.ID || unread && claimMember(m) == s.entry.ID {
			return &w.Members[i]
		}
	}
	return nil
}

// Corrupt are the members that CORRUPT alarms name.
func (w *Observation) Corrupt() []etcd.MemberID {
	return w.alarmed(func(e *memberapi.Etcd) []etcd.MemberID { return e.Corrupt })
}

// Full are the members that NOSPACE alarms name: etcd then refuses writes.
func (w *Observation) Full() []etcd.MemberID {
	return w.alarmed(func(e *memberapi.Etcd) []etcd.MemberID { return e.NoSpace })
}

// alarmed are the members that most of those that run name: an alarm is in the log of each, and
// what one says alone costs no other its place.
func (w *Observation) alarmed(named func(*memberapi.Etcd) []etcd.MemberID) (ids []etcd.MemberID) {
	running, votes := 0, map[etcd.MemberID]int{}
	for _, m := range w.Members {
		e := m.running()
		if e == nil {
			continue
		}
		running++
		for _, id := range slices.Compact(slices.Sorted(slices.Values(named(e)))) {
			votes[id]++
		}
	}
	for _, id := range slices.Sorted(maps.Keys(votes)) {
		if 2*votes[id] > running {
			ids = append(ids, id)
		}
	}
	return ids
}

// holds reports whether a member's volume holds data of the formed cluster.
func (w *world) holds(m Member) bool {
	if m.Agent == nil || m.Agent.Volume.Authorization == nil || m.hasForeignVolume() {
		return false
	}
	return m.Agent.Volume.Authorization.ClusterID == w.Record.ClusterID && m.Agent.Volume.Contents == memberapi.ContentsData
}

// notReady are the voters other than one without which no other may be taken away,
// even for a moment.
func (w *world) notReady(but listedMember) []listedMember {
	return slices.DeleteFunc(w.voters(), func(s listedMember) bool {
		return s.entry.ID == but.entry.ID || w.inQuorum(s) && s.at.Ready && w.caughtUp(s)
	})
}

// maxGap is how many entries a member may be behind and still count as caught
// up: at any rate of writes it has them within milliseconds.
const maxGap = 1000
