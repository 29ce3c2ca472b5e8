//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// deletePod deletes a pod and waits until its replacement is ready.
func (ns *namespace) deletePod(name string, options ...client.DeleteOption) {
	ns.t.Helper()
	old := ns.pod(name)
	ns.remove(&corev1.Pod{Name: name}, options...)
	ns.waitForNewPod(name, old.UID)
}

// waitForNewPod waits until the pod has a new UID and is ready.
func (ns *namespace) waitForNewPod(name string, oldUID types.UID) {
	ns.t.Helper()
	ns.waitForPod(name, "is re-created and ready", func(p *corev1.Pod) error {
		if p.UID == oldUID {
			return fmt.Errorf("it is still the old one")
		}
		return checkPodReady(p)
	})
}

func (ns *namespace) pod(name string) *corev1.Pod {
	ns.t.Helper()
	p := &corev1.Pod{}
	ns.read(name, p)
	return p
}

// waitForPod waits until check accepts the pod, and returns it.
func (ns *namespace) waitForPod(name, description string, check func(*corev1.Pod) error) *corev1.Pod {
	ns.t.Helper()
	p := &corev1.Pod{}
	eventually(ns.t, longTimeout, "pod "+name+" "+description, func(ctx context.Context) error {
		p = &corev1.Pod{}
		if err := testEnv.Get(ctx, ns.key(name), p); err != nil {
			return err
		}
		if err := check(p); err != nil {
			return fmt.Errorf("%w (phase %s, containers %+v)", err, p.Status.Phase, p.Status.ContainerStatuses)
		}
		return nil
	})
	return p
}

func checkPodReady(p *corev1.Pod) error {
	if p.DeletionTimestamp != nil {
		return fmt.Errorf("it is being deleted")
	}
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
			return nil
		}
	}
	return fmt.Errorf("it is not ready")
}

// podLog returns the pod's log so far.
func (ns *namespace) podLog(ctx context.Context, pod string) (string, error) {
	raw, err := testEnv.clientset.CoreV1().Pods(ns.name).GetLogs(pod, &corev1.PodLogOptions{}).DoRaw(ctx)
	return string(raw), err
}

// podFailure describes why a pod or one of its containers failed. It returns "" if there is no failure.
func podFailure(p *corev1.Pod) string {
	for _, c := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		if terminated := c.State.Terminated; terminated != nil && terminated.ExitCode != 0 {
			return fmt.Sprintf("container %s ended with %d (%s): %s", c.Name, terminated.ExitCode, terminated.Reason, terminated.Message)
		}
	}
	if p.Status.Phase == corev1.PodFailed {
		return p.Status.Reason + ": " + p.Status.Message
	}
	return ""
}
