//go:build envtest

package controllers

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// TestDefragment verifies that a member is defragmented only if it has the observed ID and is not the leader.
func TestDefragment(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.wantRejected(action.Defragment{Name: "demo-0", ID: 0xa0}, "demo-0 leads")
	f.wantRejected(action.Defragment{Name: "demo-1", ID: 0xa2}, "demo-1")
	f.agents[1].UpdateReport(func(r *memberapi.Report) {
		e := *r.Etcd
		e.MemberID = 0xaf
		r.Etcd = &e
	})
	f.wantRejected(action.Defragment{Name: "demo-1", ID: 0xa1}, "does not run as a1")
	f.mustRunAction(action.Defragment{Name: "demo-2", ID: 0xa2})
	_, observed := f.observeCluster()
	for i, m := range observed.Observation.Members {
		if m.Agent.Etcd.Defragmenting != (i == 2) {
			t.Errorf("%s is defragmenting: %t", m.Name, m.Agent.Etcd.Defragmenting)
		}
	}
}

// TestCompactAndDisarm verifies that the actions compact etcd and disarm its NOSPACE alarms.
func TestCompactAndDisarm(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.mustRunAction(action.Compact{Revision: 5})
	f.mustRunAction(action.DisarmNoSpace{IDs: []etcd.MemberID{0xa0, 0xa2}})
	calls := f.etcd.Calls()
	for _, want := range []string{"Compact 5", "DisarmNoSpace a0", "DisarmNoSpace a2"} {
		if !slices.Contains(calls, want) {
			t.Errorf("the etcd calls are %v, want %s", calls, want)
		}
	}
}

// reportUsage makes all agents report a database with a quota of 100 MiB. Revision 3 divides its history.
func (f *clusterFixture) reportUsage(liveMiB, historyMiB, compacted int64) {
	for _, agent := range f.agents {
		agent.UpdateReport(func(r *memberapi.Report) {
			e := *r.Etcd
			e.DBSize, e.DBSizeInUse = (liveMiB+historyMiB)<<20, (liveMiB+historyMiB)<<20
			e.Quota, e.Compacted, e.Usage = 100<<20, compacted, &memberapi.Usage{
				Revision: e.Revision, LiveBytes: liveMiB << 20, HistoryBytes: historyMiB << 20,
				Steps: []memberapi.CompactionStep{{Revision: 3, FreedBytes: historyMiB << 19}},
			}
			r.Etcd = &e
		})
	}
}

// TestCompactionByDefault verifies that a compaction has one Event and writes only its intent, also while the measurement lags.
func TestCompactionByDefault(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.collectEvents()
	writes := f.writes.Load()
	f.reportUsage(1, 60, 0)
	f.reconcile(t, f.cluster)
	f.reportUsage(1, 60, 3)
	got := f.collectEvents()
	if !slices.Equal(got, []string{"Normal Compacting"}) || !slices.Contains(f.etcd.Calls(), "Compact 3") || f.writes.Load() != writes+1 {
		t.Errorf("got the Events %q, the calls %q, and %d writes", got, f.etcd.Calls(), f.writes.Load()-writes)
	}
}

// TestFailedCompaction verifies that a failed compaction lets the later rules run, the last of which report it.
func TestFailedCompaction(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.settle(t, f.cluster)
	f.reportUsage(1, 60, 0)
	f.etcd.Fail("Compact", fake.Before, errors.New("too many requests"))
	f.reconcile(t, f.cluster)
	if got := fmt.Sprint(f.settle(t, f.cluster).Status.Conditions); !strings.Contains(got, "but that failed: too many requests") {
		t.Errorf("the conditions are %s", got)
	}
}

// TestKeysAboveQuotaAreNotReady has the state after a restore into a smaller quota, before any write has raised an alarm.
func TestKeysAboveQuotaAreNotReady(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.reportUsage(122, 0, 0)
	f.settle(t, f.cluster)
	wantCondition(t, getCluster(t, f.cluster).Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, "NoSpace", "etcd refuses writes")
}

// TestNearlyFullDatabaseWarnsOnce verifies that further growth causes neither an Event nor a write.
func TestNearlyFullDatabaseWarnsOnce(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.collectEvents()
	f.reportUsage(75, 1, 0)
	f.settle(t, f.cluster)
	writes := f.writes.Load()
	f.reportUsage(85, 2, 0)
	if got := f.collectEvents(); !slices.Equal(got, []string{"Warning DatabaseNearlyFull"}) || f.writes.Load() != writes {
		t.Errorf("got the Events %q, and %d more writes", got, f.writes.Load()-writes)
	}
}
