package state

import (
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
	var latest *memberapi.ArchiveStatus
	for i := range o.Members {
		if agent := o.Members[i].Agent; agent != nil && agent.Archive != nil && (latest == nil || agent.Archive.AgeMillis < latest.AgeMillis) {
			latest = agent.Archive
		}
	}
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
