package observe

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestVerdict: the member's container decides, whatever a webhook has put beside it.
func TestVerdict(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		phase     corev1.PodPhase
		container string
		code      int32
		want      state.Validation
	}{
		"accepted, and a sidecar goes on": {corev1.PodRunning, resource.ContainerName, 0, state.ValidationPassed},
		"refused, and a sidecar goes on":  {corev1.PodRunning, resource.ContainerName, refusedCode, state.ValidationFailed},
		"only the sidecar has ended":      {corev1.PodRunning, "proxy", 0, state.ValidationRuns},
		"killed":                          {corev1.PodFailed, resource.ContainerName, 137, ""},
		"evicted before it ran":           {corev1.PodFailed, "proxy", refusedCode, ""},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: c.phase, ContainerStatuses: []corev1.ContainerStatus{{
			Name: c.container, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: c.code}},
		}}}}
		if got, _ := verdict(pod); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// Go's runtime names the cause before its stack trace. The line above it has the value, which may be of a Secret.
func TestVerdictOfACrash(t *testing.T) {
	t.Parallel()
	end := &corev1.ContainerStateTerminated{
		ExitCode: crashedCode,
		Message:  "GOMEMLIMIT=secret\nfatal error: malformed GOMEMLIMIT\n\nruntime stack:\nruntime.rt0_go()\n\truntime/asm_amd64.s:373 +0x123\n",
	}
	pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
		Name: resource.ContainerName, State: corev1.ContainerState{Terminated: end},
	}}}}
	if _, got := verdict(pod); got != "malformed GOMEMLIMIT" {
		t.Errorf("it says %q", got)
	}
}
