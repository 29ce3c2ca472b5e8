package decision

import (
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestTerminatingPodDoesNotBlock verifies that an agent's refusal to start does not block the cluster while its pod
// terminates. Quorate deletes a pod to check its data again, and the agent keeps answering until it exits.
func TestTerminatingPodDoesNotBlock(t *testing.T) {
	for pod, want := range map[state.PodState]Outcome{state.PodRunning: OutcomeBlocked, state.PodTerminating: OutcomeWait} {
		m := state.Member{Pod: pod, Agent: &memberapi.Report{State: memberapi.StateRefused}}
		if got := AwaitMembers([]state.Member{m}, reason.MemberNotReady, "").Outcome; got != want {
			t.Errorf("pod %s: got outcome %s, want %s", pod, got, want)
		}
	}
}
