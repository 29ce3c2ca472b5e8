package observe

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const (
	// volumeCacheTTL can be long, because a bound volume does not change its location.
	volumeCacheTTL = time.Hour
	// annotationSelectedNode on a PVC names the node for which its volume was provisioned.
	annotationSelectedNode = "volume.kubernetes.io/selected-node"
)

// observeLocalVolume sets PVC.LocalNode in a cluster of one member. It only serves a warning, so a volume that cannot
// be read does not fail the observation.
func (o *Observer) observeLocalVolume(ctx context.Context, res *Result) {
	if o.Volumes == nil || res.Desired.Replicas != 1 || res.Observation.CountFormedPVCs() != 1 {
		return
	}
	for _, m := range res.Observation.Members {
		if pvc := res.PVCs[m.Name]; m.PVC != nil && m.PVC.ClusterID != 0 && pvc.Spec.VolumeName != "" {
			if volume, err := o.getCachedVolume(ctx, pvc); err == nil {
				m.PVC.LocalNode = findLocalNode(volume, cmp.Or(m.Node, pvc.Annotations[annotationSelectedNode]))
			}
		}
	}
}

// getCachedVolume returns the volume of a PVC with only its source and its node affinity. Both are empty if the volume is
// gone, or if the operator may not read it.
func (o *Observer) getCachedVolume(ctx context.Context, pvc *corev1.PersistentVolumeClaim) (*corev1.PersistentVolume, error) {
	if o.Volumes == nil {
		return &corev1.PersistentVolume{}, nil
	}
	cached, _ := o.Volumes.Get(pvc.UID)
	spec, isCached := cached.(corev1.PersistentVolumeSpec)
	if !isCached {
		volume := &corev1.PersistentVolume{}
		if _, err := o.getLive(ctx, pvc.Spec.VolumeName, volume); err != nil && !apierrors.IsForbidden(err) {
			return nil, err
		}
		spec = corev1.PersistentVolumeSpec{PersistentVolumeSource: volume.Spec.PersistentVolumeSource, NodeAffinity: volume.Spec.NodeAffinity}
		o.Volumes.Set(pvc.UID, spec, volumeCacheTTL)
	}
	return &corev1.PersistentVolume{Spec: spec}, nil
}

// findLocalNode returns the node on whose disk a volume is, or "" for network storage. mountedOn is a node that uses
// the volume, if one is known. Unlike findPinnedNodes, it accepts signs that are too weak as evidence of a loss.
func findLocalNode(volume *corev1.PersistentVolume, mountedOn string) string {
	if pinned := findPinnedNodes(volume); len(pinned) == 1 {
		return cmp.Or(mountedOn, pinned[0].value)
	}
	if volume.Spec.HostPath != nil {
		return mountedOn
	}
	// CSI drivers for local disks select the node's name with a label of their own.
	if affinity := volume.Spec.NodeAffinity; affinity != nil && affinity.Required != nil && len(affinity.Required.NodeSelectorTerms) == 1 {
		for _, r := range affinity.Required.NodeSelectorTerms[0].MatchExpressions {
			if r.Operator == corev1.NodeSelectorOpIn && slices.Equal(r.Values, []string{mountedOn}) {
				return mountedOn
			}
		}
	}
	return ""
}
