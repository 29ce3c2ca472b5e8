package server

import (
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Status returns etcd's local status without contacting any peer. It omits the alarms and the database size of a
// learner that is not in its own member list yet. Such a learner may be installing a snapshot, during which etcd does
// not lock its alarms, and locks its database only part of the time.
func (s *Server) Status(ready bool) *memberapi.Etcd {
	e := s.Server
	self := s.Self()
	drainID := s.Clients.LastDrainID()
	coldStart := s.startGate.Load().report() // read first, so that the revision is not older than the one in it
	facts := s.readFacts()
	status := &memberapi.Etcd{
		ClusterID:    etcd.ClusterID(e.Cluster().ID()),
		MemberID:     s.ID(),
		Leader:       s.leader(),
		Stalled:      s.isStalled(),
		NoProgress:   s.noProgress(),
		SyncLatency:  s.samples.syncLatency.Load(),
		IsLearner:    self == nil || self.IsLearner, // a member that is not listed yet does not vote
		Term:         e.Term(),
		Index:        e.CommittedIndex(),
		AppliedIndex: e.AppliedIndex(),
		Revision:     facts.revision,
		Position:     facts.position,
		ColdStart:    coldStart,
		Auth:         facts.auth,
		Compacted:    facts.compacted,
		Quota:        etcdline.Quota(e),
		Ready:        ready,
		Voters:       len(s.Members().Voters()),
		Drained:      &drainID,
		WriteStop:    new(s.WriteStop()),
	}
	status.Hashes, status.Comparing = s.Scanner.ReportHashes(facts.backend, facts.revision, facts.hashes)
	status.Withheld, status.Differences = s.CrossCheck.Withheld(), s.CrossCheck.Differences()
	status.Sending, status.Receiving = s.Clients.snapshotReads.transfer.Load(), s.incoming.transfer.Load()
	status.Clients = s.conns.Report(time.Now())
	status.Clients.Policy = s.config.Plaintext
	space := s.Space()
	status.VolumeSize, status.VolumeAvailable, status.VolumeNearlyFull = space.Size, space.Available, s.monitor.lastingShortage.Load()
	if self != nil {
		status.Storage, status.Downgrade = facts.storage, s.downgradeTarget()
		status.DBSize, status.DBSizeInUse, status.Usage = facts.size, facts.inUse, s.Scanner.ReportUsage(facts.size)
		status.Alarms, status.Fences = alarmNames(facts.alarms), facts.fences
		status.Corrupt = membersWithAlarm(facts.alarms, etcdserverpb.AlarmType_CORRUPT)
		status.NoSpace = membersWithAlarm(facts.alarms, etcdserverpb.AlarmType_NOSPACE)
	}
	status.Isolated = s.isolation.observe(status.Leader == 0 && !status.Stalled, status.Index, time.Now())
	if v := e.ClusterVersion(); v != nil {
		status.Version = v.String()
	}
	return status
}

// downgradeTarget returns the release line to which the cluster is being downgraded, or "" if there is no downgrade.
func (s *Server) downgradeTarget() string {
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
