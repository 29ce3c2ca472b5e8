package state

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// DatabaseUsage is the content of the cluster's database, and the quota that it must fit.
type DatabaseUsage struct {
	memberapi.Usage
	Quota int64
	// Outdated is true from a compaction until a voter has measured its result.
	Outdated bool
}

// FreeBytes returns how much can be written until the quota is reached. etcd reuses free pages before its file grows.
func (u DatabaseUsage) FreeBytes() int64 {
	return max(0, u.Quota-u.LiveBytes-u.HistoryBytes-u.OverheadBytes)
}

// DatabaseUsage returns the newest measurement among the voters, with the limits of the most constrained ones, because
// one full member stops all writes. It returns false without a leader, or if no voter has a measurement.
func (c *Cluster) DatabaseUsage() (u DatabaseUsage, ok bool) {
	leader, ok := c.LeaderInQuorum()
	if !ok || !c.HasQuorum() {
		return u, false
	}
	var overhead int64
	var hashing bool
	u.Quota = leader.Replica.Agent.Etcd.Quota
	compacted := leader.Replica.Agent.Etcd.Compacted
	for _, voter := range c.VotersInQuorumExcept(0) {
		status := voter.Replica.Agent.Etcd
		measured := status.Usage
		if measured == nil || measured.Revision == 0 {
			continue
		}
		if u.Revision == 0 || measured.Compacted > u.Compacted || measured.Compacted == u.Compacted && measured.Revision > u.Revision {
			u.Usage = *measured
		}
		if measured.Compacted == compacted {
			overhead = max(overhead, measured.OverheadBytes)
		}
		u.Quota, hashing = min(u.Quota, status.Quota), hashing || measured.Hashing
	}
	u.OverheadBytes, u.Hashing, u.Outdated = overhead, hashing, u.Compacted != compacted
	return u, u.Revision > 0 && u.Quota > 0
}

// maxArchiverSilenceMillis is how long an archiver that has stored nothing counts after its last status.
const maxArchiverSilenceMillis = 3600_000

// ArchivedRevision returns the revision beyond which a compaction may leave a gap in the archive. It returns false
// without an archiver, or if the given compaction has already passed it. So a removed archiver delays one compaction.
func (o *Observation) ArchivedRevision(compacted int64) (int64, bool) {
	latest := o.latestArchiveStatus()
	switch {
	case latest == nil:
		return 0, false
	case latest.Revision == 0:
		return 0, latest.AgeMillis < maxArchiverSilenceMillis
	default:
		return latest.Revision, latest.Revision >= compacted
	}
}

// IsNearQuota reports whether a size is too close to the quota to disarm the alarm, because the next writes would
// raise it again. Both are in bytes.
func IsNearQuota(size, quota int64) bool { return quota > 0 && size > quota/10*9 }

// IsNearlyFull reports whether a size is close enough to the quota to warn. Both are in bytes.
func IsNearlyFull(size, quota int64) bool { return size > quota/100*etcdsettings.NearlyFullPercent }

// NeedsLargerQuota reports whether the database is full, or nearly full of data that Quorate does not compact. The planner
// then advises a larger quota, and a member whose default quota is outdated restarts for it.
func (c *Cluster) NeedsLargerQuota() bool {
	u, ok := c.DatabaseUsage()
	return len(c.FullDatabases()) > 0 || ok && (IsNearlyFull(u.LiveBytes, u.Quota) || !c.CompactWhenNeeded && IsNearlyFull(u.LiveBytes+u.HistoryBytes, u.Quota))
}

// MayAdviseExpansion reports whether a database or a volume is short of space, so that the advice depends on PVC.Expandable.
func (c *Cluster) MayAdviseExpansion() bool {
	return c.NeedsLargerQuota() || slices.ContainsFunc(c.Members, func(m Member) bool {
		r, name := m.Agent, advice.ExpandVolumes.Name
		return r != nil && (r.Advice == name || r.Upgrade != nil && r.Upgrade.Advice == name || r.Volume.ForkShortfall > 0 ||
			r.Etcd != nil && (r.Etcd.VolumeNearlyFull || IsNearQuota(r.Etcd.DBSize, c.NewVolumeQuota)))
	})
}

// QuotaAdvice names the settings that give the members at least this quota, and this memory limit unless that is zero. Both are in bytes.
func (c *Cluster) QuotaAdvice(quota, memory int64) advice.Advice {
	a, size, backend, limit := advice.RaiseQuota, "", "", ""
	needed, actual := etcdsettings.VolumeBytesForQuota(quota), c.SmallestPVCSize()
	cannotGrow := needed > actual && c.IsFormed() && slices.ContainsFunc(c.Members, func(m Member) bool { return m.PVC != nil && !m.PVC.Expandable })
	switch {
	case cannotGrow && quota <= c.Template.QuotaBytes: // The pending rollout brings it.
		cannotGrow = false
	case cannotGrow && quota <= min(actual, c.StorageSize)-etcdsettings.VolumeReserveBytes: // This leaves less room for a defragmentation.
		backend = FormatQuantity(quota)
	case cannotGrow:
		a = advice.MoveToLargerVolumes
		fallthrough
	default:
		if needed > c.StorageSize {
			size = FormatQuantity(needed)
		}
		if c.QuotaFollowsVolume && quota > etcdsettings.AdvisedQuotaBytes || !c.QuotaFollowsVolume && quota > c.NewVolumeQuota {
			backend = FormatQuantity(quota)
		}
	}
	if memory > 0 {
		limit = FormatQuantity(memory)
	}
	return a.With("size", size, "quota", backend, "memory", limit).If(size+backend+limit != "" || cannotGrow)
}
