package job

import (
	"context"
	"slices"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// inventory is the content of a store for one cluster, without the excluded backups and timelines.
type inventory struct {
	backups  candidates
	segments archive.Index
	// manifests counts the backups, and hasData reports whether there is data of any. Both include excluded backups.
	manifests int
	hasData   bool
}

func listArchive(ctx context.Context, st Store, cluster backupformat.Cluster) (archive.Index, error) {
	return ListSegments(ctx, st, backupformat.ArchiveDir(cluster.Namespace, cluster.Name))
}

// readInventory lists the segments before the backups, so that a running cluster's new gap is not seen without its base.
func (s Selector) readInventory(ctx context.Context, st Store, cluster backupformat.Cluster) (inventory, error) {
	segments, err := listArchive(ctx, st, cluster)
	if err != nil {
		return inventory{}, err
	}
	all, hasData, err := s.readDirectory(ctx, st, cluster)
	found := inventory{backups: all.without(s.Exclude), manifests: len(all), hasData: hasData}
	found.segments = slices.DeleteFunc(segments, func(n backupformat.SegmentName) bool { return slices.Contains(s.Exclude, n.Timeline.String()) })
	for _, run := range found.segments.Runs() {
		end := run.End()
		for i, c := range found.backups {
			if c.Timeline.ID == run[0].Timeline && end.After(c.lastSeen()) {
				found.backups[i].archivedUntil = end
			}
		}
	}
	return found, err
}

// periods returns a period for each usable backup. They may overlap, and are single moments without an archive.
func (found inventory) periods(exclude []string) (periods []backupformat.Period) {
	for _, c := range found.backups {
		if c.problem == nil {
			connected, _ := found.segments.Continue(c.Manifest, exclude)
			periods = append(periods, archive.PeriodOf(c.Manifest, connected))
		}
	}
	return periods
}

// checkNoTimelineWithoutBase fails if a timeline has no backup, and was archived after the selected one, which may be zero.
func (found inventory) checkNoTimelineWithoutBase(selected backupformat.Manifest) error {
	hasBase := map[etcd.ClusterID]bool{}
	for _, c := range found.backups {
		hasBase[c.Timeline.ID] = true
	}
	orphans := found.segments.Filter(func(n backupformat.SegmentName) bool { return !hasBase[n.Timeline] && n.Time.After(selected.CreatedAt) })
	if len(orphans) == 0 {
		return nil
	}
	id, outcome := orphans[0].Timeline, "give up its writes"
	if selected.Name != "" {
		connected, _ := found.segments.Continue(selected, nil)
		period := archive.PeriodOf(selected, connected)
		outcome += " and use the timeline that reaches " + describeMoment(period.To, period.LastRevision)
	}
	return backupformat.NotArchived.Errorf("timeline %s was archived until %s, but has no backup to start from. If its cluster still runs, back it up. To %s, %s",
		id, backupformat.FormatMoment(orphans.OfTimeline(id).End()), outcome, excludeAdvice([]string{id.String()}))
}
