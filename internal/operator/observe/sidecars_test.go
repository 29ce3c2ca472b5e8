package observe

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

type containerStatuses = []corev1.ContainerStatus

func exitedContainer(name string, code int32, message string) corev1.ContainerStatus {
	return corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: message}}}
}

func runningContainer(name string) corev1.ContainerStatus {
	return corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
}

func waitingContainer(name, cause string) corev1.ContainerStatus {
	return corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: cause}}}
}

// TestOnlyOwnContainersDecide verifies the state, result and problem of a Job with two own containers and injected ones.
func TestOnlyOwnContainersDecide(t *testing.T) {
	const pending, running, failed = corev1.PodPending, corev1.PodRunning, corev1.PodFailed
	const interrupted = `{"reason":"Interrupted","message":"stopped"}`
	saved, proven := exitedContainer("save", 0, `{"manifest":{},"location":"ours"}`), exitedContainer("prove", 0, "")
	saving, proving, unpulled := runningContainer("save"), runningContainer("prove"), waitingContainer("proxy", "ErrImagePull")
	for name, c := range map[string]struct {
		phase            corev1.PodPhase
		init, containers containerStatuses
		succeeded        bool
		result, problem  string
	}{
		"no sidecar":              {running, nil, containerStatuses{saved, proven}, true, "ours", ""},
		"one of two has ended":    {running, nil, containerStatuses{saving, proven}, false, "", ""},
		"sidecar runs":            {running, nil, containerStatuses{runningContainer("proxy"), saved, proven}, true, "ours", ""},
		"sidecar fails":           {failed, nil, containerStatuses{exitedContainer("proxy", 3, ""), saved, proven}, true, "ours", ""},
		"sidecar fails early":     {running, nil, containerStatuses{exitedContainer("proxy", 3, ""), saving, proving}, false, "", ""},
		"sidecar has a result":    {running, nil, containerStatuses{saved, proven, exitedContainer("proxy", 0, `{"manifest":{}}`)}, true, "ours", ""},
		"sidecar never starts":    {pending, nil, containerStatuses{unpulled, saved, proven}, true, "ours", ""},
		"sidecar does not block":  {pending, nil, containerStatuses{unpulled, saving, proving}, false, "", ""},
		"native sidecar killed":   {corev1.PodSucceeded, containerStatuses{exitedContainer("native", 137, "")}, containerStatuses{saved, proven}, true, "ours", ""},
		"native sidecar blocks":   {pending, containerStatuses{runningContainer("native")}, nil, false, "", `"native" has not passed its startup probe`},
		"init container hangs":    {pending, containerStatuses{exitedContainer("a", 0, ""), runningContainer("b")}, nil, false, "", `"b" has not finished`},
		"init container no image": {pending, containerStatuses{unpulled}, nil, false, "", `"proxy" does not start (ErrImagePull)`},
		"init container fails":    {failed, containerStatuses{exitedContainer("a", 3, "")}, nil, false, `"a" ended with code 3`, ""},
		"hook blocks":             {pending, nil, containerStatuses{waitingContainer("proxy", "ContainerCreating")}, false, "", "postStart hook"},
		"pod is not stopped":      {running, nil, containerStatuses{exitedContainer("save", 1, `{"message":"full"}`), proving}, false, "full", "were not stopped"},
		"second container fails": {
			failed, nil, containerStatuses{exitedContainer("save", 1, interrupted), exitedContainer("prove", 137, "")}, false, "prove ended with code 137", "",
		},
	} {
		job := newSaveJob()
		job.Annotations["etcd.quorate.dev/containers"] = "save,prove"
		pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Spec: corev1.PodSpec{
			NodeName:       "node-1",
			InitContainers: []corev1.Container{{Name: "native", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}},
			Containers:     []corev1.Container{{Name: "proxy", Lifecycle: &corev1.Lifecycle{PostStart: &corev1.LifecycleHandler{}}}},
		}, Status: corev1.PodStatus{Phase: c.phase, InitContainerStatuses: c.init, ContainerStatuses: c.containers}}
		got := observeSaveJob(t, job, pod, newJobNode(corev1.ConditionTrue))
		result := got.Failure.Text
		if got.Result != nil {
			result = got.Result.Location
		}
		matches := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if (got.State == state.JobSucceeded) != c.succeeded || !matches(result, c.result) || !matches(got.PodProblem, c.problem) {
			t.Errorf("%s: state %s, result %q, problem %q", name, got.State, result, got.PodProblem)
		}
	}
}

// TestResultAnnotationAlone verifies that an annotation, which a user may set through a spec, completes no Job.
func TestResultAnnotationAlone(t *testing.T) {
	job := resource.CompletedJob(newSaveJob(), nil)
	job.Spec.Completions = new(int32(1))
	if got := observeSaveJob(t, job); got.State != state.JobRunning {
		t.Errorf("the Job is %s", got.State)
	}
}

// TestSidecarOfMember verifies that an injected container is named, and that its crashes do not count as the member's.
func TestSidecarOfMember(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{NodeName: "node-1"}}
	for _, pod.Status = range []corev1.PodStatus{
		{ContainerStatuses: containerStatuses{waitingContainer("proxy", "CrashLoopBackOff"), runningContainer(resource.ContainerName)}},
		{InitContainerStatuses: containerStatuses{runningContainer("proxy")}},
	} {
		problem, err := newTestObserver(nil, newJobNode(corev1.ConditionTrue)).diagnosePod(t.Context(), newCluster(), pod)
		if err != nil || problem == nil || problem.Reason != reason.SidecarFailed || !strings.Contains(problem.Message, `"proxy"`) {
			t.Errorf("%+v, %v", problem, err)
		}
	}
	pod.CreationTimestamp = metav1.NewTime(now)
	if problem := diagnoseSidecars(pod, now); problem != nil {
		t.Errorf("an init container that has just started is reported: %+v", problem)
	}
}
