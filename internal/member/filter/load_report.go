package filter

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/filter/activity"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// ReadLoad serves load.Method. Every user learns the totals of the others, as from the metrics. Without the role root, it learns only
// its own addresses and space, and the prefixes that it may read as a whole.
func (f *Filter) ReadLoad(ctx context.Context) (load.Report, error) {
	c := f.identify(ctx, load.Method)
	if c.Refusal != nil {
		return load.Report{}, c.Refusal
	}

	mayKnow := func(user string) bool { return c.IsRoot || user == c.Name }
	mayRead := func(prefix []byte) bool {
		return c.IsRoot || f.Auth.RequireRead(c.Name, etcdrpc.PrefixRange(prefix)) == nil
	}
	report := f.activity.Report(time.Now(), f.visitWatches, activity.Viewer{SeesAddressesOf: mayKnow, MayRead: mayRead})

	space, err := f.ListSpace()
	report.Space = slices.DeleteFunc(space, func(s load.Space) bool { return !mayKnow(s.User) })
	return report, err
}

// visitWatches yields an entry for each open watch.
func (f *Filter) visitWatches(yield func(activity.Entry) bool) {
	for key := range f.streams.Range {
		s := key.(*stream)
		if s.opening.method != etcdrpc.WatchMethod {
			continue
		}

		s.mu.Lock()
		reads := slices.Collect(maps.Values(s.reads))
		s.mu.Unlock()

		for _, read := range reads {
			if !yield(activity.Entry{Client: s.opening.client(), Prefix: activity.PrefixOf(read.keys), Figures: load.Figures{Watches: 1}}) {
				return
			}
		}
	}
}
