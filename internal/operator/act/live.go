package act

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/resource"
)

// getLive reads an object from the API server, and reports whether it exists.
func (a *Actor) getLive(ctx context.Context, key client.ObjectKey, into client.Object) (bool, error) {
	err := a.APIReader.Get(ctx, key, into)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read %s %s: %w", resource.KindOf(into), key.Name, err)
	}
	return true, nil
}

// getLivePod reads a member's pod from the API server. It returns nil if there is none, and an error if it is not the
// observed pod, because a new pod with the same name may run a different member.
func (a *Actor) getLivePod(ctx context.Context, s *Scope, name etcd.MemberName) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	found, err := a.getLive(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: string(name)}, pod)
	if err != nil || !found {
		return nil, err
	}
	if observed := s.Pods[name]; observed == nil || observed.UID != pod.UID {
		return nil, fmt.Errorf("pod %q is not the one that was seen", name)
	}
	return pod, nil
}

// getLivePVC reads a member's PVC from the API server. It returns nil if there is none, and an error if it is not the
// observed PVC, because a new PVC with the same name has a different volume.
func (a *Actor) getLivePVC(ctx context.Context, s *Scope, name etcd.MemberName) (*corev1.PersistentVolumeClaim, error) {
	key := client.ObjectKey{Namespace: s.Cluster.Namespace, Name: resource.PVCName(resource.Epoch(s.Cluster), etcd.PodName(name))}
	pvc := &corev1.PersistentVolumeClaim{}
	found, err := a.getLive(ctx, key, pvc)
	if err != nil || !found {
		return nil, err
	}
	if observed := s.PVCs[name]; observed == nil || observed.UID != pvc.UID {
		return nil, fmt.Errorf("claim %s is not the one that was seen", key.Name)
	}
	return pvc, nil
}

// getLiveStatefulSet reads the cluster's StatefulSet from the API server. It fails if that is missing, terminating or
// not controlled by the cluster.
func (a *Actor) getLiveStatefulSet(ctx context.Context, s *Scope) (*appsv1.StatefulSet, error) {
	sts := &appsv1.StatefulSet{}
	found, err := a.getLive(ctx, client.ObjectKeyFromObject(s.Cluster), sts)
	if err != nil {
		return nil, err
	}
	if !found || !metav1.IsControlledBy(sts, s.Cluster) || sts.DeletionTimestamp != nil {
		return nil, fmt.Errorf("the cluster has no StatefulSet at the moment")
	}
	return sts, nil
}

// ListPVCs returns the live PVCs that have the cluster's selector labels.
func (a *Actor) ListPVCs(ctx context.Context, c *v1alpha1.EtcdCluster) ([]corev1.PersistentVolumeClaim, error) {
	list := &corev1.PersistentVolumeClaimList{}
	err := a.listClusterObjects(ctx, c, list)
	return list.Items, err
}

// listMemberPVCs returns the live PVCs that a StatefulSet of the cluster has created, in any epoch.
func (a *Actor) listMemberPVCs(ctx context.Context, s *Scope) ([]corev1.PersistentVolumeClaim, error) {
	pvcs, err := a.ListPVCs(ctx, s.Cluster)
	return slices.DeleteFunc(pvcs, func(c corev1.PersistentVolumeClaim) bool { return resource.ParsePVCEpoch(s.Cluster.Name, c.Name) == 0 }), err
}

func (a *Actor) listPods(ctx context.Context, c *v1alpha1.EtcdCluster) ([]corev1.Pod, error) {
	list := &corev1.PodList{}
	err := a.listClusterObjects(ctx, c, list)
	return list.Items, err
}

func (a *Actor) listClusterObjects(ctx context.Context, c *v1alpha1.EtcdCluster, into client.ObjectList) error {
	if err := a.APIReader.List(ctx, into, client.InNamespace(c.Namespace), client.MatchingLabels(resource.Selector(c.Name))); err != nil {
		return fmt.Errorf("list what belongs to %s: %w", c.Name, err)
	}
	return nil
}
