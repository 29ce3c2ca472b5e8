package queryserver

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/lib/etcd"
)

const (
	binCount = 96
	// maxEvents applies to backups and to the other events separately, so that backups cannot displace a gap.
	maxEvents = 500
)

func (a *clusterArchive) readActivity(ctx context.Context, interval query.Interval) (query.Activity, error) {
	l, err := a.list(ctx, time.Time{})
	if err != nil || len(l.chain) == 0 {
		return query.Activity{}, err
	}
	end := l.chain.end()
	interval = query.Interval{From: cmp.Or(interval.From, l.chain[0].Time), To: cmp.Or(interval.To, end.Time)}
	if interval.To.Sub(interval.From) < time.Minute {
		interval.From = interval.To.Add(-time.Minute)
	}
	events := append(selectEvents(l.chain.listBreaks(), interval), selectEvents(l.listBackups(a.Timelines), interval)...)
	return query.Activity{Interval: interval, Bins: l.chain.countRecords(interval), Events: events, End: end.Time, LastRevision: end.Last}, nil
}

func (c chain) countRecords(interval query.Interval) []query.Bin {
	bins, width := make([]query.Bin, binCount), interval.To.Sub(interval.From)/binCount
	var mostDeletes [binCount]int64
	for _, name := range c {
		if name.Time.Before(interval.From) || name.Time.After(interval.To) {
			continue
		}
		i := min(name.Time.Sub(interval.From)/width, binCount-1)
		bin := &bins[i]
		bin.Puts, bin.Deletes = bin.Puts+name.Puts, bin.Deletes+name.Deletes
		if bin.Last == 0 || name.Deletes > mostDeletes[i] {
			bin.After, bin.Last, mostDeletes[i] = name.After, name.Last, name.Deletes
		}
	}
	return bins
}

func (c chain) listBreaks() (events []query.Event) {
	for i := 1; i < len(c); i++ {
		switch between := (query.Interval{From: c[i-1].Time, To: c[i].Time}); {
		case c[i].Timeline != c[i-1].Timeline:
			if between.From.After(between.To) { // The parent kept running.
				between.From = between.To
			}
			events = append(events, query.Event{Interval: between, Kind: query.EventFork, Name: c[i].Timeline.String()})
		case c[i].After > c[i-1].Last:
			events = append(events, query.Event{Interval: between, Kind: query.EventGap})
		}
	}
	return events
}

func (l listing) listBackups(timelines []etcd.ClusterID) (events []query.Event) {
	for _, m := range slices.Backward(l.backups) {
		if slices.Contains(timelines, m.TimelineID()) {
			at := query.Interval{From: m.CreatedAt, To: m.CreatedAt}
			events = append(events, query.Event{Interval: at, Kind: query.EventBackup, Name: m.Name.Owner()})
		}
	}
	return events
}

// selectEvents returns the last maxEvents that touch the interval.
func selectEvents(events []query.Event, interval query.Interval) []query.Event {
	events = slices.DeleteFunc(events, func(e query.Event) bool { return e.To.Before(interval.From) || e.From.After(interval.To) })
	return events[max(0, len(events)-maxEvents):]
}
