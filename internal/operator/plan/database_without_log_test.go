package plan

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestDryRunWithIntactDatabase verifies that a dry run does not announce the deletion of an intact database that the
// recovery would keep.
func TestDryRunWithIntactDatabase(t *testing.T) {
	t.Parallel()
	listed := etcd.Members{{ID: 1, PeerURLs: []string{"a"}}, {ID: 2, PeerURLs: []string{"b"}}}
	newMember := func(name string, id etcd.MemberID, report memberapi.Report) state.Member {
		report.Member = etcd.MemberName(name)
		report.Volume = memberapi.Volume{Contents: memberapi.ContentsData, Authorization: &memberapi.Authorization{ClusterID: 7, MemberID: id, Formed: true}}
		return state.Member{Name: report.Member, PeerURL: listed[id-1].PeerURLs[0], Pod: state.PodRunning, PVC: &state.PVC{Name: "data-" + name}, Agent: &report}
	}
	request := &state.RestoreRequest{Name: "back", FromSurvivor: true}
	observation := state.Observation{Record: state.Record{ClusterID: 7}, RestoreRequest: request, Members: []state.Member{
		newMember("demo-0", 1, memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{Revision: 9}, LocalMembers: listed}),
		newMember("demo-1", 2, memberapi.Report{
			State: memberapi.StateRefused, Reason: memberapi.ReasonCorruptWAL, Confirmed: true,
			Database: &memberapi.DatabasePosition{Index: 12, Revision: 11},
		}),
	}}
	const want = "If the database of demo-1 (revision 11) goes further than that log, the recovery stops there and deletes nothing."
	if got := DryRun(state.Desired{Replicas: 3}, observation).Message.String(); !strings.Contains(got, want) {
		t.Errorf("got message %q, want it to contain %q", got, want)
	}
}
