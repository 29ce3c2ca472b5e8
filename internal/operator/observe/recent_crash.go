package observe

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// crashMemory is how long the status reports a crash. The kubelet restarts a member at once, so its user would otherwise never learn of it.
const crashMemory = time.Hour

func wasOOMKilled(end *corev1.ContainerStateTerminated) bool {
	return end != nil && (end.Reason == "OOMKilled" || classify.IsOutOfMemory(end.Message))
}

// findRecentCrash returns state.Member.RecentCrash. agent may be nil.
func findRecentCrash(c *v1alpha1.EtcdCluster, pod *corev1.Pod, agent *memberapi.Report, now time.Time) *state.Problem {
	end := podstatus.Container(pod, resource.ContainerName).LastTerminationState.Terminated
	if end == nil || now.Sub(end.FinishedAt.Time) >= crashMemory {
		return nil
	}

	// An in-place resize keeps the pod, and with it this status. The kernel rounds a limit down to whole pages.
	const rounding = 1 << 20
	hasMoreMemory := agent != nil && agent.StartMemoryLimit > 0 && memoryLimitOf(pod) > float64(agent.StartMemoryLimit+rounding)
	endedWithNode := end.Reason == "Unknown" || end.Reason == "ContainerStatusUnknown"

	switch {
	case wasOOMKilled(end) && hasMoreMemory:
		return newProblem(reason.PodCrashLooping, "its container ran out of memory. Its limit has been raised to "+formatMemory(memoryLimitOf(pod))+" since")
	case wasOOMKilled(end):
		return describeOutOfMemory(c, pod, reason.PodCrashLooping)
	case end.ExitCode == 0 || endedWithNode:
		return nil
	}
	return newProblem(reason.PodCrashLooping, fmt.Sprintf("its container ended with exit code %d", end.ExitCode), advice.ReadCrashLog.With("pod", pod.Name))
}
