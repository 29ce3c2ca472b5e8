package state

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// A cold start is one at which no member serves clients. The members then keep clients out, and report a ColdStart until the
// operator has compared their data with its witnesses (decision 0087). This file has the facts about that start, and
// finding.go the comparison.

// ColdStart returns the start of etcd that the operator has yet to check, or nil.
func (m Member) ColdStart() *memberapi.ColdStart {
	if m.Agent == nil || m.Agent.Etcd == nil {
		return nil
	}
	return m.Agent.Etcd.ColdStart
}

// HasPendingStart reports whether the member waits for the operator to compare its volume with the recorded identity.
func (m Member) HasPendingStart() bool { return m.Agent != nil && m.Agent.PendingStart != "" }

// AwaitsCheck reports whether the member's etcd runs, but keeps clients out.
func (m Member) AwaitsCheck() bool {
	start := m.ColdStart()
	return start != nil && !start.Admitted
}

// AwaitsOperator reports whether the member waits for either check, before or after the start of etcd.
func (m Member) AwaitsOperator() bool { return m.HasPendingStart() || m.AwaitsCheck() }

// LeadingMember returns the running member that leads the recorded timeline, if there is a quorum.
func (o *Observation) LeadingMember() (Member, bool) {
	leader := o.Leader()
	return list.First(o.Members, func(m Member) bool {
		status := m.etcdStatus()
		return o.HasQuorum() && status != nil && status.ClusterID == o.Record.ClusterID && status.MemberID == leader
	})
}

// IsServing reports whether a member admits clients to the leader's history. A member that kept running while the others
// were reverted admits clients too, but can apply none of the new leader's entries.
func (o *Observation) IsServing() bool {
	leader, hasLeader := o.LeadingMember()
	return hasLeader && slices.ContainsFunc(o.Members, func(m Member) bool {
		status := m.etcdStatus()
		isOpenVoter := status != nil && !m.AwaitsCheck() && !status.IsLearner && status.ClusterID == o.Record.ClusterID
		return isOpenVoter && m.hasAppliedTermOf(leader)
	})
}

// hasAppliedTermOf reports whether a running member has applied an entry of the leader's term, and so has the leader's history.
func (m Member) hasAppliedTermOf(leader Member) bool {
	return m.Agent.Etcd.Term >= leader.Agent.Etcd.Term
}

// IsCold reports whether the members have a quorum, and wait for the check before any of them serves.
func (o *Observation) IsCold() bool {
	_, hasLeader := o.LeadingMember()
	return hasLeader && !o.IsServing()
}

// ColdLeader returns the leader of a cold cluster, once it has confirmed its revision by a linearizable read.
func (o *Observation) ColdLeader() (Member, bool) {
	leader, _ := o.LeadingMember()
	return leader, o.IsCold() && leader.ColdStart().Revision > 0
}

// HasCheckedQuorum reports whether the check of a cold start covers every acknowledged write. Each write is on a quorum of
// original volumes, and so on one member of any such quorum. A voter that does not answer may run on a copy.
func (c *Cluster) HasCheckedQuorum() bool {
	_, isCold := c.ColdLeader()
	replicas, voters := c.voterReplicas()
	originals := list.Filter(replicas, func(m Member) bool { return c.HasClusterData(m) && m.Revision() > 0 && !m.mayLackWrites() })
	return isCold && etcd.HasQuorum(len(originals), voters)
}

// startsToCheck returns the cold starts that need the store's answer. A member that joins a leader without one needs none.
func (o *Observation) startsToCheck() (starts []memberapi.ColdStart) {
	leader, hasLeader := o.LeadingMember()
	for _, m := range o.MembersOfTimeline() {
		start := m.ColdStart()
		if hasLeader && start != nil && (start.Admitted || m.Name == leader.Name && start.Revision > 0) {
			starts = append(starts, *start)
		}
	}
	return starts
}

// maxClockSkewMillis is how far the clock that dates an object in the store may be behind that of a member.
const maxClockSkewMillis = 15_000

