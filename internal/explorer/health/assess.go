package health

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// maxLagEntries is the lag above which an etcd member rejects writes (maxGapBetweenApplyAndCommitIndex).
const maxLagEntries = 5000

// assessment holds the facts against which each member is judged.
type assessment struct {
	Cluster
	// answers are the successful reports of this cluster, the most recent first.
	answers        []Report
	membership     []ListedMember
	committedIndex uint64
}

// Assess returns the health of the cluster of the first endpoint that answered, with its members sorted by name.
func Assess(reports []Report) Cluster {
	a := newAssessment(reports)
	unmatched := slices.Clone(reports)
	for _, listed := range a.membership {
		matches := func(r Report) bool {
			return r.ID == listed.ID || r.ID == 0 && slices.Contains(listed.ClientURLs, r.Endpoint)
		}
		member := Member{State: a.stateFromPeers(listed.ID)}
		candidates := slices.Concat(a.answers, reports) // If a member has two endpoints, prefer one that answered.
		if i := slices.IndexFunc(candidates, matches); i >= 0 {
			member = a.assessMember(candidates[i])
		}
		member.ID, member.Name, member.Learner = listed.ID, a.memberName(listed.ID), listed.Learner
		a.Members = append(a.Members, member)
		unmatched = slices.DeleteFunc(unmatched, matches)
	}
	slices.SortFunc(a.Members, func(x, y Member) int { return cmp.Compare(x.Name, y.Name) })
	a.Voters = countVoters(a.Members)
	for _, r := range unmatched {
		if wasRemoved := r.Error != "" && r.ID != 0 && len(a.membership) > 0; !wasRemoved {
			a.Members = append(a.Members, a.assessMember(r))
		}
	}
	return a.Cluster
}

func newAssessment(reports []Report) *assessment {
	a := &assessment{}
	for _, r := range reports {
		if r.Error == "" && (len(a.answers) == 0 || r.ClusterID == a.ID) {
			a.ID, a.answers = r.ClusterID, append(a.answers, r)
		}
	}
	if len(a.answers) == 0 {
		return a
	}
	slices.SortStableFunc(a.answers, func(x, y Report) int { return cmp.Compare(y.AppliedIndex, x.AppliedIndex) })
	a.Term = a.answers[0].Term
	for _, r := range a.answers {
		a.Revision, a.committedIndex = max(a.Revision, r.Revision), max(a.committedIndex, r.CommittedIndex)
		// A partitioned member may still name the leader of an earlier term.
		if r.Leader != 0 && (a.Leader == 0 || r.Term > a.Term) {
			a.Leader, a.Term = r.Leader, r.Term
		}
		if end := r.Metrics.ArchiveEnd; end.Time.After(a.ArchiveEnd.Time) {
			a.ArchiveEnd = end
		}
		if len(a.membership) == 0 {
			a.membership = r.Membership
		}
	}
	for _, alarm := range a.answers[0].Alarms {
		if alarm.Member = a.memberName(alarm.MemberID); alarm.Name == "CORRUPT" && alarm.MemberID.Fence() != 0 {
			alarm.Name, alarm.Member = AlarmMove, "all members"
		}
		a.Alarms = append(a.Alarms, alarm)
	}
	slices.SortFunc(a.Alarms, func(x, y Alarm) int { return cmp.Or(cmp.Compare(x.Name, y.Name), cmp.Compare(x.Member, y.Member)) })
	return a
}

func (a *assessment) memberName(id etcd.MemberID) string {
	for _, listed := range a.membership {
		if listed.ID == id && listed.Name != "" {
			return listed.Name
		}
	}
	return id.String()
}

func (a *assessment) assessMember(r Report) Member {
	if r.Error != "" {
		return Member{ID: r.ID, Name: r.Endpoint, State: Unreachable, Error: r.Error}
	}
	if r.ClusterID != a.ID {
		return Member{Name: r.Endpoint, State: Foreign}
	}
	lag := a.committedIndex - min(a.committedIndex, r.AppliedIndex)
	m := Member{
		ID: r.ID, Name: r.Endpoint, Learner: r.Learner, State: Healthy, Version: r.Version, Term: r.Term, Lag: &lag,
		Size: r.Size, InUse: r.InUse, Quota: max(0, cmp.Or(r.Quota, r.Metrics.Quota)), Fsync: r.Metrics.Fsync, Commit: r.Metrics.Commit,
		Users: r.Metrics.Users,
	}
	switch {
	case r.Leader == 0 || r.Leader != a.Leader:
		m.State = NoLeader
	case lag > maxLagEntries:
		m.State = Lagging
	}
	return m
}

// stateFromPeers returns the state of a member without an endpoint.
func (a *assessment) stateFromPeers(id etcd.MemberID) State {
	state := Unknown
	for _, r := range a.answers {
		if r.Metrics.ActivePeers[id] {
			return Connected
		}
		if r.Metrics.ActivePeers != nil {
			state = Disconnected
		}
	}
	return state
}

func countVoters(members []Member) *Voters {
	var v Voters
	for _, m := range members {
		if m.Learner {
			continue
		}
		v.Total++
		switch m.State {
		case Unknown:
			return nil
		case Healthy, Connected:
			v.Running++
			v.Healthy++
		case Lagging, NoLeader:
			v.Running++
		}
	}
	if v.Total == 0 {
		return nil
	}
	v.Quorum = etcd.Quorum(v.Total)
	v.MayFail = max(0, v.Healthy-v.Quorum)
	return &v
}
