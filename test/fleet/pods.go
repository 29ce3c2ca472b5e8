package fleet

import (
	"context"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

// refresh overwrites known, unless it is nil, if the cache has a newer version.
func refresh[T any, P interface {
	*T
	client.Object
}](ctx context.Context, cache client.Reader, known P) {
	cached := P(new(T))
	if known == nil || cache.Get(ctx, client.ObjectKeyFromObject(known), cached) != nil {
		return
	}
	if order, _ := resourceversion.CompareResourceVersion(cached.GetResourceVersion(), known.GetResourceVersion()); order > 0 {
		*known = *cached
	}
}

// finishDeletions removes a terminating pod, and then its PVC if that is terminating too.
func (c *Cluster) finishDeletions(ctx context.Context, _ *appsv1.StatefulSet, n int) error {
	w, m, api := &c.workload, c.members[n], c.fleet.Client
	if refresh(ctx, c.fleet.cache, w.pods[n]); w.pods[n] != nil && w.pods[n].DeletionTimestamp != nil {
		if err := api.Delete(ctx, w.pods[n], client.GracePeriodSeconds(0)); client.IgnoreNotFound(err) != nil {
			return err
		}
		w.pods[n], w.secret = nil, nil
		c.mu.Lock()
		m.stopProcess()
		c.stats.PodDeletions++
		c.mu.Unlock()
	}
	if w.pods[n] != nil || w.pvcs[n] == nil {
		return nil
	}
	pvc := &corev1.PersistentVolumeClaim{}
	if err := api.Get(ctx, client.ObjectKeyFromObject(w.pvcs[n]), pvc); err != nil || pvc.DeletionTimestamp == nil {
		return err
	}
	pvc.Finalizers = nil
	if err := api.Update(ctx, pvc); err != nil {
		return err
	}
	w.pvcs[n] = nil
	c.mu.Lock()
	defer c.mu.Unlock()
	m.volume, m.behavior = newVolume(), Healthy
	return nil
}

// createPVC creates and binds a missing PVC. It names no PersistentVolume, because a missing one is evidence of a loss.
func (c *Cluster) createPVC(ctx context.Context, sts *appsv1.StatefulSet, n int) error {
	w, m := &c.workload, c.members[n]
	if w.pvcs[n] == nil {
		pvc := sts.Spec.VolumeClaimTemplates[0].DeepCopy()
		pvc.Namespace, pvc.Name, pvc.Labels = sts.Namespace, pvc.Name+"-"+string(m.name), labels.Merge(pvc.Labels, sts.Spec.Selector.MatchLabels)
		c.mu.Lock()
		if m.id() != 0 { // The cluster was seeded.
			pvc.Annotations = labels.Merge(pvc.Annotations, labels.Set{v1alpha1.AnnotationFormed: c.raft.id.String(), v1alpha1.AnnotationMember: m.id().String()})
		}
		c.mu.Unlock()
		if err := c.fleet.Client.Create(ctx, pvc); err != nil {
			return err
		}
		w.pvcs[n] = pvc
	}
	if refresh(ctx, c.fleet.cache, w.pvcs[n]); w.pvcs[n].Status.Phase == corev1.ClaimBound {
		return nil
	}
	pvc := w.pvcs[n].DeepCopy()
	pvc.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, AccessModes: pvc.Spec.AccessModes, Capacity: pvc.Spec.Resources.Requests}
	if err := c.fleet.Client.Status().Update(ctx, pvc); err != nil {
		return err
	}
	w.pvcs[n] = pvc
	return nil
}