// StoreQuestion returns what the store has to answer now, or nil if nothing.
func (c *Cluster) StoreQuestion() *StoreQuestion {
	if !c.HasStore || c.Hibernated {
		return nil
	}

	if starts := c.startsToCheck(); len(starts) > 0 {
		question := &StoreQuestion{Timeline: c.Record.ClusterID, ID: starts[0].ID}
		for _, start := range starts {
			if before := start.UnixMilli - maxClockSkewMillis; start.Admitted && (question.BeforeUnixMilli == 0 || before < question.BeforeUnixMilli) {
				question.BeforeUnixMilli = before
			}
		}
		return question
	}

	// Members are held at the first finding, and the store may know a graver one.
	holder, isHeld := list.First(c.MembersOfTimeline(), func(m Member) bool {
		finding := m.Provenance().Finding
		return finding.Holds() && !finding.Alone
	})
	if isHeld && c.Finding().Witness != memberapi.WitnessStore && !c.Record.Restore.InProgress() {
		return &StoreQuestion{Timeline: c.Record.ClusterID, ID: fmt.Sprintf("%s-%d", holder.Agent.Volume.ID, holder.Provenance().Version)}
	}
	return nil
}

// AwaitsStore reports whether the store has yet to answer a question.
func (c *Cluster) AwaitsStore() bool { return c.StoreCheck.Answer == nil && c.StoreQuestion() != nil }

// MembersOfTimeline returns the members with data of the recorded timeline whose agents keep a provenance.
func (o *Observation) MembersOfTimeline() []Member { return list.Filter(o.Members, o.IsOfTimeline) }

// IsOfTimeline reports whether a member is one of MembersOfTimeline.
func (o *Observation) IsOfTimeline(m Member) bool {
	return m.HasProvenance() && m.Agent.Volume.Authorization.ClusterID == o.Record.ClusterID
}

// voterReplicas returns the replicas of the voters, and the number of voters. Without a quorum, it relies on the agents' lists.
func (c *Cluster) voterReplicas() (replicas []Member, voters int) {
	listed := c.Etcd.Members.Voters()
	if !c.HasQuorum() {
		listed = c.MembersListedByAgents().Voters()
	}

	peers := map[string]bool{} // Lists of different ages can have two IDs for one pod.
	for _, entry := range listed {
		peers[fmt.Sprint(entry.PeerURLs)] = true
	}
	return list.Filter(c.Members, func(m Member) bool { _, isVoter := listed.ByPeerURL(m.PeerURL); return isVoter }), len(peers)
}

// mayLackWrites reports whether the member may have forgotten writes that it has acknowledged, so that its vote must not count.
func (m Member) mayLackWrites() bool {
	finding := m.Provenance().Finding
	return m.IsCopy() || finding != nil && finding.Alone && finding.Kind == memberapi.FindingBehind
}

// CopiesPrevail reports whether so many voters run on copies that the others can never be a quorum. A voter that does not
// answer may still have its original volume.
func (c *Cluster) CopiesPrevail() bool {
	replicas, voters := c.voterReplicas()
	withoutOriginal := list.Filter(replicas, func(m Member) bool { return m.mayLackWrites() || c.HasNoUsableData(m) })
	return slices.ContainsFunc(replicas, Member.IsCopy) && !etcd.HasQuorum(voters-len(withoutOriginal), voters)
}

// CanSpareCopies reports whether the members on copies can stop, because they serve nobody or the originals serve without them.
func (c *Cluster) CanSpareCopies() bool {
	replicas, voters := c.voterReplicas()
	if !c.IsServing() {
		return voters > 0 && !c.CopiesPrevail()
	}

	leader, _ := c.LeadingMember()
	originals := list.Filter(replicas, func(m Member) bool { return m.IsHealthy() && !m.IsCopy() && m.hasAppliedTermOf(leader) })
	return etcd.HasQuorum(len(originals), voters)
}

// WasWrittenAfter reports whether a volume shows a write after this time, in seconds since 1970, and before its member's last stop.
func (o *Observation) WasWrittenAfter(unix int64) bool {
	const maxClockSkewSeconds = maxClockSkewMillis / 1000
	return slices.ContainsFunc(o.MembersOfTimeline(), func(m Member) bool { return m.Agent.Volume.LastStop.WrittenUnix > unix+maxClockSkewSeconds })
}
