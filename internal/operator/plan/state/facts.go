package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// This file derives the facts about a cluster as a whole. See facts_member.go for a single member,
// lost_member_evidence.go for lost data, and key_hashes.go for corrupt keys.

// IsOwnedByOther reports whether another operator manages the cluster, or is assigned to it (see
// Desired.AssignedOperator). The recorded operator keeps a cluster until the assigned one has taken over, so a
// mistyped name leaves no cluster unmanaged.
func (o *Observation) IsOwnedByOther(assigned string) bool {
	return o.Record.Operator != o.ThisOperator && cmp.Or(assigned, o.Record.Operator, o.ThisOperator) != o.ThisOperator
}

// IsFormed reports whether the status records the cluster as formed. WasFormed also considers the volumes.
func (c *Cluster) IsFormed() bool { return c.Record.ClusterID != 0 }

// HasQuorumAs reports whether etcd answered a linearizable read with this cluster ID.
func (o *Observation) HasQuorumAs(id etcd.ClusterID) bool {
	return o.Etcd.QuorumReadOK && o.Etcd.ClusterID == id
}

// HasQuorum reports whether etcd answered a linearizable read with the recorded cluster ID.
func (o *Observation) HasQuorum() bool { return o.HasQuorumAs(o.Record.ClusterID) }

// Leader returns the leader that is reported for the highest term, or zero if no running member knows a leader.
func (o *Observation) Leader() etcd.MemberID {
	var leader etcd.MemberID
	var term uint64
	for _, m := range o.Members {
		if status := m.etcdStatus(); status != nil && status.Leader != 0 && (leader == 0 || status.Term > term) {
			leader, term = status.Leader, status.Term
		}
	}
	return leader
}

// EntryOf returns a replica's entry in the member list. A running member is matched by its ID, because it still votes
// after its peer URL was changed.
func (o *Observation) EntryOf(m Member) (etcd.Member, bool) {
	if status := m.etcdStatus(); status != nil {
		if entry, listed := o.Etcd.Members.ByID(status.MemberID); listed {
			return entry, true
		}
	}
	return o.Etcd.Members.ByPeerURL(m.PeerURL)
}

// CountHealthyVoters returns the number of listed voters that are healthy.
func (o *Observation) CountHealthyVoters() (count int) {
	for _, m := range o.Members {
		if entry, listed := o.EntryOf(m); listed && !entry.IsLearner && m.IsHealthy() {
			count++
		}
	}
	return count
}

// HasLostCA reports whether a CA that members and clients trust is lost.
func (o *Observation) HasLostCA() bool {
	return len(o.Certificates.LostCAs) > 0 && o.WasFormed()
}

// HasDataOnDeletedPVCs reports whether a member's data would be lost if all pods stopped.
func (o *Observation) HasDataOnDeletedPVCs() bool {
	return slices.ContainsFunc(o.Members, Member.hasDataOnDeletedPVC)
}

// JoinNamesOnDeletedPVCs formats the names of the members whose data would be lost with their pod. It returns "" if
// there are none.
func (o *Observation) JoinNamesOnDeletedPVCs() string {
	return list.Join(MemberNames(list.Filter(o.Members, Member.hasDataOnDeletedPVC)))
}

// JoinDeletedPVCs formats the names of the deleted PVCs whose data would be lost with their pod.
func (o *Observation) JoinDeletedPVCs() string {
	return list.Join(list.Map(list.Filter(o.Members, Member.hasDataOnDeletedPVC), func(m Member) string { return m.PVC.Name }))
}

// HasLeaderlessMember reports whether any member reports that it finds no quorum.
func (o *Observation) HasLeaderlessMember() bool {
	return slices.ContainsFunc(o.Members, IsLeaderless)
}

// CountFormedPVCs returns the number of PVCs that are annotated with the ID of a formed cluster.
func (o *Observation) CountFormedPVCs() int {
	return len(list.Filter(o.Members, func(m Member) bool { return m.PVC != nil && m.PVC.ClusterID != 0 }))
}

