package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// TargetSize returns the number of members in the bootstrap while one is in progress, and spec.replicas otherwise.
func (c *Cluster) TargetSize() int {
	if !c.IsFormed() && c.Record.Bootstrap != nil {
		return len(c.Record.Bootstrap.Members)
	}
	return c.Replicas
}

// FirstMembers returns the members with the n lowest ordinals, or all members if there are fewer.
func (c *Cluster) FirstMembers(n int) []Member { return c.Members[:min(n, len(c.Members))] }

// MembersReporting returns the members whose agents answered with a report that matches.
func (c *Cluster) MembersReporting(match func(Member, memberapi.Report) bool) []Member {
	return list.Filter(c.Members, func(m Member) bool { return m.Agent != nil && match(m, *m.Agent) })
}

// MembersWithPods returns the members that have a pod in any state.
func (c *Cluster) MembersWithPods() []Member {
	return list.Filter(c.Members, func(m Member) bool { return m.Pod != PodAbsent })
}

// ExpectedMembers returns the members that have a pod, or for which the StatefulSet will create one.
func (c *Cluster) ExpectedMembers() []Member {
	var expected []Member
	for i, m := range c.Members {
		if i < c.StatefulSetReplicas || m.Pod != PodAbsent {
			expected = append(expected, m)
		}
	}
	return expected
}

// MembersWithoutReport returns the candidates whose agent did not answer or is stopping.
func MembersWithoutReport(candidates []Member) []Member {
	return list.Filter(candidates, func(m Member) bool { return m.Agent == nil || m.Agent.State == memberapi.StateStopping })
}

// MemberNames returns the names of the members, in order.
func MemberNames(members []Member) []etcd.MemberName {
	return list.Map(members, func(m Member) etcd.MemberName { return m.Name })
}

// PVCNames returns the names of the members' PVCs, in order. Every member must have a PVC.
func PVCNames(members []Member) []string {
	return list.Map(members, func(m Member) string { return m.PVC.Name })
}

// InitialMembers returns the members that take part in the bootstrap, which have the lowest ordinals.
func (c *Cluster) InitialMembers() []Member { return c.FirstMembers(c.TargetSize()) }
