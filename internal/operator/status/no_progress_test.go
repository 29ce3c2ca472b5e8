package status

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestMissingPodIsRetried verifies that a pod that stays missing without a known cause gets the command that makes Kubernetes try again.
func TestMissingPodIsRetried(t *testing.T) {
	for pod, want := range map[state.PodState]bool{state.PodAbsent: true, state.PodPending: false} {
		v := View{Decision: *decision.Wait(reason.MemberNotReady, "Waiting"), NoProgress: true, printer: diagnosis.NewPrinter("prod", "demo", nil)}
		v.Observation.Members, v.Observation.StatefulSetReplicas = []state.Member{{Name: "demo-0", Pod: pod}}, 1
		if got := stalledCondition(v, nil).Message; strings.Contains(got, "statefulset.apps demo retry=") != want {
			t.Errorf("the pod is %v: %s", pod, got)
		}
	}
}
