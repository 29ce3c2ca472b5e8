package observe

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// crashMemory is how long the status reports a crash. The kubelet restarts a member at once, so its user would otherwise never learn of it.
const crashMemory = time.Hour

func wasOOMKilled(end *corev1.ContainerStateTerminated) bool {
	return end != nil && (end.Reason == "OOMKilled" || classify.IsOutOfMemory(end.Message))
}

// findLastCrash returns state.Member.LastCrash. pod may be nil.
func findLastCrash(c *v1alpha1.EtcdCluster, member string, pod *corev1.Pod, now time.Time) *state.Crash {
	last := recordedCrash(c, member)
	if seen := crashOf(pod); seen != nil && (last == nil || seen.Time > last.Time) {
		last = seen
	}

	if last == nil || now.Sub(time.Unix(last.Time, 0)) >= crashMemory {
		return nil
	}
	return last
}

// recordedCrash returns the crash that the status has for a member, or nil.
func recordedCrash(c *v1alpha1.EtcdCluster, member string) *state.Crash {
	for _, m := range c.Status.Members {
		if crash := m.LastCrash; m.Name == member && crash != nil {
			return &state.Crash{Time: crash.Time.Unix(), ExitCode: crash.ExitCode, OutOfMemory: crash.OutOfMemory, MemoryLimit: crash.MemoryLimitBytes}
		}
	}
	return nil
}

// crashOf returns the crash that ended the previous container of a pod, or nil.
func crashOf(pod *corev1.Pod) *state.Crash {
	if pod == nil {
		return nil
	}
	end := podstatus.Container(pod, resource.ContainerName).LastTerminationState.Terminated
	if end == nil {
		return nil
	}

	endedWithNode := end.Reason == "Unknown" || end.Reason == "ContainerStatusUnknown"
	if !wasOOMKilled(end) && (end.ExitCode == 0 || endedWithNode) {
		return nil
	}
	return &state.Crash{Time: end.FinishedAt.Unix(), ExitCode: end.ExitCode, OutOfMemory: wasOOMKilled(end), MemoryLimit: int64(memoryLimitOf(pod))}
}

// describeCrash returns state.Member.RecentCrash. pod is the member's current one.
func describeCrash(c *v1alpha1.EtcdCluster, pod *corev1.Pod, crash state.Crash) *state.Problem {
	limit := memoryLimitOf(pod)
	hasMoreMemory := crash.MemoryLimit > 0 && int64(limit) > crash.MemoryLimit
	seen := crashOf(pod)
	hasLog := seen != nil && seen.Time == crash.Time

	switch {
	case crash.OutOfMemory && hasMoreMemory:
		return newProblem(reason.PodCrashLooping, "its container ran out of memory. Its limit has been raised to "+formatMemory(limit)+" since")
	case crash.OutOfMemory:
		return describeOutOfMemory(c, pod, reason.PodCrashLooping)
	case !hasLog:
		return newProblem(reason.PodCrashLooping, fmt.Sprintf("its container ended with exit code %d. The kubelet no longer has that log", crash.ExitCode))
	}
	return newProblem(reason.PodCrashLooping, fmt.Sprintf("its container ended with exit code %d", crash.ExitCode), advice.ReadCrashLog.With("pod", pod.Name))
}
