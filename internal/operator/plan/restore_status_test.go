package plan

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// observeThirdTimeline returns a cluster that EtcdRestore "back" has forked at revision 500, and that has had 30 writes since.
func observeThirdTimeline() state.Observation {
	const firstRevision = 3_000_000_000_000
	report := &memberapi.Report{Member: "demo-0", Etcd: &memberapi.Etcd{Revision: firstRevision + 30}}
	report.Volume = memberapi.Volume{Contents: memberapi.ContentsData, Authorization: &memberapi.Authorization{ClusterID: 3, Formed: true}}
	report.Volume.Authorization.Timeline = timeline.Record{
		ID: 3, Lineage: 1, Ancestors: []etcd.ClusterID{2, 1}, ForkRevision: 500, FirstRevision: firstRevision,
		Request: timeline.Request{Kind: "EtcdRestore", Name: "back", UID: "original"},
	}
	o := state.Observation{Record: state.Record{ClusterID: 3}, Members: []state.Member{{Name: "demo-0", Agent: report}}}
	o.Etcd.QuorumReadOK, o.Etcd.ClusterID = true, 3
	return o
}

// TestRestoreWithoutRecord verifies what an EtcdRestore says if only the volumes remember the cluster's restores.
func TestRestoreWithoutRecord(t *testing.T) {
	for _, c := range []struct {
		request state.RestoreRequest
		reason  reason.Reason
		message string
	}{
		{state.RestoreRequest{Name: "back", UID: "original", ReplacesClusterID: 2}, reason.Complete, "serves the restored data"},
		{state.RestoreRequest{Name: "back", UID: "copy", ReplacesClusterID: 2}, reason.AlreadyRestored, "cluster ID from 2 to 3"},
		{state.RestoreRequest{Name: "older", UID: "copy", ReplacesClusterID: 1}, reason.ClusterIDMismatch, "already replaced the cluster ID 1"},
		{state.RestoreRequest{Name: "back", UID: "copy", ReplacesClusterID: 9}, reason.ClusterIDMismatch, "is 9, but the cluster has the ID 3"},
	} {
		got := RestoreRefusal(new(observeThirdTimeline()), &c.request)
		if got == nil || got.Reason != c.reason || got.Failed == got.Complete || !strings.Contains(got.Message.String(), c.message) {
			t.Errorf("got %+v, want %s: %s", got, c.reason, c.message)
		}
		if got := RestoreRefusal(&state.Observation{Record: state.Record{ClusterID: 3}}, &c.request); got == nil || got.Failed {
			t.Errorf("before any member has started: %+v", got)
		}
	}
}
