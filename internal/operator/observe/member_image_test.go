package observe

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestImageValidator verifies that no pod keeps a validation undecided, and that none is replaced in a loop.
func TestImageValidator(t *testing.T) {
	t.Parallel()
	exited := func(code int32) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: "member: unknown\x1bformat"}}
	}
	for name, tc := range map[string]struct {
		container corev1.ContainerState
		age       time.Duration
		want      state.Validation
		message   string
		isNeeded  bool
	}{
		"starting":        {corev1.ContainerState{}, time.Minute, state.ValidationRunning, "", true},
		"stuck":           {corev1.ContainerState{}, time.Hour, state.ValidationFailed, "does not finish", true},
		"passed late":     {exited(0), time.Hour, state.ValidationPassed, "", true},
		"rejected":        {exited(1), time.Hour, state.ValidationFailed, "unknown format", true},
		"killed":          {exited(137), time.Minute, state.ValidationFailed, "without a result", true},
		"killed long ago": {exited(137), time.Hour, state.ValidationFailed, "without a result", false},
	} {
		pod, image := &corev1.Pod{}, state.MemberImage{}
		pod.CreationTimestamp = metav1.NewTime(now.Add(-tc.age))
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: resource.ContainerName, State: tc.container}}
		isNeeded := (&Observer{Now: func() time.Time { return now }}).observeImageValidator(newCluster(), pod, &image)
		if isNeeded != tc.isNeeded || image.Validation != tc.want || !strings.Contains(image.ValidationError, tc.message) {
			t.Errorf("%s: needed %t, %+v", name, isNeeded, image)
		}
	}
}

func TestVolumeFormatOfStoppedMembers(t *testing.T) {
	t.Parallel()
	running := state.Member{Agent: &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{}, VolumeFormat: 4}}
	for want, members := range map[int32][]state.Member{4: {running}, 5: {running, {}}} {
		if got := newestVolumeFormat(members, &v1alpha1.MemberImageRecord{VolumeFormat: 5}); got != want {
			t.Errorf("got format %d, want %d", got, want)
		}
	}
}
