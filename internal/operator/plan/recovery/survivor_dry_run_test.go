package recovery

import (
	"strings"
	"testing"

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