// CountKnownVoters estimates the number of voters without a linearizable read. It also uses the agents' member lists,
// because a voter whose PVC was recreated has no annotation, but is still listed by its peers.
func (o *Observation) CountKnownVoters() int {
	count := o.CountFormedPVCs()
	for _, m := range o.Members {
		if m.Agent != nil {
			count = max(count, len(m.Agent.LocalMembers.Voters()))
		}
	}
	return count
}

// IsInQuorum reports whether a voter takes part in the quorum: it runs, follows the current leader, has intact data,
// makes progress, and is not blocked by a defragmentation. Pod readiness is not used, because it changes later and is
// less precise: a CORRUPT alarm makes all pods unready.
func (c *Cluster) IsInQuorum(member ListedMember) bool {
	leader := c.Leader()
	return member.IsRunning() && !member.Entry.IsLearner && leader != 0 && member.Replica.Agent.Etcd.Leader == leader &&
		!member.Replica.Agent.Etcd.Defragmenting && !member.Replica.MakesNoProgress() && c.LossEvidence(member) == ""
}

// VotersInQuorumExcept returns the voters that take part in the quorum, except the given one. Zero excludes none.
func (c *Cluster) VotersInQuorumExcept(id etcd.MemberID) []ListedMember {
	return slices.DeleteFunc(c.Voters(), func(l ListedMember) bool { return l.Entry.ID == id || !c.IsInQuorum(l) })
}

// VotersOutOfQuorumExcept returns the voters that do not take part in the quorum, except the given one. Zero excludes none.
func (c *Cluster) VotersOutOfQuorumExcept(id etcd.MemberID) []ListedMember {
	return slices.DeleteFunc(c.Voters(), func(l ListedMember) bool { return l.Entry.ID == id || c.IsInQuorum(l) })
}

// HealthyVotersExcept returns the voters that can acknowledge the next write, except the given one. They must have
// caught up: a voter that is far behind follows the leader and answers requests long before it can acknowledge a write.
func (c *Cluster) HealthyVotersExcept(id etcd.MemberID) []ListedMember {
	return slices.DeleteFunc(c.VotersInQuorumExcept(id), func(l ListedMember) bool { return !c.IsCaughtUp(l) })
}

// NotReadyVotersExcept returns the voters, except the given one, that are out of the quorum, not Ready, or lagging.
// While there is one, no other voter may be taken out of service, even briefly. The zero ListedMember excludes none.
func (c *Cluster) NotReadyVotersExcept(excluded ListedMember) []ListedMember {
	return slices.DeleteFunc(c.Voters(), func(l ListedMember) bool {
		return l.Entry.ID == excluded.Entry.ID || c.IsInQuorum(l) && l.Replica.Ready && c.IsCaughtUp(l)
	})
}

// CanRemove reports whether a member can be removed safely: the healthy voters that remain must be a quorum of the
// smaller cluster. A learner can always be removed.
func (c *Cluster) CanRemove(member ListedMember) bool {
	if member.Entry.IsLearner {
		return true
	}
	return etcd.HasQuorum(len(c.HealthyVotersExcept(member.Entry.ID)), len(c.Voters())-1)
}

// MaxLagEntries is the number of entries by which a member may lag and still count as caught up. At any write rate, a
// member applies that many within milliseconds.
const MaxLagEntries = 1000

// IsCaughtUp reports whether a running member has applied nearly all committed entries. It may lag by at most
// MaxLagEntries, and by at most a tenth of the log, beyond which etcd rejects a promotion.
func (c *Cluster) IsCaughtUp(member ListedMember) bool {
	if !member.IsRunning() || c.HasDiverged(member.Replica) {
		return false
	}
	var committed uint64
	for _, other := range c.ListedMembers() {
		if other.IsRunning() && !c.HasDiverged(other.Replica) {
			committed = max(committed, other.Replica.Agent.Etcd.Index)
		}
	}
	applied := member.Replica.Agent.Etcd.AppliedIndex
	return applied+MaxLagEntries >= committed && applied*10 >= committed*9
}

