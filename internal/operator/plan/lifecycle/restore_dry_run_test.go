package lifecycle

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// observeThirdTimeline returns a cluster that was forked at revision 500, and that has had 30 writes since.
func observeThirdTimeline() state.Observation {
	const firstRevision = 3_000_000_000_000
	report := &memberapi.Report{Member: "demo-0", Etcd: &memberapi.Etcd{Revision: firstRevision + 30}}
	report.Volume = memberapi.Volume{Contents: memberapi.ContentsData, Authorization: &memberapi.Authorization{ClusterID: 3, Formed: true}}
	report.Volume.Authorization.Timeline = timeline.Record{
		ID: 3, Lineage: 1, Ancestors: []etcd.ClusterID{2, 1}, ForkRevision: 500, FirstRevision: firstRevision,
	}
	o := state.Observation{Record: state.Record{ClusterID: 3}, Members: []state.Member{{Name: "demo-0", Agent: report}}}
	o.Etcd.QuorumReadOK, o.Etcd.ClusterID = true, 3
	return o
}

// TestDescribeLoss verifies that the jump of revisions at a fork is never counted as lost writes.
func TestDescribeLoss(t *testing.T) {
	rewound, newest := observeThirdTimeline(), &state.RestoreRequest{BackupTimeline: 3, BackupRevision: 3_000_000_000_030}
	rewound.Record.Rewind = &state.Rewind{ClusterID: 3}
	if got := describeLoss(state.NewCluster(state.Desired{}, rewound), newest); !strings.Contains(got, "two histories") {
		t.Errorf("after a rewind: %q", got)
	}
	for want, request := range map[string]state.RestoreRequest{
		"lost: 20 revisions":   {BackupTimeline: 3, BackupRevision: 3_000_000_000_010},
		"lost: 130 revisions":  {BackupTimeline: 2, BackupRevision: 400},
		"lost: 30 revisions":   {BackupTimeline: 2, BackupRevision: 900},
		"another timeline (1)": {BackupTimeline: 1, BackupRevision: 7},
		"are behind it":        {BackupTimeline: 3, BackupRevision: 3_000_000_000_031},
		"lost (the members":    {},
	} {
		if got := describeLoss(state.NewCluster(state.Desired{}, observeThirdTimeline()), &request); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestDescribeLossToSuccessor verifies that a site which takes over again is told which of its writes the other site lacks.
func TestDescribeLossToSuccessor(t *testing.T) {
	for _, c := range []struct {
		want    string
		finding memberapi.Finding
	}{
		{"No write of this cluster", memberapi.Finding{Revision: 120, Successor: memberapi.Successor{Timeline: 4, ForkRevision: 120}}},
		{"revisions 111 to 120", memberapi.Finding{Revision: 120, Successor: memberapi.Successor{Timeline: 4, ForkRevision: 110}}},
		{"cannot be counted", memberapi.Finding{Revision: 120, Successor: memberapi.Successor{Timeline: 4, ForkRevision: 120}, Late: true}},
		{"cannot be counted", memberapi.Finding{Revision: 120, Successor: memberapi.Successor{Timeline: 5, ForkRevision: 120}}},
		{"cannot be counted", memberapi.Finding{Revision: 120, Successor: memberapi.Successor{Timeline: 4}}},
	} {
		o := observeThirdTimeline()
		c.finding.Kind = memberapi.FindingSuperseded
		o.Members[0].Agent.Volume.Provenance = &memberapi.Provenance{Finding: &c.finding}

		if got := describeLoss(state.NewCluster(state.Desired{}, o), &state.RestoreRequest{BackupTimeline: 4}); !strings.Contains(got, c.want) {
			t.Errorf("with %+v: got %q, want %q", c.finding, got, c.want)
		}
	}
}

// TestVerificationAdvice verifies that the advice names no Job and no EtcdRestore that the plugin deletes.
func TestVerificationAdvice(t *testing.T) {
	for _, verification := range []state.Verification{{State: state.JobFailed}, {State: state.JobRunning, PodProblem: "no node fits"}} {
		for _, fromPlugin := range []bool{false, true} {
			status := VerificationStatus(&state.Cluster{}, &state.RestoreRequest{FromPlugin: fromPlugin, Verification: verification})
			if strings.Contains(status.Message.String(), "delete") == fromPlugin {
				t.Errorf("from the plugin: %v: %s", fromPlugin, status.Message)
			}
		}
	}
}
