package plan

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestIncludes: a member that is stopped has what another one's database has applied only where that is proven.
func TestIncludes(t *testing.T) {
	t.Parallel()
	other := memberapi.DatabasePosition{Term: 5, Index: 100}
	for name, c := range map[string]struct {
		applied uint64
		log     *memberapi.LogPosition
		want    bool
	}{
		"it has applied as much":               {100, nil, true},
		"its log goes as far":                  {90, &memberapi.LogPosition{Term: 5, Index: 100}, true},
		"its log ends before":                  {90, &memberapi.LogPosition{Term: 5, Index: 99}, false},
		"its log ends in an earlier term":      {90, &memberapi.LogPosition{Term: 4, Index: 200}, false},
		"its log ends in a later term":         {90, &memberapi.LogPosition{Term: 6, Index: 200}, false},
		"and it has applied as much all alike": {100, &memberapi.LogPosition{Term: 6, Index: 200}, true},
		"its log cannot be read":               {90, nil, false},
	} {
		m := state.Member{Agent: &memberapi.Report{Log: c.log, Database: &memberapi.DatabasePosition{Index: c.applied}}}
		if got := m.HasEntriesThrough(other); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
		if m.Agent.Database = nil; c.applied < 100 && m.HasEntriesThrough(other) != c.want {
			t.Errorf("%s, and an older release tells it: %t", name, !c.want)
		}
	}
}

// TestPreviewOfAWholeDatabase: a dry run does not threaten with a deletion that is not going to happen.
func TestPreviewOfAWholeDatabase(t *testing.T) {
	t.Parallel()
	listed := etcd.Members{{ID: 1, PeerURLs: []string{"a"}}, {ID: 2, PeerURLs: []string{"b"}}}
	member := func(name string, id etcd.MemberID, r memberapi.Report) state.Member {
		r.Member = etcd.MemberName(name)
		r.Volume = memberapi.Volume{Contents: memberapi.ContentsData, Authorization: &memberapi.Authorization{ClusterID: 7, MemberID: id, Formed: true}}
		return state.Member{Name: r.Member, PeerURL: listed[id-1].PeerURLs[0], Pod: state.PodRunning, Claim: &state.Claim{Name: "data-" + name}, Agent: &r}
	}
	seen := state.Observation{Record: state.Record{ClusterID: 7}, RestoreRequest: &state.RestoreRequest{Name: "back", Survivor: true}, Members: []state.Member{
		member("demo-0", 1, memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Revision: 9}, Listed: listed}),
		member("demo-1", 2, memberapi.Report{State: memberapi.StateRefused, Reason: memberapi.ReasonCorruptWAL, Confirmed: true, Database: &memberapi.DatabasePosition{Index: 12, Revision: 11}}),
	}}
	const want = "If the database of demo-1 (revision 11) goes further than that log, the recovery stops there and deletes nothing."
	if got := DryRun(state.Desired{Replicas: 3}, seen).Message; !strings.Contains(got, want) {
		t.Errorf("it says %s", got)
	}
}