// ReplicaAtOtherPeerURL returns the replica that has a listed member's data although their peer URLs differ, or nil.
// It finds the replica by name, because the member list has the name under which the member last started. The agent
// must confirm the member ID. If the agent does not answer or has no verdict, the PVC must confirm it.
func (c *Cluster) ReplicaAtOtherPeerURL(member ListedMember) *Member {
	if member.Replica != nil && member.Replica.Name == member.Entry.Name {
		return nil
	}
	for i, m := range c.Members {
		if m.Name != member.Entry.Name || slices.Contains(member.Entry.PeerURLs, m.PeerURL) {
			continue
		}
		verdict, _ := c.DataVerdict(m)
		contentsUnknown := m.Agent == nil || verdict == VerdictUnknown
		if c.HasClusterData(m) && AuthorizedMemberID(m) == member.Entry.ID || contentsUnknown && PVCMemberID(m) == member.Entry.ID {
			return &c.Members[i]
		}
	}
	return nil
}

// CorruptAlarms returns the members for which a CORRUPT alarm is raised.
func (o *Observation) CorruptAlarms() []etcd.MemberID {
	return o.majorityAlarms(func(e *memberapi.Etcd) []etcd.MemberID { return e.Corrupt })
}

// NoSpaceAlarms returns the members for which a NOSPACE alarm is raised. etcd rejects writes while there is one.
func (o *Observation) NoSpaceAlarms() []etcd.MemberID {
	return o.majorityAlarms(func(e *memberapi.Etcd) []etcd.MemberID { return e.NoSpace })
}

// FullDatabases returns the members whose quota makes etcd reject writes. It includes live keys that exceed the quota on a
// majority, as after a restore into a smaller cluster, for which etcd raises an alarm only at the first write.
func (o *Observation) FullDatabases() []etcd.MemberID {
	if alarms := o.NoSpaceAlarms(); len(alarms) > 0 {
		return alarms
	}
	var ids []etcd.MemberID
	for i := range o.Members {
		if e := o.Members[i].etcdStatus(); e != nil && e.Usage != nil && e.Quota > 0 && min(e.Usage.LiveBytes, e.DBSize) > e.Quota {
			ids = append(ids, e.MemberID)
		}
	}
	if len(ids) == 0 || !etcd.HasQuorum(len(ids), len(o.Etcd.Members.Voters())) {
		return nil
	}
	return ids
}

// NamesOnNearlyFullVolumes returns the members whose volumes have no room for large writes.
func (o *Observation) NamesOnNearlyFullVolumes() (names []etcd.MemberName) {
	for i := range o.Members {
		if m := &o.Members[i]; m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.VolumeNearlyFull {
			names = append(names, m.Name)
		}
	}
	return names
}

// majorityAlarms returns the members for which a majority of the running members reports an alarm. A real alarm is in
// every member's log, and the report of a single member must not get another member removed.
func (o *Observation) majorityAlarms(alarmsOf func(*memberapi.Etcd) []etcd.MemberID) (ids []etcd.MemberID) {
	running, votes := 0, map[etcd.MemberID]int{}
	for _, m := range o.Members {
		status := m.etcdStatus()
		if status == nil {
			continue
		}
		running++
		for _, id := range slices.Compact(slices.Sorted(slices.Values(alarmsOf(status)))) {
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
func (c *Cluster) HasClusterData(m Member) bool {
	if m.Agent == nil || m.Agent.Volume.Authorization == nil || m.HasForeignVolume() {
		return false
	}
	return m.Agent.Volume.Authorization.ClusterID == c.Record.ClusterID && m.Agent.Volume.Contents == memberapi.ContentsData
}

// IsHibernationDelayed reports whether members must move to new volumes before the cluster hibernates, because a PVC
// was deleted and only its pod keeps the data.
func (c *Cluster) IsHibernationDelayed() bool {
	return c.Hibernated && c.StatefulSetReplicas > 0 && c.HasDataOnDeletedPVCs()
}

// AreAllMembersServing reports whether there are at least spec.replicas members, and all of them are healthy voters.
func (c *Cluster) AreAllMembersServing() bool {
	unhealthy := slices.ContainsFunc(c.Voters(), func(l ListedMember) bool { return l.Replica == nil || !l.Replica.IsHealthy() })
	return !unhealthy && len(c.Learners()) == 0 && len(c.Voters()) >= c.Replicas
}
