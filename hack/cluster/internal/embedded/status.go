package embedded

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// now has the precision of the API, so that a stored status compares equal to the computed one.
func now() metav1.Time { return metav1.Now().Rfc3339Copy() }

func isTerminal(phase corev1.PodPhase) bool {
	return phase == corev1.PodSucceeded || phase == corev1.PodFailed
}

func isReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// initialStatuses returns the container statuses of a new worker. A container that is reported as running died with the previous daemon.
func initialStatuses(pod *corev1.Pod) map[string]corev1.ContainerStatus {
	statuses := map[string]corev1.ContainerStatus{}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		statuses[c.Name] = corev1.ContainerStatus{
			Name: c.Name, Image: c.Image, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}},
		}
	}
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if running := s.State.Running; running != nil {
			s.Ready = false
			s.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				ExitCode: 255, Reason: "Unknown", StartedAt: running.StartedAt, FinishedAt: now(),
			}}
		}
		statuses[s.Name] = s
	}
	return statuses
}

func (w *podWorker) setPhase(phase corev1.PodPhase) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.phase = phase
	w.notify()
}

func (w *podWorker) containerStatus(name string) corev1.ContainerStatus {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.containers[name]
}

func (w *podWorker) updateContainer(name string, change func(*corev1.ContainerStatus)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	status := w.containers[name]
	change(&status)
	w.containers[name] = status
	w.notify()
}

// setState replaces a container's state, and keeps a termination as its last state.
func setState(s *corev1.ContainerStatus, state corev1.ContainerState) {
	if s.State.Terminated != nil {
		s.LastTerminationState = s.State
	}
	s.State, s.Ready, s.Started = state, false, new(state.Running != nil)
}

func (w *podWorker) setWaiting(name, reason, message string) {
	w.updateContainer(name, func(s *corev1.ContainerStatus) {
		setState(s, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}})
	})
}

// status returns the pod's status with the fields that a kubelet owns brought up to date.
func (w *podWorker) status(pod *corev1.Pod) corev1.PodStatus {
	w.mu.Lock()
	defer w.mu.Unlock()
	status := *pod.Status.DeepCopy()
	status.Phase, status.StartTime = w.phase, cmp.Or(status.StartTime, new(now()))
	if w.ip != "" {
		status.PodIP, status.PodIPs = w.ip, []corev1.PodIP{{IP: w.ip}}
	}
	status.InitContainerStatuses, status.ContainerStatuses = nil, nil
	initialized, started, ready := true, true, true
	for _, c := range pod.Spec.InitContainers {
		s := w.containers[c.Name]
		s.Ready = s.State.Terminated != nil && s.State.Terminated.ExitCode == 0
		initialized = initialized && s.Ready
		status.InitContainerStatuses = append(status.InitContainerStatuses, s)
	}
	for _, c := range pod.Spec.Containers {
		s := w.containers[c.Name]
		started, ready = started && s.ContainerID != "", ready && s.Ready
		status.ContainerStatuses = append(status.ContainerStatuses, s)
	}
	if started && !isTerminal(status.Phase) {
		status.Phase = corev1.PodRunning
	}
	setCondition(&status, corev1.PodInitialized, initialized)
	setCondition(&status, corev1.ContainersReady, ready)
	setCondition(&status, corev1.PodReady, ready)
	return status
}

func setCondition(status *corev1.PodStatus, kind corev1.PodConditionType, value bool) {
	condition := corev1.PodCondition{Type: kind, Status: corev1.ConditionFalse, LastTransitionTime: now()}
	if value {
		condition.Status = corev1.ConditionTrue
	}
	i := slices.IndexFunc(status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind })
	if i < 0 {
		status.Conditions = append(status.Conditions, condition)
	} else if status.Conditions[i].Status != condition.Status {
		status.Conditions[i] = condition
	}
}
