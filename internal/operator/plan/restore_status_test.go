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

// TestVerificationAdvice verifies that the advice names no Job and no EtcdRestore that the plugin deletes.
func TestVerificationAdvice(t *testing.T) {
	for _, verification := range []state.Verification{{State: state.JobFailed}, {State: state.JobRunning, PodProblem: "no node fits"}} {
		for _, fromPlugin := range []bool{false, true} {
			status := (&planner{}).verificationStatus(&state.RestoreRequest{FromPlugin: fromPlugin, Verification: verification})
			if strings.Contains(status.Message, "delete") == fromPlugin {
				t.Errorf("from the plugin: %v: %s", fromPlugin, status.Message)
			}
		}
	}
}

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
		{state.RestoreRequest{Name: "back", UID: "original", ReplacesTimeline: 2}, reason.Complete, "serves the restored data"},
		{state.RestoreRequest{Name: "back", UID: "copy", ReplacesTimeline: 2}, reason.AlreadyRestored, "replaced timeline 2 with 3"},
		{state.RestoreRequest{Name: "older", UID: "copy", ReplacesTimeline: 1}, reason.TimelineMismatch, "already replaced timeline 1"},
		{state.RestoreRequest{Name: "back", UID: "copy", ReplacesTimeline: 9}, reason.TimelineMismatch, "is 9, but the cluster is on timeline 3"},
	} {
		got := RestoreRefusal(new(observeThirdTimeline()), &c.request)
		if got == nil || got.Reason != c.reason || got.Failed == got.Complete || !strings.Contains(got.Message, c.message) {
			t.Errorf("got %+v, want %s: %s", got, c.reason, c.message)
		}
		if got := RestoreRefusal(&state.Observation{Record: state.Record{ClusterID: 3}}, &c.request); got == nil || got.Failed {
			t.Errorf("before any member has started: %+v", got)
		}
	}
}

// TestDescribeLoss verifies that the jump of revisions at a fork is never counted as lost writes.
func TestDescribeLoss(t *testing.T) {
	rewound, newest := observeThirdTimeline(), &state.RestoreRequest{BackupTimeline: 3, BackupRevision: 3_000_000_000_030}
	rewound.Record.Rewind = &state.Rewind{ClusterID: 3}
	if got := newPlanner(state.Desired{}, rewound).describeLoss(newest); !strings.Contains(got, "two histories") {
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
		if got := newPlanner(state.Desired{}, observeThirdTimeline()).describeLoss(&request); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestArchiveAheadOfSurvivor verifies that the archive is offered only if it has more than the survivor.
func TestArchiveAheadOfSurvivor(t *testing.T) {
	for lead, want := range map[int64]bool{-1: false, 0: false, 1: true} {
		o := observeThirdTimeline()
		report := o.Members[0].Agent
		report.Archive = &memberapi.ArchiveStatus{Revision: report.Etcd.Revision + lead}
		if got := newPlanner(state.Desired{}, o).describeNewerArchive(o.Members); strings.Contains(got, "survivor lacks") != want {
			t.Errorf("%d revisions ahead: %q", lead, got)
		}
	}
}
