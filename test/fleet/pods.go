package fleet

import (
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

// kubelets implements simcluster.Nodes for a cluster.
type kubelets struct{ cluster *Cluster }

func (k kubelets) Schedule(ordinal int) string { return k.cluster.members[ordinal].node }

// StartPod mounts the volume. The process starts in syncProcess, which also restarts it after a fault.
func (k kubelets) StartPod(ordinal int, _ *corev1.Pod, pvc *corev1.PersistentVolumeClaim) {
	c, m := k.cluster, k.cluster.members[ordinal]
	c.mu.Lock()
	defer c.mu.Unlock()

	if hasNewVolume := m.pvcUID != "" && m.pvcUID != pvc.UID; hasNewVolume {
		m.UpdateReport(func(r *memberapi.Report) { *r = newVolumeReport(m.name) })
		m.behavior = Healthy
	}
	m.pvcUID = pvc.UID
}

func (k kubelets) StopPod(ordinal int, _ *corev1.Pod) {
	c := k.cluster
	c.workload.secret = nil

	c.mu.Lock()
	defer c.mu.Unlock()
	c.members[ordinal].stopProcess()
	c.stats.PodDeletions++
}

// syncProcess starts or stops a member, as its behavior demands.
func (c *Cluster) syncProcess(ctx context.Context, m *member, pod *corev1.Pod) error {
	w := &c.workload
	if w.secret == nil {
		secret := &corev1.Secret{}
		if err := c.fleet.Client.Get(ctx, client.ObjectKey{Namespace: c.Key.Namespace, Name: pki.MemberTLS.SecretName(c.Key.Name)}, secret); err != nil {
			return err
		}
		w.secret = secret.Data
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	stop := m.behavior == Stopped
	if m.behavior == Flapping {
		stop = time.Now().UnixNano()/int64(flapInterval)%2 == 0
		c.fleet.queue.AddAfter(c, flapInterval/2)
	}
	if stop {
		m.stopProcess()
	} else if !m.IsRunning() {
		return m.startProcess(resource.PodVersion(pod), w.secret)
	}
	return nil
}

// syncPodStatus reports a member's address and readiness, and updates pod.
func (c *Cluster) syncPodStatus(ctx context.Context, m *member, pod *corev1.Pod) error {
	c.mu.Lock()
	ready, wasReady := m.isReady(), resource.IsPodAvailable(pod)
	if wasReady && !ready {
		setIfZero(&c.stats.PodUnready)
	}
	c.mu.Unlock()

	if pod.Status.PodIP != "" && ready == wasReady {
		return nil
	}
	pod.Status = buildPodStatus(pod, m.Address, ready)
	return c.fleet.Client.Status().Update(ctx, pod)
}

// buildPodStatus also fills fields that the operator does not read, because they may take its memory.
func buildPodStatus(pod *corev1.Pod, address string, ready bool) corev1.PodStatus {
	status, started := simcluster.RunningPodStatus(address, ready), pod.CreationTimestamp
	status.HostIP, status.StartTime, status.QOSClass = "192.0.2.10", &started, pod.Status.QOSClass

	status.Conditions[0].LastTransitionTime = metav1.Now()
	status.Conditions = append(status.Conditions,
		corev1.PodCondition{Type: corev1.ContainersReady, Status: status.Conditions[0].Status, LastTransitionTime: metav1.Now()},
		corev1.PodCondition{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue, LastTransitionTime: started},
		corev1.PodCondition{Type: corev1.PodInitialized, Status: corev1.ConditionTrue, LastTransitionTime: started},
		corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: started},
	)

	container, s := pod.Spec.Containers[0], &status.ContainerStatuses[0]
	s.Ready, s.Started, s.State.Running.StartedAt = ready, new(true), started
	s.Image, s.ImageID, s.ContainerID = container.Image, container.Image+"@sha256:"+strings.Repeat("0", 64), "containerd://"+string(pod.UID+pod.UID)
	s.Resources, s.AllocatedResources = &container.Resources, container.Resources.Requests
	for _, mount := range container.VolumeMounts {
		s.VolumeMounts = append(s.VolumeMounts, corev1.VolumeMountStatus{Name: mount.Name, MountPath: mount.MountPath, ReadOnly: mount.ReadOnly})
	}
	return status
}
