package simcluster

import (
	"context"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Nodes runs the members in the pods of a Workload.
type Nodes interface {
	// Schedule returns the name of an existing Node for the pod of an ordinal.
	Schedule(ordinal int) string
	// StartPod is called for a new pod, which has no status yet. A PVC with a new UID has an empty volume.
	StartPod(ordinal int, pod *corev1.Pod, pvc *corev1.PersistentVolumeClaim)
	// StopPod is called for a pod that SyncPods has removed.
	StopPod(ordinal int, pod *corev1.Pod)
}

// SyncPods does the work of the StatefulSet controller with the update strategy OnDelete, and reports whether there was
// any. It removes the pods that are terminating or surplus, releases their terminating PVCs, and creates what is missing.
func (w Workload) SyncPods(ctx context.Context, nodes Nodes) (changed bool, err error) {
	sts := &appsv1.StatefulSet{}
	if err := w.Client.Get(ctx, w.Key, sts); err != nil {
		return false, err
	}
	replicas := int(*sts.Spec.Replicas)

	hasPod, removedPods, err := w.removePods(ctx, replicas, nodes)
	if err != nil {
		return false, err
	}
	pvcs, releasedPVCs, err := w.releasePVCs(ctx, hasPod)
	if err != nil {
		return false, err
	}
	changed = removedPods || releasedPVCs

	for ordinal := range replicas {
		if hasPod[ordinal] {
			continue
		}
		if err := w.createPod(ctx, sts, ordinal, pvcs[pvcName(sts, ordinal)], nodes); err != nil {
			return false, err
		}
		changed = true
	}
	return changed, nil
}

// removePods removes the pods that are terminating or surplus, and returns the ordinals of the others.
func (w Workload) removePods(ctx context.Context, replicas int, nodes Nodes) (hasPod map[int]bool, changed bool, err error) {
	pods := &corev1.PodList{}
	if err := w.listMembers(ctx, w.Client, pods); err != nil {
		return nil, false, err
	}

	hasPod = map[int]bool{}
	for _, pod := range pods.Items {
		ordinal := parseOrdinal(pod.Name)
		if pod.DeletionTimestamp == nil && ordinal < replicas {
			hasPod[ordinal] = true
			continue
		}
		if err := w.Client.Delete(ctx, &pod, client.GracePeriodSeconds(0)); client.IgnoreNotFound(err) != nil {
			return nil, false, err
		}
		nodes.StopPod(ordinal, &pod)
		changed = true
	}
	return hasPod, changed, nil
}

// releasePVCs removes the finalizers of the terminating PVCs that no pod uses, and returns the other PVCs by name.
func (w Workload) releasePVCs(ctx context.Context, hasPod map[int]bool) (kept map[string]*corev1.PersistentVolumeClaim, changed bool, err error) {
	pvcs := &corev1.PersistentVolumeClaimList{}
	if err := w.listMembers(ctx, w.Client, pvcs); err != nil {
		return nil, false, err
	}

	kept = map[string]*corev1.PersistentVolumeClaim{}
	for _, pvc := range pvcs.Items {
		if pvc.DeletionTimestamp == nil || hasPod[parseOrdinal(pvc.Name)] {
			kept[pvc.Name] = &pvc
			continue
		}
		pvc.Finalizers = nil
		if err := w.Client.Update(ctx, &pvc); err != nil {
			return nil, false, err
		}
		changed = true
	}
	return kept, changed, nil
}

// createPod creates a scheduled pod. If pvc is nil, the pod gets a new one.
func (w Workload) createPod(ctx context.Context, sts *appsv1.StatefulSet, ordinal int, pvc *corev1.PersistentVolumeClaim, nodes Nodes) error {
	if pvc == nil {
		pvc = NewPVC(sts, ordinal)
		if err := w.ProvisionPVC(ctx, pvc); err != nil {
			return err
		}
	}

	pod := NewPod(sts, ordinal)
	pod.Spec.NodeName = nodes.Schedule(ordinal)
	if err := w.Client.Create(ctx, pod); err != nil {
		return err
	}
	nodes.StartPod(ordinal, pod, pvc)
	return nil
}

// ProvisionPVC creates and binds a PVC. It names no PersistentVolume, because a missing one is evidence of a loss.
func (w Workload) ProvisionPVC(ctx context.Context, pvc *corev1.PersistentVolumeClaim) error {
	if err := w.Client.Create(ctx, pvc); err != nil {
		return err
	}

	patch := client.MergeFrom(pvc.DeepCopy()) // An update could conflict with a write of the operator.
	pvc.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, AccessModes: pvc.Spec.AccessModes, Capacity: pvc.Spec.Resources.Requests}
	return w.Client.Status().Patch(ctx, pvc, patch)
}

// SyncOwners orphans the pods of a deleted StatefulSet and completes its deletion, as the garbage collector does, or lets
// its successor adopt them. It reports whether a StatefulSet exists afterwards.
func (w Workload) SyncOwners(ctx context.Context) (exists bool, err error) {
	sts, pods := &appsv1.StatefulSet{}, &corev1.PodList{}
	if err := w.Client.Get(ctx, w.Key, sts); err == nil {
		exists = sts.DeletionTimestamp == nil
	} else if !apierrors.IsNotFound(err) {
		return false, err
	}
	if err := w.listMembers(ctx, w.Client, pods); err != nil {
		return false, err
	}

	var owners []metav1.OwnerReference
	if exists {
		owners = ownedBy(sts)
	}
	for _, pod := range pods.Items {
		if slices.EqualFunc(pod.OwnerReferences, owners, func(a, b metav1.OwnerReference) bool { return a.UID == b.UID }) {
			continue
		}
		pod.OwnerReferences = owners
		if err := w.Client.Update(ctx, &pod); err != nil {
			return false, err
		}
	}

	if sts.DeletionTimestamp == nil {
		return exists, nil
	}
	sts.Finalizers = nil
	return false, w.Client.Update(ctx, sts)
}

// parseOrdinal returns the number at the end of the name of a pod or a PVC.
func parseOrdinal(name string) int {
	ordinal, _ := strconv.Atoi(name[strings.LastIndex(name, "-")+1:])
	return ordinal
}