// createPod creates a missing pod, already scheduled.
func (c *Cluster) createPod(ctx context.Context, sts *appsv1.StatefulSet, n int) error {
	if c.workload.pods[n] != nil {
		return nil
	}
	template := sts.Spec.Template.DeepCopy()
	pod := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	pod.Namespace, pod.Name = sts.Namespace, string(c.members[n].name)
	pod.Labels[appsv1.StatefulSetPodNameLabel] = pod.Name
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(sts, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
	pod.Spec.NodeName, pod.Spec.Hostname, pod.Spec.Subdomain = c.members[n].node, pod.Name, sts.Spec.ServiceName
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: sts.Spec.VolumeClaimTemplates[0].Name, VolumeSource: corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: c.workload.pvcs[n].Name},
	}})
	if err := c.fleet.Client.Create(ctx, pod); err != nil {
		return err
	}
	c.workload.pods[n] = pod
	return nil
}

// syncProcess starts or stops a member, as its behavior demands.
func (c *Cluster) syncProcess(ctx context.Context, _ *appsv1.StatefulSet, n int) error {
	w, m := &c.workload, c.members[n]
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
	} else if m.server == nil {
		return m.startProcess(resource.PodVersion(w.pods[n]), w.secret)
	}
	return nil
}

// syncPodStatus reports a member's address and readiness.
func (c *Cluster) syncPodStatus(ctx context.Context, _ *appsv1.StatefulSet, n int) error {
	pod := c.workload.pods[n]
	c.mu.Lock()
	ready, wasReady := c.members[n].isReady(), resource.IsPodAvailable(pod)
	if wasReady && !ready {
		setIfZero(&c.stats.PodUnready)
	}
	c.mu.Unlock()
	if pod.Status.PodIP != "" && ready == wasReady {
		return nil
	}
	pod = pod.DeepCopy()
	pod.Status = buildPodStatus(pod, c.members[n].address, ready)
	if err := c.fleet.Client.Status().Update(ctx, pod); err != nil {
		return err
	}
	c.workload.pods[n] = pod
	return nil
}

// buildPodStatus also fills fields that the operator does not read, because they may take its memory.
func buildPodStatus(pod *corev1.Pod, address string, ready bool) corev1.PodStatus {
	container, started, readiness := pod.Spec.Containers[0], pod.CreationTimestamp, corev1.ConditionFalse
	if ready {
		readiness = corev1.ConditionTrue
	}
	var mounts []corev1.VolumeMountStatus
	for _, mount := range container.VolumeMounts {
		mounts = append(mounts, corev1.VolumeMountStatus{Name: mount.Name, MountPath: mount.MountPath, ReadOnly: mount.ReadOnly})
	}
	return corev1.PodStatus{
		Phase: corev1.PodRunning, PodIP: address, HostIP: "192.0.2.10", StartTime: &started, QOSClass: pod.Status.QOSClass,
		Conditions: []corev1.PodCondition{
			{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue, LastTransitionTime: started},
			{Type: corev1.PodInitialized, Status: corev1.ConditionTrue, LastTransitionTime: started},
			{Type: corev1.PodReady, Status: readiness, LastTransitionTime: metav1.Now()},
			{Type: corev1.ContainersReady, Status: readiness, LastTransitionTime: metav1.Now()},
			{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: started},
		},
		ContainerStatuses: []corev1.ContainerStatus{{
			Name: container.Name, Ready: ready, Started: new(true), State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}},
			Image: container.Image, ImageID: container.Image + "@sha256:" + strings.Repeat("0", 64), ContainerID: "containerd://" + string(pod.UID+pod.UID),
			Resources: &container.Resources, AllocatedResources: container.Resources.Requests, VolumeMounts: mounts,
		}},
	}
}

// completeValidators lets the pods that validate a changed spec succeed.
func (c *Cluster) completeValidators(ctx context.Context) error {
	pods := &corev1.PodList{}
	if err := c.fleet.cache.List(ctx, pods, client.InNamespace(c.Key.Namespace), client.MatchingLabels(resource.ValidatorSelector(c.Key.Name))); err != nil {
		return err
	}
	for _, pod := range pods.Items {
		if pod.Status.Phase == corev1.PodSucceeded {
			continue
		}
		pod.Status.Phase = corev1.PodSucceeded
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: resource.ContainerName, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Completed"}}},
		}
		if err := c.fleet.Client.Status().Update(ctx, &pod); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}
