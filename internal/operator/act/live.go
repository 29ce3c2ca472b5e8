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

// found reads an object from the API server itself.
func (a *Actor) found(ctx context.Context, key client.ObjectKey, into client.Object) (bool, error) {
	err := a.Live.Get(ctx, key, into)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("read %T %s: %w", into, key.Name, err)
	}
	return true, nil
}

// livePod returns the very pod that was seen of a member; nil when there is
// none. Another one of its name may hold another member.
func (a *Actor) livePod(ctx context.Context, s *Scope, name etcd.MemberName) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	found, err := a.found(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: string(name)}, pod)
	if err != nil || !found {
		return nil, err
	}
	if seen := s.Pods[name]; seen == nil || seen.UID != pod.UID {
		return nil, fmt.Errorf("pod %q is not the one that was seen", name)
	}
	return pod, nil
}

// liveClaim returns the very claim that was seen of a member; nil when there
// is none. Another one of its name has another volume below it.
func (a *Actor) liveClaim(ctx context.Context, s *Scope, name etcd.MemberName) (*corev1.PersistentVolumeClaim, error) {
	key := client.ObjectKey{Namespace: s.Cluster.Namespace, Name: resource.ClaimName(resource.Epoch(s.Cluster), etcd.PodName(name))}
	claim := &corev1.PersistentVolumeClaim{}
	found, err := a.found(ctx, key, claim)
	if err != nil || !found {
		return nil, err
	}
	if seen := s.Claims[name]; seen == nil || seen.UID != claim.UID {
		return nil, fmt.Errorf("claim %s is not the one that was seen", key.Name)
	}
	return claim, nil
}

// liveSet returns this cluster's StatefulSet.
func (a *Actor) liveSet(ctx context.Context, s *Scope) (*appsv1.StatefulSet, error) {
	set := &appsv1.StatefulSet{}
	found, err := a.found(ctx, client.ObjectKeyFromObject(s.Cluster), set)
	if err != nil {
		return nil, err
	}
	if !found || !metav1.IsControlledBy(set, s.Cluster) || set.DeletionTimestamp != nil {
		return nil, fmt.Errorf("the cluster has no StatefulSet at the moment")
	}
	return set, nil
}

// claims and pods are those with the cluster's labels.
func (a *Actor) claims(ctx context.Context, c *v1alpha1.EtcdCluster) ([]corev1.PersistentVolumeClaim, error) {
	list := &corev1.PersistentVolumeClaimList{}
	err := a.listOf(ctx, c, list)
	return list.Items, err
}

// epochClaims are the claims that a StatefulSet of the cluster has made, of all epochs.
func (a *Actor) epochClaims(ctx context.Context, s *Scope) ([]corev1.PersistentVolumeClaim, error) {
	claims, err := a.claims(ctx, s.Cluster)
	return slices.DeleteFunc(claims, func(c corev1.PersistentVolumeClaim) bool { return resource.EpochOf(s.Cluster.Name, c.Name) == 0 }), err
}

func (a *Actor) pods(ctx context.Context, c *v1alpha1.EtcdCluster) ([]corev1.Pod, error) {
	list := &corev1.PodList{}
	err := a.listOf(ctx, c, list)
	return list.Items, err
}

func (a *Actor) listOf(ctx context.Context, c *v1alpha1.EtcdCluster, into client.ObjectList) error {
	if err := a.Live.List(ctx, into, client.InNamespace(c.Namespace), client.MatchingLabels(resource.Selector(c.Name))); err != nil {
		return fmt.Errorf("list what belongs to %s: %w", c.Name, err)
	}
	return nil
}
