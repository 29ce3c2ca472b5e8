package archive

import (
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// Retention decides which of a cluster's segments one schedule deletes.
type Retention struct {
	ScheduleUID string
	Series      backupformat.Series
	// Timeline is that of the running cluster. Segments of timelines that it does not supersede belong to another cluster.
	Timeline timeline.Record
	// KeepFor is how far back every moment stays restorable. If it is zero, the schedule no longer archives.
	KeepFor time.Duration
}

// SelectExpired returns the segments before the schedule's newest backup that is older than KeepFor. Other backups do not
// count, because the schedule does not keep them. Segments that the schedule does not maintain also stay as long as any
// backup can use them. backups is the sorted listing of the cluster's directory.
func (r Retention) SelectExpired(index Index, backups backupformat.Listing, now time.Time) (expired Index) {
	isOwn := func(id etcd.ClusterID) bool { return id == r.Timeline.ID || r.Timeline.Supersedes(id) }
	i := slices.IndexFunc(backups.Backups, func(m backupformat.Manifest) bool {
		return r.Series.Has(m.Name) && isOwn(m.Timeline.ID) && !m.CreatedAt.After(now.Add(-r.KeepFor))
	})
	if i < 0 {
		return nil
	}
	oldestBase := backups.Backups[i]
	for _, run := range index.Runs() {
		expired = append(expired, run.Filter(func(n backupformat.SegmentName) bool {
			switch {
			case !n.Time.Before(oldestBase.CreatedAt) || Follows(n, oldestBase):
				return false
			case n.ScheduleUID == r.ScheduleUID && r.KeepFor > 0 && isOwn(n.Timeline):
				return true
			}
			isUsable := slices.ContainsFunc(backups.Backups, func(m backupformat.Manifest) bool { return run[0].After <= m.Revision && Follows(n, m) })
			return (isOwn(n.Timeline) || n.ScheduleUID == r.ScheduleUID) && !isUsable && !backups.HasUnreadable
		})...)
	}
	return expired
}
