package state

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// MembersCrashedByLog returns the members on which etcd panics while it applies the log, the most complete database
// first, if that is why the cluster has no quorum. It returns nil if the cause may be local to these members: they are
// a minority, or another member has applied more.
func (c *Cluster) MembersCrashedByLog() []Member {
	expected := c.ExpectedMembers()
	crashed := list.Filter(expected, c.crashesOnApply)
	if c.Etcd.QuorumReadOK || len(crashed) == 0 {
		return nil
	}
	slices.SortStableFunc(crashed, func(a, b Member) int { return cmp.Compare(b.Agent.Database.Index, a.Agent.Database.Index) })
	if slices.ContainsFunc(expected, func(m Member) bool { return !c.crashesOnApply(m) && m.appliedRevision() > crashed[0].appliedRevision() }) {
		return nil
	}
	anotherMayRun := slices.ContainsFunc(expected, func(m Member) bool {
		verdict, _ := c.DataVerdict(m)
		return !c.crashesOnApply(m) && (verdict == VerdictHasData || verdict == VerdictUnknown)
	})
	isMinority := etcd.HasQuorum(len(expected)-len(crashed), len(expected))
	if isMinority && anotherMayRun && !slices.ContainsFunc(crashed, Member.CrashedAsSurvivor) {
		return nil
	}
	return crashed
}

// CrashedAsSurvivor reports whether etcd crashed during a recovery from this member. No other halted member runs etcd.
func (m Member) CrashedAsSurvivor() bool {
	return m.RefusesToStart() && m.Agent.Reason == memberapi.ReasonApplyCrashed && m.Agent.Volume.Halted != ""
}

func (c *Cluster) crashesOnApply(m Member) bool {
	return m.RefusesToStart() && m.Agent.Reason == memberapi.ReasonApplyCrashed && m.Agent.Database != nil &&
		m.HasFormedVolume() && m.Agent.Volume.Authorization.ClusterID == c.Record.ClusterID
}

// appliedRevision returns the revision of the member's keys, whether etcd runs or not. It returns zero if that is unknown.
func (m Member) appliedRevision() int64 {
	switch {
	case m.Agent != nil && m.Agent.Etcd != nil:
		return m.Agent.Etcd.Revision
	case m.Agent != nil && m.Agent.Database != nil:
		return max(m.Agent.Database.Revision, m.Timeline().FirstRevision, 1) // no key has the first revision
	default:
		return 0
	}
}
