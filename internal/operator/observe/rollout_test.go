package observe

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestValidationResult verifies that only the member container determines the result, regardless of injected sidecars.
func TestValidationResult(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		phase     corev1.PodPhase
		container string
		code      int32
		want      state.Validation
	}{
		"accepted, and a sidecar still runs": {corev1.PodRunning, resource.ContainerName, 0, state.ValidationPassed},
		"rejected, and a sidecar still runs": {corev1.PodRunning, resource.ContainerName, exitCodeRejected, state.ValidationFailed},
		"only the sidecar has ended":         {corev1.PodRunning, "proxy", 0, state.ValidationRunning},
		"killed":                             {corev1.PodFailed, resource.ContainerName, 137, ""},
		"evicted before it ran":              {corev1.PodFailed, "proxy", exitCodeRejected, ""},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Phase: c.phase, ContainerStatuses: []corev1.ContainerStatus{{
			Name: c.container, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: c.code}},
		}}}}
		if got, _ := readValidationResult(pod); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// TestValidationResultOfACrash verifies that only the Go runtime's "fatal error" line is reported. The line before it
// has the invalid value, which may come from a Secret.
func TestValidationResultOfACrash(t *testing.T) {
	t.Parallel()
	terminated := &corev1.ContainerStateTerminated{
		ExitCode: exitCodeRuntimeFatal,
		Message:  "GOMEMLIMIT=secret\nfatal error: malformed GOMEMLIMIT\n\nruntime stack:\nruntime.rt0_go()\n\truntime/asm_amd64.s:373 +0x123\n",
	}
	pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
		Name: resource.ContainerName, State: corev1.ContainerState{Terminated: terminated},
	}}}}
	if _, got := readValidationResult(pod); got != "malformed GOMEMLIMIT" {
		t.Errorf("got message %q", got)
	}
}
