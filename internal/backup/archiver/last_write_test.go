package archiver

import (
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// stopWrites returns once all members know the last revision, and agree on it.
func (f *fixture) stopWrites() (last memberapi.WriteStop) {
	f.t.Helper()
	f.await("the last revision", func() bool {
		stops := map[memberapi.WriteStop]bool{}
		for _, host := range f.Hosts {
			agent, err := f.Connect("operator", host)
			must(f.t, err)
			report, err := agent.StopWrites(f.t.Context(), memberapi.StopWritesRequest{ValidForMillis: memberapi.MaxWriteStop.Milliseconds()})
			agent.Close()
			must(f.t, err)

			last = memberapi.WriteStop{Revision: report.Etcd.WriteStop.Revision, Auth: report.Etcd.WriteStop.Auth}
			stops[last] = true
		}
		return len(stops) == 1 && last.Revision > 0
	})
	return last
}

// TestHibernation verifies that the archiver stores the last write and the last change of users once writes are stopped, long
// before its interval ends, and that it looks for its base again.
func TestHibernation(t *testing.T) {
	skipIfShort(t)
	f := newFixture(t, 3)
	f.options.Interval, f.options.InspectInterval = time.Hour, time.Hour
	f.start()
	f.awaitStatus("a segment without a base", func(s memberapi.ArchiveStatus) bool { return s.LacksBase && s.Revision > 0 })
	f.saveBase()

	var writers sync.WaitGroup
	acknowledged := make([]int64, 6)
	for i := range acknowledged {
		writers.Go(func() {
			for {
				response, err := f.Etcd.Put(t.Context(), "/last", "")
				if err != nil {
					return
				}
				acknowledged[i] = response.Header.Revision
			}
		})
	}
	f.await("writes", func() bool { return f.put(1) > 50 })
	_, err := f.Etcd.RoleAdd(t.Context(), "last")
	must(t, err)

	last := f.stopWrites()
	writers.Wait()
	f.awaitStatus("the last write", func(s memberapi.ArchiveStatus) bool {
		return s.Revision == last.Revision && s.Auth == last.Auth && !s.LacksBase
	})
	for _, revision := range acknowledged {
		if stored := f.segments().LastRevision(); stored < revision {
			t.Errorf("the archive ends at revision %d, and a write has %d", stored, revision)
		}
	}
}
