package server

import (
	"cmp"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Status is what etcd says of itself, without asking anybody. A learner that
// is not in its own list yet may be putting a whole database in place: until
// that is done etcd guards neither its alarms nor, for less than all that time,
// its database.
func (s *Server) Status(ready bool) *memberapi.Etcd {
	e := s.Server
	self := s.Self()
	drained := s.Clients.Drained()
	facts := s.facts()
	status := &memberapi.Etcd{
		ClusterID:    etcd.ClusterID(e.Cluster().ID()),
		MemberID:     s.ID(),
		Leader:       s.leader(),
		Stalled:      s.stalled(),
		IsLearner:    self == nil || self.IsLearner, // who is not listed yet does not vote
		Term:         e.Term(),
		Index:        e.CommittedIndex(),
		AppliedIndex: e.AppliedIndex(),
		Revision:     facts.revision,
		Compacted:    facts.compacted,
		Quota:        cmp.Or(e.Cfg.QuotaBackendBytes, etcdline.DefaultQuota),
		Ready:        ready,
		Voters:       len(s.Members().Voters()),
		Drained:      &drained,
	}
	status.Hashes, status.Comparing = s.comparing.look(e.Backend(), facts.revision, facts.hashes)
	if self != nil {
		status.Storage, status.Downgrade = facts.storage, s.downgrade()
		status.DBSize, status.DBSizeInUse = facts.size, facts.inUse
		raised := e.Alarms()
		status.Alarms = alarms(raised)
		status.Corrupt, status.NoSpace = named(raised, etcdserverpb.AlarmType_CORRUPT), named(raised, etcdserverpb.AlarmType_NOSPACE)
	}
	if v := e.ClusterVersion(); v != nil {
		status.Version = v.String()
	}
	return status
}

// downgrade is the release line that the cluster is being downgraded to; empty
// when there is none.
func (s *Server) downgrade() string {
	d := s.Server.DowngradeInfo()
	if !d.Enabled {
		return ""
	}
	v, err := etcd.ParseVersion(d.TargetVersion)
	if err != nil {
		return d.TargetVersion
	}
	return v.Line()
}

// alarms names each kind of alarm that any member raised, once.
func alarms(raised []*etcdserverpb.AlarmMember) []string {
	var names []string
	for _, a := range raised {
		if name := a.GetAlarm().String(); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// named are the members that alarms of a kind name, once each.
func named(raised []*etcdserverpb.AlarmMember, kind etcdserverpb.AlarmType) []etcd.MemberID {
	var ids []etcd.MemberID
	for _, a := range raised {
		if id := etcd.MemberID(a.GetMemberID()); a.GetAlarm() == kind && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids) // etcd keeps them in a map
	return ids
}
