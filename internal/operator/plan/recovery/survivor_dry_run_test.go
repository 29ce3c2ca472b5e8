package recovery

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestArchiveAheadOfSurvivor verifies that the archive is offered only if it has more than the survivor.
func TestArchiveAheadOfSurvivor(t *testing.T) {
	for lead, want := range map[int64]bool{-1: false, 0: false, 1: true} {
		report := &memberapi.Report{Etcd: &memberapi.Etcd{Revision: 30}, Archive: &memberapi.ArchiveStatus{Revision: 30 + lead}}
		o := state.Observation{Members: []state.Member{{Agent: report}}}
		if got := describeNewerArchive(state.NewCluster(state.Desired{}, o), o.Members); strings.Contains(got.String(), "survivor lacks") != want {
			t.Errorf("%d revisions ahead: %q", lead, got)
		}
	}
}

// TestDryRunAfterLateFinding verifies that a cluster which serves older data can be given a new timeline, and is told what that gives up.
func TestDryRunAfterLateFinding(t *testing.T) {
	finding := &memberapi.Finding{Kind: memberapi.FindingBehind, Witness: memberapi.WitnessStore, Revision: 11, NewestRevision: 31, Late: true}
	report := &memberapi.Report{Member: "demo-0", Etcd: &memberapi.Etcd{Revision: 12}}
	report.Volume = memberapi.Volume{
		Contents: memberapi.ContentsData, Authorization: &memberapi.Authorization{ClusterID: 3, Formed: true}, Provenance: &memberapi.Provenance{Finding: finding},
	}
	o := state.Observation{Record: state.Record{ClusterID: 3}, Members: []state.Member{{Name: "demo-0", Agent: report}}}
	o.Etcd.QuorumReadOK, o.Etcd.ClusterID = true, 3

	got := SurvivorDryRun(state.NewCluster(state.Desired{}, o), &state.RestoreRequest{FromSurvivor: true})
	if got.Reason != reason.DryRun || !strings.Contains(got.Message.String(), "revisions 12 to 31") {
		t.Errorf("got %s: %s", got.Reason, got.Message)
	}
}
