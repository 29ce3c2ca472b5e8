package plan

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func TestPatienceForADatabaseOfUnknownSize(t *testing.T) {
	loading := state.Member{Agent: &memberapi.Report{State: memberapi.StateStarting}}
	waiting := state.Member{Agent: &memberapi.Report{State: memberapi.StateWaiting}}
	running := state.Member{Agent: &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{DBSize: 50 << 20}}}
	for name, c := range map[string]struct {
		members []state.Member
		want    int64
	}{
		"a survivor forks":              {[]state.Member{loading, waiting}, 1938},
		"another member knows the size": {[]state.Member{loading, running}, 310},
		"no member loads a database":    {[]state.Member{waiting, {}}, 300},
	} {
		got := ProgressOf(state.Desired{NewVolumeQuota: 8 << 30}, state.Observation{Members: c.members}, decision.Decision{Outcome: decision.OutcomeWait})
		if got.PatienceSeconds != c.want {
			t.Errorf("%s: got %d s, want %d", name, got.PatienceSeconds, c.want)
		}
	}
}
