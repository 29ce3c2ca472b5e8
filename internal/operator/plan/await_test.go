package plan

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// Quorate deletes the pod of a member to check its data again. Its agent answers until it has ended.
func TestRefusalOfAnEndingPodStallsNothing(t *testing.T) {
	for pod, want := range map[PodState]Outcome{PodRunning: OutcomeBlocked, PodTerminating: OutcomeWait} {
		m := Member{Pod: pod, Agent: &memberapi.Report{State: memberapi.StateRefused}}
		if got := await([]Member{m}, ReasonMemberNotReady, "").Outcome; got != want {
			t.Errorf("its pod is %s: %s, want %s", pod, got, want)
		}
	}
}
