package decision

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestSuspectedLossWithoutPVC verifies that a replacement is offered for a suspected loss only if no new pod can confirm it.
func TestSuspectedLossWithoutPVC(t *testing.T) {
	m := state.Member{Pod: state.PodRunning, Agent: &memberapi.Report{State: memberapi.StateRefused, Reason: memberapi.ReasonSuspectedDataLoss}}
	if !isCuredByReplacement(m) {
		t.Error("no replacement is offered without a PVC")
	}
	if m.PVC = (&state.PVC{}); isCuredByReplacement(m) {
		t.Error("a replacement is offered although the pod will check its PVC again")
	}
}
