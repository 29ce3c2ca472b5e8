package state

import (
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// This file derives the facts about members that are stuck or slow (decision 0029). None is evidence of lost data.

// MakesNoProgress reports whether the member knows a leader, but has stopped applying its entries.
func (m Member) MakesNoProgress() bool {
	status := m.etcdStatus()
	return status != nil && status.NoProgress != ""
}

// IsEtcdStuck reports whether the member makes no progress, and is not busy with work that ends by itself.
func (m Member) IsEtcdStuck() bool {
	return m.MakesNoProgress() && m.Agent.Etcd.NoProgress != memberapi.LoadingSnapshot && !m.Agent.Etcd.Defragmenting && m.Pod != PodTerminating
}

// diagnoseNoProgress names no index, because that would change the status with every write.
func (m Member) diagnoseNoProgress() (string, []advice.Advice) {
	switch m.Agent.Etcd.NoProgress {
	case memberapi.LoadingSnapshot:
		return "it is far behind, and is loading the leader's database", nil
	case memberapi.NotReceiving:
		return "it knows the leader, but has received no entries from it for at least 30 seconds", []advice.Advice{m.RestartAdvice(), advice.CheckPeerNetwork}
	default:
		return "it has committed entries, but has applied none for at least 30 seconds", []advice.Advice{m.RestartAdvice(), advice.CheckDisk.With("pod", m.Name)}
	}
}

const (
	// minSlowSyncMillis is five times the 10 ms that etcd recommends as the limit of a WAL sync.
	minSlowSyncMillis = 50
	// slowDiskFactor is how many times as long a slow disk takes at best as a fast one at worst.
	slowDiskFactor = 5
)

// HasSlowDisk reports whether the voters with a much faster disk are a quorum, and so could commit without this one.
func (c *Cluster) HasSlowDisk(voter ListedMember) bool {
	faster := len(c.VotersWithFasterDisk(voter))
	return faster > 0 && etcd.HasQuorum(faster, len(c.Voters()))
}

// VotersWithFasterDisk returns the healthy voters whose disks stay much faster than that of a running voter. It returns
// none if that voter's disk is fast enough for etcd.
func (c *Cluster) VotersWithFasterDisk(voter ListedMember) []ListedMember {
	own := voter.Replica.Agent.Etcd.SyncLatency
	if own == nil || own.Low.Milliseconds() < minSlowSyncMillis {
		return nil
	}
	return list.Filter(c.HealthyVotersExcept(voter.Entry.ID), func(other ListedMember) bool {
		latency := other.Replica.Agent.Etcd.SyncLatency
		return latency != nil && max(latency.Low, latency.High) <= own.Low/slowDiskFactor // A false report must not be both slow and fast.
	})
}
