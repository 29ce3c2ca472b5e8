package placement

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const annotationDefaultClass = "storageclass.kubernetes.io/is-default-class"

// findStorageClass returns the class that the PVC would get. It returns an obstacle instead unless the scheduler
// chooses the node of the volume, because the new volume could otherwise be on a cordoned node again.
func findStorageClass(ctx context.Context, reader client.Reader, pvc *corev1.PersistentVolumeClaim) (class *storagev1.StorageClass, obstacle string, _ error) {
	name := pvc.Spec.StorageClassName
	err := visitAll(ctx, reader, &storagev1.StorageClassList{}, func(c *storagev1.StorageClass) {
		isNewestDefault := c.Annotations[annotationDefaultClass] == "true" && (class == nil || class.CreationTimestamp.Before(&c.CreationTimestamp))
		if ptr.Equal(name, &c.Name) || name == nil && isNewestDefault {
			class = c
		}
	})
	switch {
	case err != nil:
		return nil, "", err
	case class == nil:
		return nil, "there is no StorageClass for a new volume", nil
	case ptr.Deref(class.VolumeBindingMode, "") != storagev1.VolumeBindingWaitForFirstConsumer:
		return nil, fmt.Sprintf("StorageClass %q may put a new volume on any node: its volumeBindingMode is not WaitForFirstConsumer", class.Name), nil
	}
	return class, "", nil
}

// buildVolumeFilter accepts the nodes that have a free PersistentVolume, or on which the class can provision one.
func buildVolumeFilter(ctx context.Context, reader client.Reader, pvc *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) (filter, error) {
	if class.Provisioner == volume.NotSupportedProvisioner {
		return buildStaticVolumeFilter(ctx, reader, pvc, class.Name)
	}
	requested := pvc.Spec.Resources.Requests.Storage().AsApproximateFloat64() // An exact comparison with 1e3000000 takes seconds.
	var capacities []*storagev1.CSIStorageCapacity
	err := visitAll(ctx, reader, &storagev1.CSIStorageCapacityList{}, func(c *storagev1.CSIStorageCapacity) {
		if c.StorageClassName == class.Name {
			capacities = append(capacities, c)
		}
	})
	return filter{fmt.Sprintf("no capacity in StorageClass %q", class.Name), func(node *corev1.Node) bool {
		hasRoom := func(c *storagev1.CSIStorageCapacity) bool {
			size := cmp.Or(c.MaximumVolumeSize, c.Capacity)
			return size != nil && size.AsApproximateFloat64() >= requested && matchesLabels(c.NodeTopology, node.Labels)
		}
		return allowsTopology(class, node) && (len(capacities) == 0 || slices.ContainsFunc(capacities, hasRoom)) // Most drivers publish no capacity.
	}}, err
}

func buildStaticVolumeFilter(ctx context.Context, reader client.Reader, pvc *corev1.PersistentVolumeClaim, class string) (filter, error) {
	pvc = pvc.DeepCopy()
	pvc.Spec.StorageClassName = &class
	var free []*corev1.PersistentVolume
	err := visitAll(ctx, reader, &corev1.PersistentVolumeList{}, func(v *corev1.PersistentVolume) {
		if v.Status.Phase == corev1.VolumeAvailable {
			free = append(free, v)
		}
	})
	return filter{fmt.Sprintf("no free PersistentVolume of StorageClass %q", class), func(node *corev1.Node) bool {
		match, err := volume.FindMatchingVolume(pvc, free, node, nil, true, true)
		return match != nil && err == nil
	}}, err
}

func allowsTopology(class *storagev1.StorageClass, node *corev1.Node) bool {
	excludesNode := func(r corev1.TopologySelectorLabelRequirement) bool {
		return !slices.Contains(r.Values, node.Labels[r.Key])
	}
	return len(class.AllowedTopologies) == 0 || slices.ContainsFunc(class.AllowedTopologies, func(term corev1.TopologySelectorTerm) bool {
		return !slices.ContainsFunc(term.MatchLabelExpressions, excludesNode)
	})
}
