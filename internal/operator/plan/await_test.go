package plan

import (
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Quorate deletes the pod of a member to check its data again. Its agent answers until it has ended.
func TestRefusalOfAnEndingPodStallsNothing(t *testing.T) {
	for pod, want := range map[state.PodState]Outcome{state.PodRunning: OutcomeBlocked, state.PodTerminating: OutcomeWait} {
		m := state.Member{Pod: pod, Agent: &memberapi.Report{State: memberapi.StateRefused}}
		if got := await([]state.Member{m}, reason.MemberNotReady, "").Outcome; got != want {
			t.Errorf("its pod is %s: %s, want %s", pod, got, want)
		}
	}
}
