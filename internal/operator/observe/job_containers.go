package observe

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/resource"
)

// JobPod is a pod of one of Quorate's Jobs, judged only by Quorate's own containers.
type JobPod struct {
	*corev1.Pod
	// OwnPhase is the phase of Quorate's containers.
	OwnPhase corev1.PodPhase
	// Result is what they have reported, or nil.
	Result *backupformat.Result
	own    []string
}

func newJobPod(job *batchv1.Job, pod *corev1.Pod) JobPod {
	p := JobPod{Pod: pod, own: resource.OwnContainers(job)}
	p.OwnPhase = podstatus.Phase(pod, p.own...)
	switch p.OwnPhase {
	case corev1.PodSucceeded:
		p.Result = p.decodeSuccess()
	case corev1.PodFailed:
		p.Result = p.decodeFailure()
	}
	return p
}

// HidesSuccess reports whether Quorate's containers have succeeded, but a sidecar keeps Kubernetes from seeing that.
// Native sidecars do not, because the kubelet stops them and ignores their exit codes.
func (p JobPod) HidesSuccess() bool {
	return p.OwnPhase == corev1.PodSucceeded && p.Status.Phase != corev1.PodSucceeded && len(p.Spec.Containers) > len(p.own)
}

// HidesFailure reports whether one of Quorate's containers has failed, but another container keeps the pod active.
func (p JobPod) HidesFailure() bool {
	return p.OwnPhase == corev1.PodFailed && !IsPodFinished(p.Pod) && p.DeletionTimestamp == nil &&
		slices.ContainsFunc(p.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.State.Terminated == nil })
}

func (p JobPod) decodeSuccess() *backupformat.Result {
	if terminated := podstatus.Container(p.Pod, p.own[0]).State.Terminated; terminated != nil {
		if r, err := backupformat.DecodeResult([]byte(terminated.Message)); err == nil && r.Reason == "" {
			return &r
		}
	}
	return nil
}

// decodeFailure returns the cause of a failure, or nil. An interruption is the cause only if there is no other,
// because a pod is stopped when one container has failed.
func (p JobPod) decodeFailure() *backupformat.Result {
	if eviction := backuppod.ExplainEviction(p.Pod); eviction != nil {
		return eviction
	}

	var interrupted *backupformat.Result
	for _, name := range p.own {
		terminated := podstatus.Container(p.Pod, name).State.Terminated
		if terminated == nil || terminated.ExitCode == 0 {
			continue
		}
		r, err := backupformat.DecodeResult([]byte(terminated.Message))
		switch {
		case err != nil:
			return &backupformat.Result{
				Message: fmt.Sprintf("container %s ended with code %d (%s) and left no message", name, terminated.ExitCode, terminated.Reason),
				Advice:  []string{cmp.Or(advice.RaiseJobMemory.If(terminated.Reason == "OOMKilled"), advice.InspectJob).Name},
			}
		case r.Reason != backupformat.Interrupted:
			return &r
		}
		interrupted = cmp.Or(interrupted, &r)
	}
	if blocker, failed := podstatus.Blocker(p.Pod, p.own[0]); failed {
		return &backupformat.Result{Message: blocker, Advice: []string{advice.FixInjectedContainer.Name}}
	}
	return interrupted
}

// diagnoseUnstopped returns a problem if the pod is still active long after one of Quorate's containers has failed.
func (p JobPod) diagnoseUnstopped(now time.Time) (string, []advice.Advice) {
	for _, name := range p.own {
		if t := podstatus.Container(p.Pod, name).State.Terminated; t != nil && t.ExitCode != 0 && now.Sub(t.FinishedAt.Time) >= sidecarGracePeriod {
			return fmt.Sprintf("container %s has failed, but the other containers of pod %q were not stopped", name, p.Name),
				[]advice.Advice{advice.DeleteJobPod.With("pod", p.Name)}
		}
	}
	return "", nil
}
