package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// What is true of a cluster is judged here, each question in one function. Rules, status and
// restores ask it, and none of them judges by itself. What is true of one member is in facts_member.go, the
// evidence for a loss in lost_member_evidence.go, that for wrong keys in key_hashes.go.

// IsOwnedByOther reports whether another operator manages the cluster, or is assigned to it (see Desired.Operator).
// The recorded operator keeps a cluster until the assigned one has taken over, so a mistyped name leaves no cluster unmanaged.
func (w *Observation) IsOwnedByOther(assigned string) bool {
	return w.Record.Operator != w.Self && cmp.Or(assigned, w.Record.Operator, w.Self) != w.Self
}

// IsFormed reports whether the cluster was recorded as formed.
func (w *Cluster) IsFormed() bool { return w.Record.ClusterID != 0 }

// HasQuorumAs reports whether etcd itself, asked through a linearizable read,
// answered as the cluster of that ID.
func (w *Observation) HasQuorumAs(id etcd.ClusterID) bool {
	return w.Etcd.QuorumReadOK && w.Etcd.ClusterID == id
}

// HasQuorum reports that of the recorded cluster.
func (w *Observation) HasQuorum() bool { return w.HasQuorumAs(w.Record.ClusterID) }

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
	return list.Join(MemberNames(list.Filter(w.Members, Member.keepsDeletedClaim)))
}

// Leaderless reports whether a member says itself that it finds no quorum.
func (w *Observation) Leaderless() bool { return slices.ContainsFunc(w.Members, IsLeaderless) }

// FormedClaims counts the claims that are marked as those of a formed cluster.
func (w *Observation) FormedClaims() int {
	return len(list.Filter(w.Members, func(m Member) bool { return m.Claim != nil && m.Claim.Formed != 0 }))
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

// IsInQuorum reports whether a voter takes part in the quorum: it runs, follows the
// leader that the others follow, its data is good, and it answers: not one that
// copies its database. Kubernetes' own
// readiness comes later and means less: a CORRUPT alarm makes all unready.
func (w *Cluster) IsInQuorum(s ListedMember) bool {
	lead := w.Leader()
	return s.IsRunning() && !s.Entry.IsLearner && lead != 0 && s.Replica.Agent.Etcd.Leader == lead && !s.Replica.Agent.Etcd.Defragmenting && w.LossEvidence(s) == ""
}

// VotersInQuorumExcept are the voters in the quorum other than one.
func (w *Cluster) VotersInQuorumExcept(id etcd.MemberID) []ListedMember {
	return slices.DeleteFunc(w.Voters(), func(s ListedMember) bool { return s.Entry.ID == id || !w.IsInQuorum(s) })
}

// VotersOutOfQuorumExcept are the voters, other than one, that do not take part.
func (w *Cluster) VotersOutOfQuorumExcept(but etcd.MemberID) []ListedMember {
	return slices.DeleteFunc(w.Voters(), func(s ListedMember) bool { return s.Entry.ID == but || w.IsInQuorum(s) })
}

// HealthyVotersExcept are the voters other than one that can acknowledge the next write. One that is far behind follows the
// leader, and answers, long before it can.
func (w *Cluster) HealthyVotersExcept(id etcd.MemberID) []ListedMember {
	return slices.DeleteFunc(w.VotersInQuorumExcept(id), func(s ListedMember) bool { return !w.IsCaughtUp(s) })
}

// CanRemove reports whether the voters that remain without one are a quorum of
// themselves by those that are healthy: only then may it be taken away.
func (w *Cluster) CanRemove(s ListedMember) bool {
	if s.Entry.IsLearner {
		return true
	}
	return etcd.HasQuorum(len(w.HealthyVotersExcept(s.Entry.ID)), len(w.Voters())-1)
}

// IsCaughtUp reports whether a running member holds nearly all that the leader
// holds: not further behind than a moment's writes, nor than a tenth of the
// log, which etcd refuses.
func (w *Cluster) IsCaughtUp(s ListedMember) bool {
	if !s.IsRunning() {
		return false
	}
	var newest uint64
	for _, other := range w.ListedMembers() {
		if other.IsRunning() {
			newest = max(newest, other.Replica.Agent.Etcd.Index)
		}
	}
	has := s.Replica.Agent.Etcd.AppliedIndex
	return has+MaxLagEntries >= newest && has*10 >= newest*9
}

// ReplicaAtOtherPeerURL is the pod that has a listed member's data, where the member's peer URL is not that
// pod's; nil otherwise. The list has the name under which the member last started. The pod's agent must
// confirm it or, while that does not answer or cannot tell, the claim.
func (w *Cluster) ReplicaAtOtherPeerURL(s ListedMember) *Member {
	if s.Replica != nil && s.Replica.Name == s.Entry.Name {
		return nil
	}
	for i, m := range w.Members {
		if m.Name != s.Entry.Name || slices.Contains(s.Entry.PeerURLs, m.PeerURL) {
			continue
		}
		found, _ := w.DataVerdict(m)
		unread := m.Agent == nil || found == VerdictUnknown
		if w.HasClusterData(m) && AuthorizedMemberID(m) == s.Entry.ID || unread && PVCMemberID(m) == s.Entry.ID {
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

// HasClusterData reports whether a member's volume holds data of the formed cluster.
func (w *Cluster) HasClusterData(m Member) bool {
	if m.Agent == nil || m.Agent.Volume.Authorization == nil || m.HasForeignVolume() {
		return false
	}
	return m.Agent.Volume.Authorization.ClusterID == w.Record.ClusterID && m.Agent.Volume.Contents == memberapi.ContentsData
}

// NotReadyVotersExcept are the voters other than one without which no other may be taken away,
// even for a moment.
func (w *Cluster) NotReadyVotersExcept(but ListedMember) []ListedMember {
	return slices.DeleteFunc(w.Voters(), func(s ListedMember) bool {
		return s.Entry.ID == but.Entry.ID || w.IsInQuorum(s) && s.Replica.Ready && w.IsCaughtUp(s)
	})
}

// MaxLagEntries is how many entries a member may be behind and still count as caught
// up: at any rate of writes it has them within milliseconds.
const MaxLagEntries = 1000

// KeepsDeletedClaims reports whether some member's data would be lost if all pods stopped.
func (w *Observation) KeepsDeletedClaims() bool {
	return slices.ContainsFunc(w.Members, Member.keepsDeletedClaim)
}
