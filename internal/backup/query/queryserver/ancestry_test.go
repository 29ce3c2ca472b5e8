package queryserver

import (
	"maps"
	"math"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// restoreInPlace returns the timeline that replaces another with the data of source, which is nil for a snapshot file.
func restoreInPlace(id etcd.ClusterID, replaced timeline.Record, source *timeline.Record, forkRevision int64) timeline.Record {
	return timeline.Origin{Parent: source, Replaces: replaced.WithSuperseded(), MinRevision: 1000 * int64(id)}.Begin(id, forkRevision)
}

func TestDiscardedWrites(t *testing.T) {
	const all = math.MaxInt64
	first, foreign := timeline.Origin{}.Begin(1, 0), timeline.Origin{}.Begin(9, 0)
	second, fromFile := restoreInPlace(2, first, &first, 50), restoreInPlace(2, first, nil, 50)
	cyclic := timeline.Record{ID: 2, Ancestors: []etcd.ClusterID{2, 1}, ForkRevision: 50}

	type lastKept = map[etcd.ClusterID]int64
	for _, c := range []struct {
		name       string
		current    timeline.Record
		withBackup []timeline.Record
		want       lastKept
	}{
		{"no restore", first, nil, lastKept{1: all}},
		{"one restore", second, []timeline.Record{first}, lastKept{1: 50, 2: all}},
		{"two in a row", restoreInPlace(3, second, &second, 2070), []timeline.Record{first, second}, lastKept{1: 50, 2: 2070, 3: all}},
		{"the first is undone", restoreInPlace(3, second, &first, 80), []timeline.Record{first, second}, lastKept{1: 80, 2: 0, 3: all}},
		{"a backup of another cluster", restoreInPlace(2, first, &foreign, 50), []timeline.Record{first}, lastKept{1: 0, 2: all}},
		{"a snapshot file", fromFile, []timeline.Record{first}, lastKept{1: 50, 2: all}},
		{"a backup after a file", restoreInPlace(3, fromFile, &fromFile, 2070), []timeline.Record{fromFile}, lastKept{1: 50, 2: 2070, 3: all}},
		{"the parent has no backup", restoreInPlace(3, second, &second, 2070), []timeline.Record{first}, lastKept{1: 2070, 2: 2070, 3: all}},
		{"a cycle in the store", restoreInPlace(3, second, &second, 2070), []timeline.Record{cyclic}, lastKept{1: 50, 2: 2070, 3: all}},
	} {
		a := &clusterArchive{Archive: query.Archive{
			Timelines: c.current.WithSuperseded(), Fork: query.Fork{Ancestors: c.current.Ancestors, Revision: c.current.ForkRevision},
		}}
		var l listing
		for _, record := range c.withBackup {
			l.backups = append(l.backups, backupformat.Manifest{Timeline: record})
		}

		got := lastKept{}
		for id := range c.want {
			got[id] = a.findLastKept(l, id)
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
